package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.documentation.ReadingForwarder.Answer;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests short examples from the manual, each under the failure that its page says it
 * survives.
 */
@EnabledIfMosquitto
@Timeout(120)
@Tag("slow")
class FailureRecipeTests {

	/**
	 * The source of a class that wraps the manual's idempotent insert, so that the
	 * snippet compiles.
	 */
	private static final String METERS = """
			class Meters {
				@Autowired
				JdbcTemplate jdbc;
				%s
				record MeterReading(java.time.OffsetDateTime readAt, double value) {
				}
			}
			""";

	@AutoClose
	private static URLClassLoader recipes;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient peer = TestClient.connect(this.broker.port());

	private final TcpTap tap = TcpTap.to(this.broker.port());

	@TempDir
	Path folder;

	@BeforeAll
	static void compile(@TempDir Path classes) {
		recipes = Recipe.compile(classes, METERS.formatted(Recipe.block("delivery.md", "java", "on conflict")),
				Recipe.block("sessions.md", "java", "class Forwarder"));
	}

	@AfterEach
	void stopBroker() {
		this.tap.close();
		this.peer.close();
		this.broker.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void theIdempotentInsertStoresOneRowWhenTheAcknowledgementIsLost(String preset) throws ClassNotFoundException {
		JdbcTemplate jdbc = new JdbcTemplate(DatabaseKind.POSTGRESQL.createEmpty());
		jdbc.execute("create table reading (meter text, read_at timestamptz, value float, unique (meter, read_at))");
		application("Meters").with(preset(preset)).withBean(JdbcTemplate.class, () -> jdbc).run((context) -> {
			awaitActive(context);
			this.tap.drop(TcpTap.Direction.TO_BROKER);
			this.peer.publish("meters/7/reading", 1, "{\"readAt\": \"2026-05-01T10:00:00Z\", \"value\": 1}");
			await().until(() -> count(this.tap, TcpTap.Direction.TO_BROKER, PacketType.PUBACK) == 1);
			this.tap.cutAll();
			this.tap.resume();
			await().until(() -> route(context).handled() == 2);
			assertThat(jdbc.queryForList("select meter from reading", String.class)).containsExactly("7");
		});
	}

	@Test
	void theBridgeLosesNothingWhenItStopsWhileTheSecondBrokerIsUnreachable() throws ClassNotFoundException {
		try (MosquittoBroker plant = MosquittoBroker.run();
				TestClient machine = TestClient.connect(plant.port());
				TcpTap plantTap = TcpTap.to(plant.port())) {
			this.peer.subscribe("plant/line/+/count", 1);
			// A short drain timeout, or the stop would wait 25 s for the pending publish.
			ApplicationContextRunner bridge = application("Forwarder").withPropertyValues("gobridge.mqtt.preset=none",
					"gobridge.mqtt.sessions.plant.url=" + plantTap.url(), "gobridge.mqtt.shutdown.drain-timeout=200ms");
			bridge.run((context) -> {
				awaitActive(context);
				this.tap.refuse();
				this.tap.cutAll();
				await().until(() -> context.getBean(MqttSession.class).state() == SessionState.RECONNECTING);
				machine.publish("line/1/count", 1, "42");
				await().until(() -> count(plantTap, TcpTap.Direction.TO_CLIENT, PacketType.PUBLISH) == 1);
			});
			assertThat(count(plantTap, TcpTap.Direction.TO_BROKER, PacketType.PUBACK)).isZero();
			this.tap.welcome();
			bridge.run((context) -> {
				await().until(() -> count(plantTap, TcpTap.Direction.TO_BROKER, PacketType.PUBACK) == 1);
				await().untilAsserted(() -> assertThat(this.peer.messages()).extracting(TestClient.Received::payload)
					.containsExactly("42"));
			});
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void theBridgeForwardsFromItsInboxAfterARestart(String preset) throws ClassNotFoundException {
		try (MosquittoBroker plant = MosquittoBroker.run();
				TestClient machine = TestClient.connect(plant.port());
				TcpTap plantTap = TcpTap.to(plant.port())) {
			this.peer.subscribe("plant/line/+/count", 1);
			ApplicationContextRunner bridge = application("Forwarder").with(preset(preset))
				.withPropertyValues("gobridge.mqtt.sessions.plant.url=" + plantTap.url(),
						"gobridge.mqtt.shutdown.drain-timeout=200ms");
			bridge.run((context) -> {
				awaitActive(context);
				this.tap.refuse();
				this.tap.cutAll();
				await().until(() -> context.getBean(MqttSession.class).state() == SessionState.RECONNECTING);
				machine.publish("line/1/count", 1, "42");
				await().until(() -> count(plantTap, TcpTap.Direction.TO_BROKER, PacketType.PUBACK) == 1);
			});
			this.tap.welcome();
			bridge.run((context) -> await()
				.untilAsserted(() -> assertThat(this.peer.messages()).extracting(TestClient.Received::payload)
					.containsExactly("42")));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void theManualForwarderRepeatsWhatWasNotTakenAndKeepsWhatWasRefused(String preset) {
		Queue<Answer> answers = new ConcurrentLinkedQueue<>(List.of(Answer.REFUSED, Answer.CLOSED, Answer.STORED));
		List<String> sent = new CopyOnWriteArrayList<>();
		ReadingForwarder forwarder = new ReadingForwarder((topic, payload, answered) -> {
			sent.add(topic);
			Answer answer = answers.remove();
			new Thread(() -> answered.accept(answer)).start();
		});
		application().withBean(ReadingForwarder.class, () -> forwarder)
			.with(preset(preset))
			.withPropertyValues("gobridge.mqtt.inbox.enabled=true")
			.run((context) -> {
				awaitActive(context);
				this.peer.publish("sensors/refused", 1, "1");
				this.peer.publish("sensors/repeated", 1, "2");
				await().until(() -> route(context).handled() == 1 && route(context).deadLettered() == 1);
				assertThat(sent).containsExactly("sensors/refused", "sensors/repeated", "sensors/repeated");
				assertThat(context.getBean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 10)).singleElement()
					.matches((letter) -> letter.code() == DeadLetterCode.REJECTED);
			});
	}

	@Test
	void aBackupReplacesADamagedStore() throws IOException {
		ApplicationContextRunner application = application().withBean(ReadingForwarder.class,
				() -> new ReadingForwarder((topic, payload, answered) -> answered.accept(Answer.REFUSED)));
		application.run((context) -> {
			awaitActive(context);
			this.peer.publish("sensors/refused", 1, "1");
			await().until(() -> route(context).deadLettered() == 1);
		});
		Path store = this.folder.resolve("gobridge.store");
		Path backup = Files.copy(store, this.folder.resolve("backup"));
		byte[] damaged = Files.readAllBytes(store);
		damaged[100] ^= 1;
		Files.write(store, damaged);
		application.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("is damaged"));
		Files.copy(backup, store, StandardCopyOption.REPLACE_EXISTING);
		application.run((context) -> {
			awaitActive(context);
			assertThat(context.getBean(MqttDeadLetters.class).count()).isOne();
		});
	}

	private ApplicationContextRunner application(String recipe) throws ClassNotFoundException {
		return application().withClassLoader(recipes).withBean(recipes.loadClass(Recipe.PACKAGE + "." + recipe));
	}

	/** Returns an application with a shortened reconnect delay. */
	private ApplicationContextRunner application() {
		return TestApplication.runner(JacksonAutoConfiguration.class)
			.withPropertyValues("spring.application.name=recipe", "gobridge.mqtt.url=" + this.tap.url(),
					"gobridge.mqtt.store.path=" + this.folder, "gobridge.mqtt.reconnect.initial-delay=50ms");
	}

	private static Function<ApplicationContextRunner, ApplicationContextRunner> preset(String preset) {
		DataSource database = DatabaseKind.H2.create();
		return (runner) -> runner.withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withBean(DataSource.class, () -> database)
			.withPropertyValues("gobridge.mqtt.preset=" + preset);
	}

	private static void awaitActive(ApplicationContext context) {
		await().until(() -> context.getBeansOfType(MqttSession.class)
			.values()
			.stream()
			.allMatch((session) -> session.state() == SessionState.ACTIVE));
	}

	private static MqttRouteSnapshot route(ApplicationContext context) {
		return context.getBean(MqttRouteRegistry.class).routes().get(0);
	}

	private static long count(TcpTap tap, TcpTap.Direction direction, PacketType type) {
		return tap.packets(direction).stream().filter((packet) -> packet.type() == type).count();
	}

}
