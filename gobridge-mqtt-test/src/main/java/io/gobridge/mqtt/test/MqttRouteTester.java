package io.gobridge.mqtt.test;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.publish.RequestStatistics;
import io.gobridge.mqtt.publish.RequestStatistics.Reply;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.DeadLetterOutcome;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.Lifecycle;

/**
 * Sends messages to the routes of an application without a broker, and reports what
 * became of them. A bean if a test class is annotated with {@link MqttTest @MqttTest} or
 * {@link AutoConfigureMqttRouteTester @AutoConfigureMqttRouteTester}.
 * <p>
 * After the decoder, a message takes the same path as in production: through the router
 * to the lanes of the routes, conversion, validation, handler, retries, and whatever
 * follows a failure. The first message starts the sessions. May be used from any thread;
 * one message is sent at a time. Topology providers are asked before each message.
 * <p>
 * To answer a request of the application, send a message to its response topic, with its
 * correlation data. That does not wait for another {@code send}, whose handler may be the
 * one that has asked.
 */
public final class MqttRouteTester {

	private static final Logger logger = LoggerFactory.getLogger(MqttRouteTester.class);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

	private final ReentrantLock lock = new ReentrantLock();

	private final TestTransactionWarning transactionWarning = new TestTransactionWarning();

	private final WirelessBroker broker;

	private final CapturedDeadLetters deadLetters;

	private final TestOutboxes outboxes;

	private final DefaultMqttRouteRegistry registry;

	private final SessionEngines engines;

	private final List<Lifecycle> lifecycles;

	private final TestProviders providers;

	/**
	 * Creates it.
	 * @param lifecycles the beans that start the sessions, in order
	 */
	MqttRouteTester(WirelessBroker broker, CapturedDeadLetters deadLetters, TestOutboxes outboxes,
			DefaultMqttRouteRegistry registry, SessionEngines engines, List<Lifecycle> lifecycles,
			TestProviders providers) {
		this.broker = broker;
		this.deadLetters = deadLetters;
		this.outboxes = outboxes;
		this.registry = registry;
		this.engines = engines;
		this.lifecycles = lifecycles;
		this.providers = providers;
	}

	/**
	 * Sends a message at QoS 1 and waits until it is settled.
	 * @param topic the topic name
	 * @param payload the payload, encoded as UTF-8
	 * @return what became of it
	 */
	public MqttRouteResult send(String topic, String payload) {
		return send(topic, payload, Map.of());
	}

	/**
	 * Sends a message at QoS 1 and waits until it is settled.
	 * @param topic the topic name
	 * @param payload the payload, encoded as UTF-8
	 * @param userProperties the user properties
	 * @return what became of it
	 */
	public MqttRouteResult send(String topic, String payload, Map<String, String> userProperties) {
		return send(topic, payload.getBytes(StandardCharsets.UTF_8), userProperties);
	}

	/**
	 * Sends a message at QoS 1 and waits until it is settled.
	 * @param topic the topic name
	 * @param payload the payload
	 * @param userProperties the user properties
	 * @return what became of it
	 */
	public MqttRouteResult send(String topic, byte[] payload, Map<String, String> userProperties) {
		TestMessage message = TestMessage.to(topic).payload(payload);
		userProperties.forEach(message::userProperty);
		return send(message);
	}

	/**
	 * Sends a message and waits until it is settled, for 30 seconds at most.
	 * @param message the message
	 * @return what became of it
	 */
	public MqttRouteResult send(TestMessage message) {
		return send(message, TIMEOUT);
	}

	/**
	 * Sends a message and waits until it is settled.
	 * @param message the message
	 * @param timeout how long the routes have; after that the message is
	 * {@code UNSETTLED}
	 * @return what became of it
	 * @throws IllegalStateException if several sessions subscribe to the topic, a session
	 * cannot start, or none subscribes to it and a provider of routes fails
	 */
	public MqttRouteResult send(TestMessage message, Duration timeout) {
		this.transactionWarning.check();
		if (!this.lock.tryLock()) {
			ManagedSession asking = sessions().stream().anyMatch((session) -> isReply(session, message))
					? receiver(message.topic()) : null;
			if (asking != null) {
				return send(asking, message, timeout);
			}
			this.lock.lock();
		}
		try {
			start();
			Throwable unanswered = this.providers.ask();
			if (this.providers.exist()) {
				sessions().forEach(this::awaitSubscriptions);
			}
			ManagedSession session = receiver(message.topic());
			if (session == null && unanswered != null) {
				throw new IllegalStateException("No route takes '" + message.topic()
						+ "', and an MqttTopologyProvider has not answered. Give it its data before the message is sent",
						unanswered);
			}
			this.broker.forgetPublished();
			this.deadLetters.clear();
			if (session != null) {
				return send(session, message, timeout);
			}
			logger.warn("No route has a filter that matches the test's topic '{}'. The filters are {}", message.topic(),
					LogText
						.some(this.registry.routes().stream().flatMap((route) -> route.filters().stream()).toList()));
			return new MqttRouteResult(Outcome.NOT_SUBSCRIBED, Map.of(), List.of(), List.of());
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * What the application has published since the last message was sent: use it to check
	 * what a handler publishes after its message is settled.
	 * @return the messages, in order
	 */
	public List<CapturedPublish> published() {
		return this.broker.published();
	}

	/** Leaves out a provided session that is stopping because its entry is gone. */
	private List<ManagedSession> sessions() {
		return this.engines.all().stream().filter((engine) -> !engine.isLeaving()).map(SessionEngine::session).toList();
	}

	private void start() {
		this.lifecycles.stream().filter((lifecycle) -> !lifecycle.isRunning()).forEach(Lifecycle::start);
		for (ManagedSession session : sessions()) {
			if (!await(() -> isReady(session), TIMEOUT)) {
				throw new IllegalStateException("The session '" + session.name() + "' is " + session.state() + " after "
						+ TIMEOUT + ", and was to be ACTIVE: " + session.snapshot().lastError());
			}
		}
	}

	/** An answer of the providers is applied before the broker knows of it. */
	private void awaitSubscriptions(ManagedSession session) {
		await(() -> isReady(session) && session.reconcile().handle((outcome, failure) -> failure == null).join(),
				TIMEOUT);
	}

	private boolean isReady(ManagedSession session) {
		SessionState state = session.state();
		return (state == SessionState.ACTIVE || state == SessionState.DEGRADED) && wireless(session).isConnected();
	}

	private WirelessSession wireless(ManagedSession session) {
		return this.broker.session(session.settings().clientId());
	}

	private @Nullable ManagedSession receiver(String topic) {
		List<ManagedSession> subscribed = sessions().stream()
			.filter((session) -> wireless(session).isSubscribed(topic))
			.toList();
		if (subscribed.size() > 1) {
			throw new IllegalStateException("The sessions " + subscribed.stream().map(ManagedSession::name).toList()
					+ " all subscribe to '" + topic + "', each at a broker of its own in production. Send the message "
					+ "to a topic of one of them, or leave the other routes out of the test");
		}
		return subscribed.isEmpty() ? null : subscribed.get(0);
	}

	private MqttRouteResult send(ManagedSession session, TestMessage message, Duration timeout) {
		Map<String, Counts> before = routes(session, message.topic());
		if (message.published().payload().length > session.settings().maxPayloadSize()) {
			return sendOversized(session, message, before.keySet(), timeout);
		}
		if (isReply(session, message)) {
			before.keySet()
				.removeIf((route) -> replies(session).isWithheld(message.delivered(session.name(), 0, 0, new int[0]),
						route));
			if (before.isEmpty()) {
				return answer(session, message, timeout);
			}
		}
		WirelessSession wireless = wireless(session);
		BooleanSupplier awaited = () -> outcomes(session, message.topic(), before).containsValue(Outcome.UNSETTLED);
		wireless.deliver(session.name(), message, awaited);
		boolean handled = before.values().stream().anyMatch((route) -> route.snapshot.state() == RouteState.RUNNING);
		if (handled) {
			await(() -> !awaited.getAsBoolean(), timeout);
		}
		Map<String, Outcome> outcomes = outcomes(session, message.topic(), before);
		if (!outcomes.containsValue(Outcome.UNSETTLED)) {
			await(this.outboxes::isDrained, timeout);
		}
		Outcome outcome = outcomes.isEmpty() ? Outcome.UNSETTLED : Collections.max(outcomes.values());
		wireless.forget(awaited);
		if (outcome.compareTo(Outcome.REDELIVERED) >= 0) {
			// An unsettled message would hold up the following ones.
			wireless.disconnect();
		}
		return new MqttRouteResult(outcome, outcomes, this.broker.published(), this.deadLetters.all());
	}

	/** No route gets such a message, so the session's counts tell what became of it. */
	private MqttRouteResult sendOversized(ManagedSession session, TestMessage message, Set<String> routes,
			Duration timeout) {
		SessionEngine engine = this.engines.get(session.name());
		RouterStatistics statistics = engine.router().statistics();
		LongSupplier kept = () -> Stream
			.of(DeadLetterOutcome.WRITTEN, DeadLetterOutcome.SHORTENED, DeadLetterOutcome.DIVERTED)
			.mapToLong((outcome) -> statistics.deadLetterCount(RouterStatistics.NO_ROUTE, outcome))
			.sum();
		LongSupplier dropped = (engine.settings().stores().deadLetters() == DeadLetterStorage.NONE)
				? () -> statistics.poisonCount(Poison.PAYLOAD)
				: () -> engine.parts().losses().count(Loss.FLOOD_DROPPED);
		long keptBefore = kept.getAsLong();
		long droppedBefore = dropped.getAsLong();
		BooleanSupplier awaited = () -> kept.getAsLong() == keptBefore && dropped.getAsLong() == droppedBefore;
		wireless(session).deliver(session.name(), message, awaited);
		Outcome outcome = !await(() -> !awaited.getAsBoolean(), timeout) ? Outcome.UNSETTLED
				: (kept.getAsLong() > keptBefore) ? Outcome.DEAD_LETTERED : Outcome.DROPPED;
		wireless(session).forget(awaited);
		Map<String, Outcome> outcomes = new LinkedHashMap<>();
		routes.forEach((route) -> outcomes.put(route, outcome));
		return new MqttRouteResult(outcome, outcomes, this.broker.published(), this.deadLetters.all());
	}

	private boolean isReply(ManagedSession session, TestMessage message) {
		return replies(session).isReply(message.published());
	}

	private ReplyIntake replies(ManagedSession session) {
		return this.engines.get(session.name()).router().replies();
	}

	/** No route gets the reply, so only the requests can tell what became of it. */
	private MqttRouteResult answer(ManagedSession session, TestMessage reply, Duration timeout) {
		RequestStatistics requests = this.engines.get(session.name()).parts().requests();
		LongSupplier arrived = () -> Stream.of(Reply.values()).mapToLong(requests::count).sum();
		long arrivedBefore = arrived.getAsLong();
		long takenBefore = requests.count(Reply.TAKEN);
		BooleanSupplier awaited = () -> arrived.getAsLong() == arrivedBefore;
		wireless(session).deliver(session.name(), reply, awaited);
		Outcome outcome = Outcome.UNSETTLED;
		if (await(() -> !awaited.getAsBoolean(), timeout)) {
			outcome = (requests.count(Reply.TAKEN) > takenBefore) ? Outcome.HANDLED : Outcome.DROPPED;
		}
		wireless(session).forget(awaited);
		return new MqttRouteResult(outcome, Map.of(), this.broker.published(), this.deadLetters.all());
	}

	private Map<String, Counts> routes(ManagedSession session, String topic) {
		Map<String, Counts> routes = new LinkedHashMap<>();
		this.registry.routes(session.name())
			.stream()
			.filter((route) -> route.routedFilters().stream().anyMatch((filter) -> filter.matches(topic)))
			.forEach((route) -> routes.put(route.id(),
					new Counts(route.snapshot(), route.duplicates(), route.skipped())));
		return routes;
	}

	private Map<String, Outcome> outcomes(ManagedSession session, String topic, Map<String, Counts> before) {
		Map<String, Outcome> outcomes = new LinkedHashMap<>();
		routes(session, topic).forEach((id, now) -> {
			Counts then = before.get(id);
			if (then != null) {
				outcomes.put(id, outcome(then, now));
			}
		});
		return outcomes;
	}

	private static Outcome outcome(Counts before, Counts now) {
		if (now.skipped > before.skipped) {
			return Outcome.SKIPPED;
		}
		return (now.duplicates > before.duplicates) ? Outcome.DUPLICATE : outcome(before.snapshot, now.snapshot);
	}

	private static Outcome outcome(MqttRouteSnapshot before, MqttRouteSnapshot now) {
		if (now.redelivered() > before.redelivered()) {
			return Outcome.REDELIVERED;
		}
		if (now.deadLettered() > before.deadLettered()) {
			return Outcome.DEAD_LETTERED;
		}
		if (now.storedForLater() > before.storedForLater()) {
			return Outcome.RETRY_LATER;
		}
		if (now.dropped() > before.dropped()) {
			return Outcome.DROPPED;
		}
		return (now.handled() > before.handled()) ? Outcome.HANDLED : Outcome.UNSETTLED;
	}

	private static boolean await(BooleanSupplier condition, Duration timeout) {
		for (long start = System.nanoTime(); !condition.getAsBoolean(); LockSupport
			.parkNanos(POLL_INTERVAL.toNanos())) {
			if (System.nanoTime() - start > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
				return condition.getAsBoolean();
			}
		}
		return true;
	}

	private record Counts(MqttRouteSnapshot snapshot, long duplicates, long skipped) {
	}

}
