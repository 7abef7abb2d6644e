package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator who discards and moves the backlogs of routes during an
 * {@link InboxRun}. A discard has two steps: count the messages, then confirm. A discard
 * must delete no message that was not counted.
 */
final class BacklogRequests {

	private static final List<String> FILTERS = List.of("#", "s/1/+", "s/+/t", "s/2/t");

	private final HandlerCalls.Host run;

	private final Deployment deployment;

	private final HandlingRules rules;

	private final Violations violations;

	private final Function<MqttDelivery, InboxMessage> messages;

	/** For each target of a move, the handlers whose backlogs were moved to it. */
	private final Map<DeployedHandler, Set<DeployedHandler>> moved = new HashMap<>();

	/** Whether discards also go to routes without a backlog. */
	boolean erasesHandled;

	private @Nullable Offer offer;

	BacklogRequests(HandlerCalls.Host run, Deployment deployment, HandlingRules rules, Violations violations,
			Function<MqttDelivery, InboxMessage> messages) {
		this.run = run;
		this.deployment = deployment;
		this.rules = rules;
		this.violations = violations;
		this.messages = messages;
	}

	/**
	 * Confirms the discard that was last counted in this process. If there is none,
	 * counts messages for a new discard.
	 */
	void discard() {
		BacklogControl control = this.run.process().router.backlogs();
		Offer offer = this.offer;
		this.offer = null;
		if (offer != null && offer.control == control) {
			confirm(offer);
			return;
		}
		Random random = this.run.random();
		List<String> routes = this.run.process().router.inbox().routes().keySet().stream().sorted().toList();
		if (this.erasesHandled && random.nextBoolean()) {
			routes = this.deployment.handlers.stream().map((handler) -> handler.id).toList();
		}
		if (!routes.isEmpty()) {
			TopicFilter filter = random.nextBoolean() ? TopicFilter.of(Deployment.pick(FILTERS, random)) : null;
			BacklogSelection selection = BacklogSelection.of(Deployment.pick(routes, random), filter, null);
			if (this.erasesHandled && random.nextInt(4) == 0) {
				selection = selection.sparingHandled();
			}
			Set<Integer> stored = this.run.replays().storedSoFar();
			control.scanner().count(new BacklogCursor(selection, 0)).thenAccept((count) -> {
				this.violations.trace("counted ", count);
				list(new Offer(control, count, new ArrayList<>(), stored), new BacklogCursor(count.selection(), 0));
			});
		}
	}

	private void list(Offer offer, BacklogCursor cursor) {
		offer.control.scanner().page(cursor, 1000).thenAccept((page) -> {
			page.messages().forEach((listed) -> offer.messages.add(this.messages.apply(listed.delivery())));
			this.violations.unless(offer.messages.size() <= offer.count.messages(), "Not counted: ", offer);
			if (page.more()) {
				list(offer, cursor);
			}
			else {
				this.offer = offer;
			}
		});
	}

	private void confirm(Offer offer) {
		String route = offer.count.selection().route();
		if (isBusy(offer.control, route, false)) {
			return;
		}
		this.violations.trace("discard for ", route, " of ", offer.messages);
		Set<DeployedHandler> lineage = Set.copyOf(this.deployment.lineageOf(route));
		for (InboxMessage message : offer.messages) {
			this.rules.skipRequested(message);
			message.outcomes.add(lineage);
			message.servedDirectly.addAll(lineage);
		}
		BacklogOrder order = offer.control.discard(offer.count);
		this.run.replays().discardRequested(order, offer.messages, offer.stored);
		order.stored().thenRun(() -> {
			if (!this.run.isKilled() && !offer.messages.isEmpty()) {
				this.run.note(InboxEvent.DISCARD_STORED);
				this.deployment.handlers.stream()
					.filter((handler) -> handler.id.equals(route))
					.forEach((handler) -> offer.messages.forEach((message) -> this.rules.discarded(handler, message)));
			}
		});
	}

	/**
	 * Moves a stranded backlog, which no route reads, to another route. The engine
	 * assumes that it knows all former ids of the target, so no target is picked that was
	 * split off, merged, or renamed without {@code formerly}.
	 */
	void move() {
		BacklogControl control = this.run.process().router.backlogs();
		for (Map.Entry<String, List<String>> stranded : new TreeMap<>(control.candidates((id) -> true)).entrySet()) {
			String route = stranded.getKey();
			List<DeployedHandler> targets = this.deployment.handlers.stream()
				.filter((handler) -> stranded.getValue().contains(handler.id) && handler.lineage.size() == 1
						&& handler.formerly.containsAll(handler.earlierIds))
				.toList();
			if (!targets.isEmpty() && !isBusy(control, route)) {
				DeployedHandler target = Deployment.pick(targets, this.run.random());
				this.moved.computeIfAbsent(target, (absent) -> new HashSet<>())
					.addAll(this.deployment.lineageOf(route));
				this.violations.trace("move of ", route, " to ", target);
				this.rules.routesChange();
				control.move(route, target.id).stored().thenRun(() -> this.run.note(InboxEvent.MOVE_STORED));
				return;
			}
		}
	}

	/**
	 * Counts a message that a move's target has handled as done for the move's sources
	 * too. The target gets a message only once, even if both backlogs had it.
	 */
	void creditMoves(InboxMessage message) {
		this.moved.forEach((target, sources) -> {
			if (message.outcomes.stream().anyMatch((served) -> served.contains(target))) {
				message.outcomes.add(Set.copyOf(sources));
			}
		});
	}

	/** Whether every discard and move has ended. */
	boolean haveEnded() {
		return this.run.process().router.backlogs()
			.orders()
			.stream()
			.map(BacklogOrder::outcome)
			.allMatch(Objects::nonNull);
	}

	private static boolean isBusy(BacklogControl control, String route) {
		return isBusy(control, route, true);
	}

	private static boolean isBusy(BacklogControl control, String route, boolean evenWithReplay) {
		return control.orders()
			.stream()
			.anyMatch((order) -> order.route().equals(route) && order.outcome() == null
					&& (evenWithReplay || order.action() != BacklogOrder.Action.REPLAY));
	}

	private record Offer(BacklogControl control, BacklogCount count, List<InboxMessage> messages, Set<Integer> stored) {
	}

}
