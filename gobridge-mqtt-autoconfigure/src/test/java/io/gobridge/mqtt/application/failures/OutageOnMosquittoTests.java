package io.gobridge.mqtt.application.failures;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that routes wait out the outage of a real database or broker, and give up no
 * message.
 */
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
class OutageOnMosquittoTests {

	private static final List<String> NUMBERS = IntStream.range(0, 60).mapToObj(Integer::toString).toList();

	@TempDir
	Path store;

	/**
	 * Retries are off, so any failure that the route does not treat as an outage becomes
	 * a dead letter at once.
	 */
	private ApplicationContextRunner application(String url) {
		return TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.url=" + url, "gobridge.mqtt.client-id=outages",
					"gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + this.store,
					"gobridge.mqtt.route.retry.max-retries=0");
	}

	@ParameterizedTest
	@ValueSource(strings = { "inbox.enabled=true", "route.on-outage=wait" })
	@EnabledIfPostgreSql
	@Tag("smoke")
	void everyKindOfRouteStoresAllRowsInOrderAfterTheDatabaseWasDown(String setting) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient peer = TestClient.connect(broker.port());
				PostgreSql database = PostgreSql.start();
				HikariDataSource pool = new HikariDataSource()) {
			pool.setDataSource(database.dataSource());
			// The default of 30 s would only make the test longer.
			pool.setConnectionTimeout(250);
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			jdbc.execute("create table reading (position serial, route text, value text)");
			application(broker.url()).withPropertyValues("gobridge.mqtt." + setting)
				.withBean(Readings.class,
						() -> new Readings(jdbc, new TransactionTemplate(new JdbcTransactionManager(pool))))
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					SessionAwait.awaitActive(session);
					database.stop();
					NUMBERS.forEach((number) -> peer.publish("readings", 1, number));
					await().untilAsserted(() -> assertThat(waitingRoutes(session))
						.containsExactlyInAnyOrderElementsOf(Readings.ROUTES));
					await().until(() -> session.state() == SessionState.DEGRADED);
					database.startAgain();
					await().until(() -> context.getBean(MqttRouteRegistry.class)
						.routes()
						.stream()
						.allMatch((route) -> route.handled() == NUMBERS.size()));
					assertThat(Readings.ROUTES).allSatisfy((route) -> assertThat(jdbc.queryForList(
							"select value from reading where route = ? order by position", String.class, route))
						.isEqualTo(NUMBERS));
					assertThat(context.getBean(MqttRouteRegistry.class).routes())
						.allMatch((route) -> route.failed() == 0);
					SessionAwait.awaitActive(session);
				});
		}
	}

	@Test
	void handlersThatPublishRequestAndReplyWaitForTheBroker() {
		withoutBroker((context, peer, tap) -> {
			Talkers talkers = context.getBean(Talkers.class);
			await().until(() -> talkers.plain.get() > 2);
			assertThat(talkers.durable).as("copies in the outbox after two probes of another route").hasValue(1);
			tap.welcome();
			awaitAll(peer, "out/published", "out/durable", "out/answer", "out/replied");
			assertThat(received(peer, "out/replied")).containsExactlyElementsOf(NUMBERS);
			assertThat(context.getBean(Talkers.class).replies).as("calls of the handler that replies")
				.hasValue(NUMBERS.size());
			assertThat(context.getBean(MqttRouteRegistry.class).routes()).allMatch((route) -> route.failed() == 0);
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
		});
	}

	@Test
	void aStopLeavesTheMessagesInTheInbox() {
		withoutBroker((context, peer, tap) -> {
			MqttSession session = context.getBean(MqttSession.class);
			session.stop();
			await().until(() -> session.state() == SessionState.STOPPED && waitingRoutes(session).isEmpty());
			tap.welcome();
			session.start();
			awaitAll(peer, "out/published", "out/answer", "out/replied");
		});
	}

	@Test
	void onlyRoutesThatMakeDeadLettersWaitByDefaultAndARemovedOneLeavesItsBacklog() {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient peer = TestClient.connect(broker.port())) {
			application(broker.url())
				.withPropertyValues("gobridge.mqtt.inbox.enabled=true",
						"gobridge.mqtt.route.outage-exceptions=java.io.IOException",
						"gobridge.mqtt.routes.drops.on-failure=drop", "gobridge.mqtt.routes.fails.on-outage=fail")
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
					SessionAwait.awaitActive(session);
					for (String id : List.of("waits", "drops", "fails")) {
						routes.register(MqttRouteDefinition.builder(id).topic("in").handler((delivery) -> {
							throw new UncheckedIOException(new SocketTimeoutException());
						}).build()).join();
					}
					NUMBERS.forEach((number) -> peer.publish("in", 1, number));
					await().until(() -> routes.routes()
						.stream()
						.allMatch((route) -> route.failed() == (route.id().equals("waits") ? 0 : NUMBERS.size())));
					await().untilAsserted(() -> assertThat(waitingRoutes(session)).containsExactly("waits"));
					assertThat(routes.unregister("waits")).succeedsWithin(Duration.ofSeconds(30));
					await().until(() -> waitingRoutes(session).isEmpty());
					List<String> handled = new CopyOnWriteArrayList<>();
					routes.register(MqttRouteDefinition.builder("waits")
						.topic("in")
						.handler(String.class, (value, route) -> handled.add(value))
						.build());
					await().untilAsserted(() -> assertThat(handled).isEqualTo(NUMBERS));
				});
		}
	}

	@Test
	void aRemovedBatchRouteDoesNotCallItsHandlerForTheOtherTopics() {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient peer = TestClient.connect(broker.port())) {
			application(broker.url()).withPropertyValues("gobridge.mqtt.inbox.enabled=true").run((context) -> {
				MqttSession session = context.getBean(MqttSession.class);
				MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
				SessionAwait.awaitActive(session);
				List<String> firsts = new CopyOnWriteArrayList<>();
				routes.register(MqttRouteDefinition.builder("batch")
					.topic("in/+")
					.batchSize(5)
					.batchTimeout(Duration.ofMinutes(1))
					.batchHandler(String.class, (values, messages) -> {
						firsts.add(values.get(0));
						throw new ConnectException();
					})
					.build()).join();
				NUMBERS.subList(0, 5).forEach((number) -> peer.publish("in/" + number, 1, number));
				await().untilAsserted(() -> assertThat(waitingRoutes(session)).containsExactly("batch"));
				assertThat(routes.unregister("batch")).succeedsWithin(Duration.ofSeconds(30));
				assertThat(firsts).containsOnly("0");
			});
		}
	}

	/**
	 * Runs a test once all routes have a backlog in the inbox and wait for the broker.
	 */
	private void withoutBroker(Offline test) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient peer = TestClient.connect(broker.port());
				TcpTap tap = TcpTap.to(broker.port())) {
			peer.subscribe("out/#", 1);
			// Short times speed the test up. By default, a publish times out after 30 s,
			// and reconnects are up to two minutes apart.
			application(tap.url())
				.withPropertyValues("gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.publish.timeout=2s",
						"gobridge.mqtt.reconnect.initial-delay=100ms", "gobridge.mqtt.reconnect.max-delay=200ms",
						"gobridge.mqtt.publish.outbox.store=embedded")
				.withBean(Talkers.class)
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					SessionAwait.awaitActive(session);
					NUMBERS.forEach((number) -> peer.publish("in", 1, number));
					tap.refuse();
					tap.cutBehindAcknowledgements(NUMBERS.size());
					await().until(() -> session.state() == SessionState.RECONNECTING);
					context.getBean(Talkers.class).offline.complete(null);
					await().untilAsserted(() -> assertThat(waitingRoutes(session))
						.containsExactlyInAnyOrder("publishes", "durable", "requests", "replies"));
					test.run(context, peer, tap);
				});
		}
	}

	/**
	 * Waits for all numbers on each topic. Duplicates are ignored, since a publish that
	 * timed out may arrive twice.
	 */
	private static void awaitAll(TestClient peer, String... topics) {
		await().untilAsserted(() -> assertThat(topics).allSatisfy(
				(topic) -> assertThat(received(peer, topic).distinct()).as(topic).containsExactlyElementsOf(NUMBERS)));
	}

	private static Stream<String> received(TestClient peer, String topic) {
		return peer.messages()
			.stream()
			.filter((message) -> message.topic().equals(topic))
			.map(TestClient.Received::payload);
	}

	private static List<String> waitingRoutes(MqttSession session) {
		return session.snapshot()
			.degradations()
			.stream()
			.filter((problem) -> problem.reason() == Degradation.Reason.OUTAGE)
			.map(Degradation::subject)
			.toList();
	}

	static class Readings {

		static final List<String> ROUTES = List.of("single", "batch", "named", "future");

		private final JdbcTemplate jdbc;

		private final TransactionTemplate transaction;

		Readings(JdbcTemplate jdbc, TransactionTemplate transaction) {
			this.jdbc = jdbc;
			this.transaction = transaction;
		}

		@MqttRoute(id = "single", topic = "readings")
		void single(String value) {
			insert("single", List.of(value));
		}

		@MqttRoute(id = "batch", topic = "readings", batchSize = "20")
		void batch(List<String> values) {
			insert("batch", values);
		}

		@MqttRoute(id = "named", topic = "readings", batchSize = "20")
		void named(List<String> values) {
			for (int i = 0; i < values.size(); i++) {
				try {
					insert("named", List.of(values.get(i)));
				}
				catch (RuntimeException ex) {
					throw new MqttBatchException(i, ex);
				}
			}
		}

		@MqttRoute(id = "future", topic = "readings")
		CompletableFuture<Void> future(String value) {
			return CompletableFuture.runAsync(() -> insert("future", List.of(value)), Runnable::run);
		}

		private void insert(String route, List<String> values) {
			this.transaction.executeWithoutResult((status) -> values.forEach(
					(value) -> this.jdbc.update("insert into reading (route, value) values (?, ?)", route, value)));
		}

	}

	interface Offline {

		void run(ApplicationContext context, TestClient peer, TcpTap tap);

	}

	static class Talkers {

		final CompletableFuture<Void> offline = new CompletableFuture<>();

		final AtomicInteger replies = new AtomicInteger();

		final AtomicInteger plain = new AtomicInteger();

		final AtomicInteger durable = new AtomicInteger();

		private final MqttTemplate mqtt;

		Talkers(MqttTemplate mqtt) {
			this.mqtt = mqtt;
		}

		@MqttRoute(id = "publishes", topic = "in")
		void publish(String value) {
			this.offline.join();
			this.plain.incrementAndGet();
			this.mqtt.publish("out/published", value).join();
		}

		@MqttRoute(id = "durable", topic = "in")
		void publishDurably(String value) {
			this.offline.join();
			this.durable.incrementAndGet();
			this.mqtt.publish("out/durable", value, PublishOptions.builder().durable(true).build()).join();
		}

		@MqttRoute(id = "requests", topic = "in")
		void request(String value) {
			this.offline.join();
			this.mqtt.publish("out/answer", this.mqtt.request("echo", value, String.class).join()).join();
		}

		@MqttRoute(id = "replies", topic = "in")
		@SendTo("out/replied")
		String reply(String value) {
			this.offline.join();
			this.replies.incrementAndGet();
			return value;
		}

		@MqttRoute(id = "echo", topic = "echo")
		String echo(String value) {
			return value;
		}

	}

}
