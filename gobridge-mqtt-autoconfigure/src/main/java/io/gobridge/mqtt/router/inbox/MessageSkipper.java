package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.AbandonedRedriveException;
import io.gobridge.mqtt.deadletter.CauseChain;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.inbox.queue.SingleRecords;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.dispatch.OpenRedeliveries;
import io.gobridge.mqtt.router.dispatch.RedriveSource;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterStatistics.FailureOutcome;
import io.gobridge.mqtt.router.traffic.ArrivalOutcome;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.runtime.RetriedWrite;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Skips single messages of an inbox backlog for an operator, by turning them into dead
 * letters. An instance outlasts the stops of its session.
 * <p>
 * A skip first takes the message from its route, then makes the dead letter durable, and
 * only then removes the inbox record. After a crash between these steps, the message is
 * therefore delivered again, and is never lost.
 * <p>
 * A running handler call is abandoned: it is interrupted, and the route continues without
 * it.
 * <p>
 * The report of a stuck batch may name a message that did not cause the hang. If that
 * message is skipped, the batch hangs again. On MySQL, a skip does not end a statement
 * that waits for a lock, so the other messages of its transaction may wait until
 * {@code innodb_lock_wait_timeout}.
 */
public final class MessageSkipper {

	private static final Logger logger = LoggerFactory.getLogger(MessageSkipper.class);

	private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

	/**
	 * After a redrive is abandoned, its handler call may still run. That call is reported
	 * once the store has recorded the abandonment, or at the latest after this delay.
	 */
	private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

	private final RouterContext context;

	private final @Nullable DeadLetterWriter deadLetters;

	private final Consumer<RoutedDelivery> withdrawn;

	private final OpenRedeliveries redeliveries;

	private final AbandonedCalls calls;

	private final Map<Subject, CompletableFuture<SkipResult>> underWay = new ConcurrentHashMap<>();

	private final Set<String> routes = ConcurrentHashMap.newKeySet();

	/**
	 * Creates the skipper of one session.
	 * @param withdrawn gets each delivery that is taken from its route
	 */
	public MessageSkipper(RouterContext context, @Nullable DeadLetterWriter deadLetters, OpenRedeliveries redeliveries,
			Consumer<RoutedDelivery> withdrawn) {
		this.redeliveries = redeliveries;
		this.context = context;
		this.deadLetters = deadLetters;
		this.withdrawn = withdrawn;
		this.calls = new AbandonedCalls(context.settings().session(), context.ports().degradations());
	}

	/**
	 * Whether a message of this route has been skipped. Callers use this to recognize a
	 * missing route whose backlog is gone, because its last message was skipped.
	 */
	public boolean hasSkippedFor(String route) {
		return this.routes.contains(route);
	}

	/**
	 * Skips a message. Never blocks.
	 * @param routing the session's inbox, or {@code null} if it has none
	 * @return the result; the future fails if the inbox cannot be read, or closes first
	 * @throws IllegalStateException if the session cannot skip; the message says why
	 */
	public CompletableFuture<SkipResult> skip(@Nullable InboxRouting routing, String route, long sequence) {
		String prefix = this.context.keys().common();
		if (routing == null && !this.context.settings().inbox().enabled()) {
			throw new IllegalStateException(
					"The session has no inbox, so there is no backlog to skip in. Set " + prefix + Remedies.INBOX);
		}
		if (routing == null || !routing.isOpen()) {
			throw new IllegalStateException("The session is stopped. Start it first");
		}
		if (this.deadLetters == null) {
			throw new IllegalStateException("There is no store for dead letters, so the message would be lost. Set "
					+ prefix + "dead-letter.store, or use discard to drop messages");
		}
		Subject subject = new Subject(routing, route, sequence);
		CompletableFuture<SkipResult> result = new CompletableFuture<>();
		CompletableFuture<SkipResult> first = this.underWay.putIfAbsent(subject, result);
		if (first != null) {
			return first
				.thenApply((other) -> (other instanceof SkipResult.Skipped) ? SkipResult.Refusal.SETTLED : other);
		}
		routing.inbox()
			.withRecords(new Skip(subject, this.deadLetters)::begin)
			.thenCompose((rest) -> rest)
			.whenComplete((outcome, failure) -> {
				this.underWay.remove(subject);
				Futures.complete(result, outcome, failure);
			});
		return result;
	}

	/**
	 * Takes a redrive or a stored retry away from its route. Never blocks.
	 * @param route the id of the route, or {@code null} for all routes
	 * @param id the id of the dead letter or the stored retry
	 */
	public SkipResult abandon(@Nullable String route, String id) {
		SkipResult result = SkipResult.Refusal.SETTLED;
		for (RedriveSource redelivery : this.redeliveries.all()) {
			String taker = redelivery.routed().route().id();
			if (!redelivery.id().equals(id) || (route != null && !route.equals(taker))) {
				continue;
			}
			AbandonedRedriveException abandonment = redelivery
				.abandon((call, failure) -> this.calls.add(taker, id, call, failure.lateEnd()::complete));
			if (abandonment != null) {
				logger.warn("Session '{}': an operator has taken the {} {} away from route '{}'",
						this.context.settings().session(),
						redelivery.isStoredRetry() ? "stored retry" : "redrive of dead letter", id, taker);
				// The report of a call that still runs is delayed, since most calls end
				// as soon as they are interrupted.
				result = new SkipResult.Skipped(id,
						abandonment.kept()
							.copy()
							.completeOnTimeout(null, REPORT_DELAY.toMillis(), TimeUnit.MILLISECONDS)
							.thenRun(() -> this.calls.report(taker)));
			}
		}
		return result;
	}

	private record Subject(InboxRouting routing, String route, long sequence) {
	}

	/** The skip of one message. Its steps never run concurrently. */
	private final class Skip {

		private final InboxRouting routing;

		private final String route;

		private final long sequence;

		private final DeadLetterWriter writer;

		private final List<RoutedDelivery> deliveries = new ArrayList<>(1);

		Skip(Subject subject, DeadLetterWriter writer) {
			this.routing = subject.routing();
			this.route = subject.route();
			this.sequence = subject.sequence();
			this.writer = writer;
		}

		CompletableFuture<SkipResult> begin(SingleRecords records) throws IOException {
			if (!records.wasGiven(this.sequence)) {
				return CompletableFuture.completedFuture(SkipResult.Refusal.UNKNOWN_ID);
			}
			SingleRecords.Found found = records.find(this.route, this.sequence);
			// Read the message before withdrawing it. If it cannot be read, no dead
			// letter can be made, and the message must stay with its route.
			MqttDelivery message = (found != null) ? found.read() : null;
			if (found == null || message == null || this.routing.isGivingUp(this.route) || !withdraw()
					|| !found.bar()) {
				return CompletableFuture.completedFuture(SkipResult.Refusal.SETTLED);
			}
			MessageSkipper.this.routes.add(this.route);
			return keep(letter(message));
		}

		/**
		 * Takes the message from its route. Returns {@code false} if the route is already
		 * acknowledging it or giving it up.
		 */
		private boolean withdraw() {
			boolean settling = false;
			for (RouteFeed feed : this.routing.feedsOf(this.route)) {
				Withdrawal withdrawal = feed.withdraw((other) -> other == this.sequence, ArrivalOutcome.DEAD_LETTERED);
				settling |= !withdrawal.kept().isEmpty();
				this.deliveries.addAll(withdrawal.deliveries());
				withdrawal.deliveries().forEach(MessageSkipper.this.withdrawn);
			}
			return !settling;
		}

		private DeadLetter letter(MqttDelivery message) {
			DeadLetter letter = DeadLetter
				.of(message, DeadLetterCode.SKIPPED, MessageSkipper.this.context.clock().now())
				.route(this.route)
				.attempts(this.deliveries.stream().mapToInt(RoutedDelivery::attempts).sum())
				.reason("an operator has skipped this message")
				.build();
			return CauseChain.skippedAt(letter, stack());
		}

		private List<StackTraceElement> stack() {
			for (RoutedDelivery delivery : this.deliveries) {
				AbandonableCall call = delivery.call();
				if (call != null && call.isAbandoned()) {
					return call.abandonedAt();
				}
			}
			return List.of();
		}

		private CompletableFuture<SkipResult> keep(DeadLetter letter) {
			CompletableFuture<Void> stored = this.writer.whenStored(letter.id());
			boolean interrupted = watchCalls(letter, stored);
			return this.writer.write(() -> letter, this.routing::isOpen, null).thenCompose((metadata) -> {
				report(letter, interrupted);
				return removeRecord();
			})
				.<SkipResult>thenApply((removed) -> new SkipResult.Skipped(letter.id(), stored))
				.whenComplete((result, failure) -> {
					// Report a call that still runs only here, at the end of the skip.
					// Most calls end as soon as they are interrupted, and need no report.
					MessageSkipper.this.calls.report(this.route);
					if (failure != null) {
						stored.complete(null);
					}
				});
		}

		/**
		 * Tracks the message's abandoned handler calls until they end, and returns
		 * whether there are any.
		 */
		private boolean watchCalls(DeadLetter letter, CompletableFuture<Void> stored) {
			boolean any = false;
			for (RoutedDelivery delivery : this.deliveries) {
				AbandonableCall call = delivery.call();
				if (call != null && call.isAbandoned()) {
					MessageSkipper.this.calls.add(this.route, letter.id(), call,
							(text) -> stored.thenRun(() -> this.writer.noteLateEnd(letter.id(), text)));
					any = true;
				}
			}
			return any;
		}

		private void report(DeadLetter letter, boolean interrupted) {
			RouterContext context = MessageSkipper.this.context;
			logger.warn("Session '{}': an operator has skipped message {} of route '{}', on {}. It is dead letter {}{}",
					context.settings().session(), this.sequence, this.route,
					TopicNames.printable(letter.delivery().topic()), letter.id(),
					interrupted ? ", and its handler was interrupted" : "");
			this.routing.feedsOf(this.route).stream().findFirst().ifPresent((feed) -> {
				RouteRegistration registration = feed.dispatch.route().registration();
				registration.countFailed();
				registration.countDeadLettered();
				context.statistics().failed(this.route, FailureOutcome.DEAD_LETTERED);
			});
			context.ports().errorReplies().givenUp(letter.delivery(), DeadLetterCode.SKIPPED, Runnable::run);
		}

		/**
		 * Removes the message from the inbox. Retries until the inbox closes, since the
		 * route would otherwise get the message again after a restart.
		 */
		private CompletableFuture<Boolean> removeRecord() {
			return new RetriedWrite<>(() -> this.routing.inbox().withRecordsDurably(this::remove), (failure, first) -> {
				if (first && this.routing.isOpen()) {
					logger.warn(
							"Session '{}': the skipped message {} of route '{}' cannot be removed from the inbox "
									+ "yet ({}). That is tried again. {}",
							MessageSkipper.this.context.settings().session(), this.sequence, this.route,
							Futures.unwrap(failure), Runbook.INBOX_FULL);
				}
				return this.routing.isOpen();
			}, (next) -> MessageSkipper.this.context.loop().schedule(next, RETRY_DELAY)).start();
		}

		private boolean remove(SingleRecords records) throws IOException {
			SingleRecords.Found found = records.find(this.route, this.sequence);
			// An operator's discard may have removed the record already.
			if (found != null) {
				found.remove();
			}
			return found != null;
		}

	}

}
