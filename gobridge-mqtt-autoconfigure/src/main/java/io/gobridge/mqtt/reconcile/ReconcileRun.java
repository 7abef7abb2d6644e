package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.plan.DottedFilters;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.reconcile.Answer.Refusal;
import io.gobridge.mqtt.router.settlement.InboundActivity;
import io.gobridge.mqtt.router.support.BrokerQuirks;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionTimer;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionClosedException;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.Reconciler.Outcome;
import io.gobridge.mqtt.session.SubscriptionAck;
import io.gobridge.mqtt.session.SubscriptionRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One reconciliation on one connection: turns filters into packets and answers into
 * events, within one timeout. The number of packets in flight is limited, since their
 * identifiers come from the same 65535 as those of publishes. When the connection ends,
 * nothing more is sent, and late answers are ignored.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class ReconcileRun {

	/** Large enough that a distant broker does not slow down a thousand filters. */
	static final int WINDOW = 256;

	/** Retain Handling (MQTT 5, section 3.8.3.1). */
	private static final int ALWAYS = 0;

	private static final int IF_NEW = 1;

	private static final int NEVER = 2;

	private static final Logger logger = LoggerFactory.getLogger(ReconcileRun.class);

	private final ReconcilePorts ports;

	private final ConnectionEpoch epoch;

	/** The plan being applied. Filters that a newer plan has changed are left alone. */
	private final SubscriptionPlan plan;

	private final FilterBook book;

	private final FilterUpkeep upkeep;

	/** Completes on the session's thread, always normally. */
	private final CompletableFuture<Outcome> outcome;

	private final Queue<Packet> unsent = new ArrayDeque<>();

	private final Set<Packet> unanswered = new LinkedHashSet<>();

	private Runnable then = () -> {
	};

	/** Whether something was not answered, so that another run is needed. */
	private boolean incomplete;

	/** Whether each filter is sent alone, to see which one ends the connection. */
	private boolean singly;

	private final SessionTimer timeout;

	/** When the {@link #timeout} is due. */
	private long deadline;

	/** Continues when the {@link PacketPace} allows the next packet. */
	private final SessionTimer pause;

	/**
	 * The longest pause that lets the packets leave in half of the time that was left.
	 */
	private long longestGap;

	ReconcileRun(ReconcilePorts ports, ConnectionEpoch epoch, SubscriptionPlan plan, FilterBook book,
			FilterUpkeep upkeep, CompletableFuture<Outcome> outcome) {
		this.ports = ports;
		this.epoch = epoch;
		this.plan = plan;
		this.book = book;
		this.upkeep = upkeep;
		this.outcome = outcome;
		this.timeout = new SessionTimer(ports.loop());
		this.pause = new SessionTimer(ports.loop());
	}

	/**
	 * Records, subscribes and unsubscribes.
	 */
	void begin() {
		RecordedHistory history = this.ports.history();
		if (this.plan.isEmpty() && (history == null || history.isRecorded()) && isDone()) {
			end(Outcome.IDLE);
			return;
		}
		this.timeout.set(this::timedOut, this.ports.settings().timeout());
		this.deadline = this.ports.clock().nanoTime() + this.ports.settings().timeout().toNanos();
		// Wanted filters first, so that no topic is left without its subscription in
		// between. An ephemeral session keeps nothing between connections: there,
		// removing first makes room if the broker limits the number of filters.
		boolean first = this.ports.settings().durable();
		CompletableFuture<Void> stored = CompletableFuture.allOf(this.upkeep.record(this.plan),
				this.ports.listener().routesStored());
		stored.whenComplete((done, failure) -> this.ports.loop().execute(() -> {
			if (failure != null) {
				end(Outcome.FAILED);
			}
			else {
				exchange(first, () -> exchange(!first, () -> end(isDone() ? Outcome.CONVERGED : Outcome.DEGRADED)));
			}
		}));
	}

	private boolean isDone() {
		NextSteps steps = this.upkeep.steps();
		return this.book.all().stream().filter((filter) -> filter.isAsIn(this.plan)).allMatch(steps::isDone);
	}

	/**
	 * Sends what is due.
	 * @param subscribe whether to send SUBSCRIBE rather than UNSUBSCRIBE packets
	 * @param then runs when every packet was answered or has failed
	 */
	private void exchange(boolean subscribe, Runnable then) {
		if (!goesOn()) {
			return;
		}
		NextSteps steps = this.upkeep.steps();
		ConnAck broker = this.epoch.connAck();
		List<ManagedFilter> due = new ArrayList<>();
		for (ManagedFilter filter : this.book.all()) {
			if (filter.isAsIn(this.plan) && steps.isDue(filter,
					subscribe ? NextSteps.Step.Kind.SUBSCRIBE : NextSteps.Step.Kind.UNSUBSCRIBE)) {
				Refusal exclusion = Packet.exclusion(filter, broker);
				exclusion = (exclusion != null) ? exclusion : this.upkeep.suspects().exclusion(filter, steps.now());
				if (exclusion == null) {
					due.add(filter);
				}
				else {
					this.book.put(filter.on(FilterEvent.EXCLUDE, exclusion, filter.proof()));
				}
			}
		}
		this.singly = due.stream().anyMatch(this.upkeep.suspects()::includes);
		this.unsent
			.addAll(Packet.of(subscribe, due, broker, this.singly ? 1 : this.ports.settings().maxFiltersPerPacket()));
		this.longestGap = (this.deadline - steps.now()) / 2 / Math.max(1, this.unsent.size());
		this.then = then;
		proceed();
	}

	private void proceed() {
		while (this.unanswered.size() < (this.singly ? 1 : WINDOW) && !this.unsent.isEmpty() && goesOn()) {
			long now = this.ports.clock().nanoTime();
			long delay = this.upkeep.pace().delay(now, this.longestGap);
			if (delay > 0) {
				this.pause.set(this::proceed, this.ports.clock().realTime(Duration.ofNanos(delay)));
				return;
			}
			this.pause.cancel();
			Packet packet = stillMeant(this.unsent.remove());
			if (!packet.filters().isEmpty()) {
				this.upkeep.pace().sent(now);
				this.unanswered.add(packet);
				this.upkeep.suspects().sent(packet);
				InboundActivity before = this.ports.displaced().activity();
				send(packet).whenComplete((ack, failure) -> {
					if (ack != null) {
						announce(packet, ack);
					}
					this.ports.loop().execute(() -> answered(packet, before, ack, failure));
				});
			}
		}
		if (this.unanswered.isEmpty() && goesOn()) {
			this.then.run();
		}
	}

	@RunsOn({ RunsOn.Kind.WIRE, RunsOn.Kind.SESSION })
	private void announce(Packet packet, SubscriptionAck ack) {
		for (int i = 0; i < packet.filters().size(); i++) {
			ManagedFilter filter = packet.filters().get(i);
			boolean repeated = packet.subscribe() && switch (filter.broker()) {
				case UNKNOWN, INHERITED, GRANTED -> true;
				default -> false;
			};
			if (!repeated && !ReasonCodes.isError(ack.reasonCode(i))) {
				this.ports.listener().subscriptionChanged(filter.filter(), packet.subscribe());
			}
		}
	}

	/**
	 * The part of a packet that is still needed when its turn comes.
	 */
	private Packet stillMeant(Packet packet) {
		return new Packet(packet.subscribe(), packet.filters().stream().filter((filter) -> {
			ManagedFilter current = this.book.get(filter.filter());
			return current != null && current.isAsIn(this.plan) && current.broker() == filter.broker();
		}).toList());
	}

	private CompletableFuture<SubscriptionAck> send(Packet packet) {
		BrokerConnection connection = this.epoch.connection();
		if (!packet.subscribe()) {
			packet.filters()
				.forEach((filter) -> this.book.change(filter, (current) -> current.on(FilterEvent.UNSUBSCRIBE)));
			return connection.unsubscribe(spellings(packet));
		}
		List<SubscriptionRequest> requests = new ArrayList<>(packet.filters().size());
		for (ManagedFilter filter : packet.filters()) {
			WantedSubscription wanted = filter.wanted();
			if (wanted != null) {
				boolean probe = isProbe(filter);
				this.book.change(filter, (current) -> current.on(probe ? FilterEvent.PROBE : FilterEvent.SUBSCRIBE));
				// MQTT allows asking for more, but AWS IoT Core would never answer.
				int qos = Math.min(wanted.qos(), this.epoch.connAck().maximumQos());
				requests.add(new SubscriptionRequest(wanted.filter().value(), qos, wanted.noLocal(),
						wanted.retainAsPublished(), retainHandling(wanted, probe)));
			}
		}
		return connection.subscribe(requests, packet.identifier(this.epoch.connAck()));
	}

	/**
	 * Whether the broker has it, and is only asked whether the QoS is still lower than
	 * wanted.
	 */
	private static boolean isProbe(ManagedFilter filter) {
		return filter.grantAsWanted() != null;
	}

	/**
	 * In a resumed session RabbitMQ knows a filter only with slashes for its dots. Those
	 * spellings go last, where their reason codes are ignored.
	 */
	private List<String> spellings(Packet packet) {
		List<String> names = new ArrayList<>(packet.names());
		if (BrokerQuirks.rewritesDots(this.epoch.connAck())) {
			Set<String> wanted = this.book.wantedWithSlashes();
			// Removing another spelling of a wanted filter would unbind that one.
			names.replaceAll((name) -> wanted.contains(DottedFilters.withSlashes(name)) ? Packet.UNUSED_FILTER : name);
			for (String name : List.copyOf(names)) {
				String slashed = DottedFilters.withSlashes(name);
				if (!slashed.equals(name) && !this.book.contains(slashed)) {
					names.add(slashed);
				}
			}
		}
		return names;
	}

	private int retainHandling(WantedSubscription subscription, boolean probe) {
		return switch (subscription.retained()) {
			// Checking the QoS must not bring retained messages again.
			case DEFAULT -> (probe || this.ports.settings().durable()) ? IF_NEW : ALWAYS;
			case SEND -> probe ? IF_NEW : ALWAYS;
			case SEND_IF_NEW -> IF_NEW;
			case DO_NOT_SEND -> NEVER;
		};
	}

	private void answered(Packet packet, InboundActivity before, @Nullable SubscriptionAck ack,
			@Nullable Throwable failure) {
		this.unanswered.remove(packet);
		if (failure == null || !(Futures.unwrap(failure) instanceof ConnectionClosedException)) {
			this.upkeep.suspects().survived(packet);
		}
		if (!goesOn()) {
			return;
		}
		if (ack == null) {
			unanswered(packet, (failure != null) ? failure.toString() : "no reason known");
		}
		else {
			long now = this.ports.clock().nanoTime();
			boolean idle = before.isIdle() && before.equals(this.ports.displaced().activity());
			for (int i = 0; i < packet.filters().size(); i++) {
				int code = ack.reasonCode(i);
				String reason = ack.reason(i);
				Duration recheck = (code == this.epoch.connAck().maximumQos()) ? null : recheck();
				this.book.change(packet.filters().get(i),
						(filter) -> packet.subscribe() ? filter.subscribed(code, reason, now, recheck)
								: this.upkeep.unsubscribed(filter, code, reason, idle));
			}
		}
		proceed();
	}

	private @Nullable Duration recheck() {
		return (this.epoch.connAck().protocol() == ProtocolVersion.MQTT_3_1_1) ? null
				: this.ports.settings().qosRecheckInterval();
	}

	private void unanswered(Packet packet, String why) {
		packet.filters()
			.forEach((filter) -> this.book.change(filter,
					(current) -> current.unanswered(this.ports.clock().nanoTime(), recheck())));
		// Nothing is lost by checking the QoS.
		if (!packet.filters().stream().allMatch(ReconcileRun::isProbe)) {
			this.incomplete = true;
			logger.warn("Session '{}': {} was not answered: {}. It is sent again", this.ports.session(), packet, why);
		}
	}

	/**
	 * Whether anything may still be sent or recorded; ends the run if its connection has
	 * ended.
	 */
	private boolean goesOn() {
		if (!this.outcome.isDone() && this.epoch.isRetired()) {
			end(Outcome.FAILED);
		}
		return !this.outcome.isDone();
	}

	private void timedOut() {
		if (goesOn()) {
			logger.warn(
					"Session '{}': the broker has not answered all subscriptions within {} "
							+ "({}reconcile.timeout). It is asked again",
					this.ports.session(), LogText.duration(this.ports.settings().timeout()),
					this.ports.settings().keys().common());
			this.unanswered.forEach(this.upkeep.suspects()::survived);
			this.unanswered.forEach((packet) -> unanswered(packet, "no answer in time"));
			end(Outcome.FAILED);
		}
	}

	/**
	 * Ends the run, if it is still going.
	 * @param result the outcome if every packet was answered
	 */
	private void end(Outcome result) {
		this.timeout.cancel();
		this.pause.cancel();
		this.outcome.complete(this.incomplete ? Outcome.FAILED : result);
	}

}
