package io.gobridge.mqtt.application.delivery;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Shows a limit that the README states: a broker acknowledges messages beyond its queue
 * limit to their publisher, and silently drops them. {@code InboxEventsTests} sends the
 * same traffic to a session with an inbox.
 */
@Tag("slow")
class BrokerQueueLimitTests {

	private static final int DEFAULT_QUEUE = 1000;

	private static final int WINDOW = 192;

	private static final int READINGS = 1600;

	@TempDir
	Path store;

	@Test
	@EnabledIfMosquitto
	void mosquittoDropsBeyondItsDefaultQueue() {
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			assertLosses(broker);
		}
	}

	@Test
	@EnabledIfMosquitto
	void mosquittoDropsNothingWithARaisedQueue() {
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 2000").start()) {
			assertNoLoss(broker);
		}
	}

	@Test
	void hiveMqDropsBeyondItsDefaultQueue() {
		try (HiveMqBroker broker = HiveMqBroker.builder().inMemory().start()) {
			assertLosses(broker);
		}
	}

	@Test
	void hiveMqDropsNothingWithARaisedQueue() {
		try (HiveMqBroker broker = HiveMqBroker.builder().inMemory().maxQueueSize(2000).start()) {
			assertNoLoss(broker);
		}
	}

	private void assertLosses(TestBroker broker) {
		assertThat(afterAPauseWithoutAnInbox(broker, DEFAULT_QUEUE)).isBetween(DEFAULT_QUEUE, DEFAULT_QUEUE + WINDOW);
		assertThat(afterADowntimeWithAnInbox(broker, DEFAULT_QUEUE)).isEqualTo(DEFAULT_QUEUE);
	}

	private void assertNoLoss(TestBroker broker) {
		assertThat(afterAPauseWithoutAnInbox(broker, READINGS)).isEqualTo(READINGS);
		assertThat(afterADowntimeWithAnInbox(broker, READINGS)).isEqualTo(READINGS);
	}

	private int afterAPauseWithoutAnInbox(TestBroker broker, int atLeast) {
		Handlers handlers = new Handlers();
		application(broker, handlers).run((context) -> {
			awaitActive(context);
			MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
			routes.pause("readings").join();
			publish(broker);
			// Alarms have their own session, so the paused route does not hold them up.
			try (PlainClient publisher = PlainClient.connect(broker.port())) {
				publisher.publish("alarms", 1, "fire");
			}
			await().until(() -> handlers.alarmed);
			routes.resume("readings").join();
			drain(broker, context, atLeast);
		});
		return handlers.readings.size();
	}

	private int afterADowntimeWithAnInbox(TestBroker broker, int atLeast) {
		Handlers handlers = new Handlers();
		ApplicationContextRunner application = application(broker, handlers).withPropertyValues(
				"spring.application.name=with-inbox", "gobridge.mqtt.inbox.enabled=true",
				"gobridge.mqtt.store.path=" + this.store.resolve("with-inbox"));
		application.run(BrokerQueueLimitTests::awaitActive);
		publish(broker);
		application.run((context) -> drain(broker, context, atLeast));
		return handlers.readings.size();
	}

	private ApplicationContextRunner application(TestBroker broker, Handlers handlers) {
		return TestApplication.runner()
			.withBean(Handlers.class, () -> handlers)
			.withPropertyValues("spring.application.name=plain", "gobridge.mqtt.preset=none",
					"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.sessions.urgent.url=" + broker.url(),
					"gobridge.mqtt.store.path=" + this.store);
	}

	private static void awaitActive(ApplicationContext context) {
		context.getBeansOfType(MqttSession.class).values().forEach(SessionAwait::awaitActive);
	}

	/** Returns once the broker has confirmed every reading. */
	private static void publish(TestBroker broker) {
		try (PlainClient publisher = PlainClient.connect(broker.port())) {
			IntStream.range(0, READINGS)
				.mapToObj((number) -> publisher.publishAsync("readings", 1, Integer.toString(number), false))
				.toList()
				.forEach(CompletableFuture::join);
		}
	}

	/**
	 * Waits until the broker's queue has been handled. The final message "end" is only
	 * sent once that queue has room for it.
	 */
	private static void drain(TestBroker broker, ApplicationContext context, int atLeast) {
		Handlers handlers = context.getBean(Handlers.class);
		await().until(() -> handlers.readings.size() >= atLeast);
		try (PlainClient publisher = PlainClient.connect(broker.port())) {
			publisher.publish("readings", 1, "end");
		}
		await().until(() -> handlers.ended);
		assertThat(context.getBean(MqttDeadLetters.class).count()).isZero();
	}

	static class Handlers {

		final Set<String> readings = ConcurrentHashMap.newKeySet();

		volatile boolean ended;

		volatile boolean alarmed;

		@MqttRoute(id = "readings", topic = "readings")
		void reading(String number) {
			if (number.equals("end")) {
				this.ended = true;
			}
			else {
				this.readings.add(number);
			}
		}

		@MqttRoute(id = "alarms", topic = "alarms", session = "urgent")
		void alarm(String text) {
			this.alarmed = true;
		}

	}

}
