package io.gobridge.mqtt.test;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.store.JdbcSchemaMigrator;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the route tester and {@code @EmbeddedMqttBroker} with {@code preset=replicated}.
 */
class ReplicatedPresetTests {

	private static final String PRESET = "gobridge.mqtt.preset=replicated";

	private static final String NAME = "spring.application.name=meters";

	private static final String QUICK = "gobridge.mqtt.reconnect.initial-delay=50ms";

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60));
	}

	private static void assertHandlesAndPublishes(MqttRouteTester tester) {
		MqttRouteResult result = tester.send("meters/good", "1");
		assertThat(result.outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(result.published()).extracting(CapturedPublish::topic).containsExactly("stored/good");
		assertThat(tester.send("meters/broken", "1").deadLetters()).hasSize(1);
	}

	/**
	 * Sends a reading through the context's embedded broker, and checks that the handler
	 * stores it and publishes.
	 */
	private static void assertHandlesAndPublishes(ApplicationContext context, int reading) {
		MqttTestBroker broker = context.getBean(MqttTestBroker.class);
		broker.awaitSubscriber("meters/good");
		broker.publish("meters/good", String.valueOf(reading));
		await().untilAsserted(() -> assertThat(context.getBean(Meters.class).stored).contains(reading));
		await().untilAsserted(() -> assertThat(broker.received("stored/good")).isNotEmpty());
		broker.clear();
	}

	@Nested
	@MqttTest(properties = PRESET)
	@ContextConfiguration(classes = Meters.class)
	class Slice {

		@Test
		void needsNoDataSource(@Autowired MqttRouteTester tester, @Autowired WirelessBroker broker) {
			assertHandlesAndPublishes(tester);
			assertThat(broker.clientIds()).hasSize(1);
		}

	}

	@Nested
	@MqttTest(properties = "gobridge.mqtt.session.mode=exclusive")
	@ContextConfiguration(classes = Meters.class)
	class ExclusiveSlice {

		@Test
		void needsNoDataSource(@Autowired MqttRouteTester tester) {
			assertHandlesAndPublishes(tester);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { "gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.inbox.store=jdbc",
					"gobridge.mqtt.publish.own-connection=true", "gobridge.mqtt.jdbc.url=jdbc:absent:inbox",
					"gobridge.mqtt.url=mqtt://127.0.0.1", "gobridge.mqtt.sessions.other.preset=replicated" })
	@AutoConfigureMqttRouteTester
	class SingleKeysAndANamedSession {

		@Test
		void needNoDataSource(@Autowired MqttRouteTester tester, @Autowired WirelessBroker broker) {
			assertHandlesAndPublishes(tester);
			assertThat(broker.clientIds()).hasSize(2);
		}

	}

	@Nested
	@SpringBootTest(classes = { Application.class, EmptyDatabase.class }, properties = PRESET)
	@AutoConfigureMqttRouteTester
	class WholeApplication {

		@Test
		void needsNoTables(@Autowired MqttRouteTester tester, @Autowired DataSource dataSource) {
			assertHandlesAndPublishes(tester);
			assertThat(new JdbcTemplate(dataSource).queryForList("show tables")).isEmpty();
		}

	}

	@Nested
	@Tag("slow")
	class WithBroker {

		@Test
		@ExtendWith(OutputCaptureExtension.class)
		void theInboxOfAPausedContextIsNotReportedAsStranded(CapturedOutput log) {
			TestContext test = new TestContextManager(First.class).getTestContext();
			try (MqttTestBroker other = MqttTestBroker.run(0)) {
				ConfigurableApplicationContext context = (ConfigurableApplicationContext) test.getApplicationContext();
				leaveBacklog(context, context.getBean(MqttTestBroker.class));
				context.pause();

				// This inbox is stranded later than the first, so its report comes no
				// sooner.
				try (ConfigurableApplicationContext gone = new SpringApplicationBuilder(Application.class,
						SharedDatabase.class)
					.properties(PRESET, "spring.application.name=meters", "gobridge.mqtt.client-id=gone",
							"gobridge.mqtt.url=" + other.url())
					.run()) {
					leaveBacklog(gone, other);
				}

				await().until(log::getAll, (text) -> text.contains("the inbox 'gone'"));
				assertThat(log).doesNotContain("the inbox 'meters-test-");
			}
			finally {
				test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
			}
		}

		private void leaveBacklog(ApplicationContext context, MqttTestBroker broker) {
			broker.awaitSubscriber("meters/good");
			context.getBean(MqttRouteRegistry.class).pause("meters");
			broker.publish("meters/good", "1");
			Router router = context.getBean(SessionEngines.class).get("default").router();
			await().until(() -> router.inbox().routes().get("meters").messages() == 1);
		}

		@Test
		void contextsThatShareADatabaseAllLead() {
			TestContext first = new TestContextManager(First.class).getTestContext();
			TestContext second = new TestContextManager(Second.class).getTestContext();
			try {
				// Both contexts run at the same time, as they do for test classes that
				// run in parallel.
				ConfigurableApplicationContext one = (ConfigurableApplicationContext) first.getApplicationContext();
				assertHandlesAndPublishes(one, 1);
				ApplicationContext other = second.getApplicationContext();
				assertHandlesAndPublishes(other, 2);
				assertHandlesAndPublishes(one, 3);

				// Pauses and restarts a context, as Spring's context cache does between
				// test classes.
				one.pause();
				assertHandlesAndPublishes(other, 4);
				one.restart();
				assertHandlesAndPublishes(one, 5);

				one.getBean(MqttTestBroker.class).stop();
				one.getBean(MqttTestBroker.class).start();
				assertHandlesAndPublishes(one, 6);
				assertThat(one.getBean(Meters.class).stored).containsExactly(1, 3, 5, 6);
				assertThat(other.getBean(Meters.class).stored).containsExactly(2, 4);
				assertThat(other.getBean(MqttTestBroker.class).subscribers("meters/good")).containsExactly("meters");
			}
			finally {
				first.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
				second.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
			}
		}

	}

	@SpringBootTest(classes = { Application.class, SharedDatabase.class }, properties = { PRESET, NAME, QUICK })
	@EmbeddedMqttBroker
	static class First {

	}

	@SpringBootTest(classes = { Application.class, SharedDatabase.class }, properties = { PRESET, NAME, "context=2" })
	@EmbeddedMqttBroker
	static class Second {

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Meters.class)
	static class Application {

	}

	@Configuration(proxyBeanMethods = false)
	static class EmptyDatabase {

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class SharedDatabase {

		private static final DataSource DATABASE = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
			.generateUniqueName(true)
			.build();

		@Bean(destroyMethod = "")
		DataSource dataSource() throws SQLException {
			try (Connection connection = DATABASE.getConnection()) {
				new JdbcSchemaMigrator("h2").migrate(connection);
			}
			return DATABASE;
		}

	}

	static class Meters {

		final List<Integer> stored = new CopyOnWriteArrayList<>();

		private final MqttOperations mqtt;

		Meters(MqttOperations mqtt) {
			this.mqtt = mqtt;
		}

		@MqttRoute(id = "meters", session = "default", topic = "meters/{meter}")
		void store(@TopicVariable String meter, int reading) {
			if (meter.equals("broken")) {
				throw new IllegalStateException("Unknown meter");
			}
			this.stored.add(reading);
			this.mqtt.publish("stored/" + meter, reading).join();
		}

	}

}
