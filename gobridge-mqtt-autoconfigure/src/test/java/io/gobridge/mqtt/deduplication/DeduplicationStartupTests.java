package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.DataSources;
import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.integration.MqttRouteMessageProducer;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.MqttHandler;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import kotlin.coroutines.Continuation;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests which de-duplication setups fail the start, and which database stores the keys.
 * No session connects to a broker.
 */
class DeduplicationStartupTests {

	private final ApplicationContextRunner bare = TestApplication.runner(JacksonAutoConfiguration.class)
		.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(),
				"gobridge.mqtt.auto-startup=false");

	private final DataSource database = DatabaseKind.H2.createEmpty();

	private final ApplicationContextRunner runner = with(this.database);

	@Test
	void withoutADatabaseOnlyARouteThatDeduplicatesFails() {
		ApplicationContextRunner withoutJdbc = this.bare
			.withClassLoader(new FilteredClassLoader("org.springframework.jdbc", "org.springframework.transaction"));
		withoutJdbc.run((context) -> assertThat(context).hasNotFailed());
		assertRefused(withoutJdbc.withBean(Readings.class), "needs a database, but Spring JDBC is not available");
		assertRefused(this.bare.withBean(Readings.class), "needs a database, but there is no transaction manager");
	}

	@Test
	void theTableIsCreatedOnlyForARouteThatDeduplicates() {
		this.runner.withBean(Readings.class)
			.withPropertyValues("gobridge.mqtt.routes.readings.deduplicate-by=",
					"gobridge.mqtt.jdbc.initialize-schema=always")
			.run((context) -> assertThat(context).hasNotFailed());
		assertRefused(
				this.runner.withBean(Readings.class).withPropertyValues("gobridge.mqtt.jdbc.initialize-schema=never"),
				"Set gobridge.mqtt.jdbc.initialize-schema=always, or run the script in io/gobridge/mqtt/store/jdbc/deduplication/h2");
		this.runner.withBean(Readings.class).run((context) -> assertThat(keys(this.database)).isZero());
	}

	@Test
	void flywayCreatesTheTableWithoutThoseOfTheStores() {
		Flyway.configure()
			.dataSource(this.database)
			.locations("classpath:" + KeySchema.SCRIPTS + "h2")
			.load()
			.migrate();
		this.runner.withBean(Readings.class)
			.withPropertyValues("gobridge.mqtt.jdbc.initialize-schema=never")
			.run((context) -> assertThat(isDuplicate(context, "readings", "{\"id\":1}")).isFalse());
	}

	@Test
	void aDatabaseThatIsDownAtTheStartGetsTheTableLater() {
		AtomicBoolean down = new AtomicBoolean(true);
		with(DataSources.refusingWhile(this.database, down::get)).withBean(Readings.class).run((context) -> {
			assertThatThrownBy(() -> isDuplicate(context, "readings", "{\"id\":1}"))
				.matches(DatabaseFailures::isUnavailable)
				.hasRootCauseMessage("Connection refused");
			down.set(false);
			assertThat(isDuplicate(context, "readings", "{\"id\":1}")).isFalse();
			assertThat(isDuplicate(context, "readings", "{\"id\":1}")).isTrue();
		});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			future      | outside that transaction
			futures     | outside that transaction
			mono        | outside that transaction
			suspending  | a suspending function continues later
			requiresNew | Use the propagation REQUIRED
			never       | Use the propagation REQUIRED
			readOnly    | Remove readOnly
			unknown     | names 'absent', which is no transaction manager
			""")
	void aMethodThatCannotCommitWithItsKeyIsRefused(String method, String reason) {
		this.runner.withBean(Methods.class)
			.run((context) -> assertThatExceptionOfType(InvalidRouteException.class)
				.isThrownBy(() -> register(context, route().handler(context.getBean(Methods.class), method)))
				.withMessageContaining(reason));
	}

	@Test
	void invalidDeduplicationSettingsAreRefused() {
		assertRefused(this.runner.withBean(Unnamed.class), "needs an explicit id");
		assertRefused(
				this.runner.withBean(Readings.class)
					.withPropertyValues("gobridge.mqtt.session.protocol=3.1.1",
							"gobridge.mqtt.routes.readings.deduplicate-by=userProperties.id"),
				"messages of MQTT 3.1.1 have none");
		assertRefused(
				this.runner.withBean(Readings.class)
					.withPropertyValues("gobridge.mqtt.routes.readings.deduplicate-by=payload.serial"),
				"does not have");
		assertRefused(this.runner.withPropertyValues("gobridge.mqtt.route.deduplication-retention=0s"),
				"gobridge.mqtt.route.deduplication-retention");
		this.runner.run((context) -> {
			assertThatThrownBy(() -> register(context, route().asyncHandler((delivery, acknowledgment) -> null)))
				.hasMessageContaining("outside that transaction");
			assertThatThrownBy(() -> register(context,
					route().ackMode(AckMode.MANUAL)
						.handler((delivery, acknowledgment) -> acknowledgment.acknowledge())))
				.hasMessageContaining("ackMode MANUAL");
		});
	}

	@Test
	void aFutureThatTheDeclarationHidesRollsBack() {
		this.runner.withBean(Methods.class).run((context) -> {
			register(context, route().handler(context.getBean(Methods.class), "hidden"));
			assertThatThrownBy(() -> isDuplicate(context, "route", "{\"id\":1}"))
				.hasMessageContaining("unfinished work");
			assertThat(keys(this.database)).isZero();
		});
	}

	@Test
	void ofSeveralManagersTheHandlerNamesOne() {
		DataSource second = DatabaseKind.H2.createEmpty();
		ApplicationContextRunner several = this.runner.withBean("second", JdbcTransactionManager.class,
				() -> new JdbcTransactionManager(second));
		assertRefused(several.withBean(Readings.class), "there are [transactionManager, second]");
		several.withBean(Methods.class).run((context) -> {
			register(context, route().handler(context.getBean(Methods.class), "qualified"));
			assertThat(isDuplicate(context, "route", "{\"id\":1}")).isFalse();
			assertThat(keys(second)).isOne();
		});
	}

	@Test
	void lambdasAndTheMethodsOfAClassDeduplicate() {
		List<Object> handled = new ArrayList<>();
		this.runner.withBean(Choices.class).run((context) -> {
			register(context, route("raw").handler((delivery) -> handled.add(delivery.topic())));
			register(context, route("typed").handler(Reading.class, (reading, message) -> handled.add(reading)));
			register(context,
					route("batch").batchHandler(Reading.class, (readings, messages) -> handled.add(readings)));
			for (String route : List.of("raw", "typed", "batch", "choices")) {
				assertThat(isDuplicate(context, route, "{\"id\":1}")).as(route).isFalse();
				assertThat(isDuplicate(context, route, "{\"id\":1}")).as(route).isTrue();
			}
		});
		assertThat(handled).containsExactly("a", new Reading(1), List.of(new Reading(1)));
	}

	@Test
	void anIntegrationFlowMustRunOnTheRoutesThread() {
		ApplicationContextRunner flow = this.runner
			.withPropertyValues("gobridge.mqtt.routes.flow.deduplicate-by=payload.id");
		assertRefused(adapter(flow, (adapter) -> adapter.setOutputChannel(new QueueChannel())), "Use a DirectChannel");
		assertRefused(adapter(flow, (adapter) -> adapter.setErrorChannel(new QueueChannel())), "has an error channel");
		assertRefused(adapter(flow, (adapter) -> adapter.setRouteId(null)), "has no explicit id");
		adapter(flow, (adapter) -> adapter.setPayloadType(Reading.class)).run((context) -> {
			assertThat(isDuplicate(context, "flow", "{\"id\":1}")).isFalse();
			assertThat(isDuplicate(context, "flow", "{\"id\":1}")).isTrue();
		});
	}

	@Test
	void keysOfFormat1AreStillKnown() {
		new ResourceDatabasePopulator(new ClassPathResource("released-data/deduplication-1/keys-h2.sql"))
			.execute(this.database);
		this.runner.withBean(Readings.class)
			.withPropertyValues("gobridge.mqtt.jdbc.initialize-schema=never")
			.run((context) -> {
				register(context,
						route("pairs").deduplicateBy("{payload.id, payload.site}").handler(MqttDelivery::topic));
				assertThat(isDuplicate(context, "readings", "{\"id\":1}")).isTrue();
				assertThat(isDuplicate(context, "readings", "{\"id\":1,\"redriven\":true}")).isTrue();
				assertThat(isDuplicate(context, "pairs", "{\"id\":1,\"site\":\"K\u00f6ln\"}")).isTrue();
				assertThat(isDuplicate(context, "readings", "{\"id\":2}")).isFalse();
			});
	}

	@Test
	void aNativeImageHasTheScriptsAndFindsTheDataSource() {
		RuntimeHints hints = new RuntimeHints();
		new JdbcDeduplication.Hints().registerHints(hints, getClass().getClassLoader());
		assertThat(hints)
			.matches(RuntimeHintsPredicates.resource()
				.forResource(KeySchema.SCRIPTS + "postgresql/R__gobridge_deduplication_001.sql"))
			.matches(RuntimeHintsPredicates.reflection()
				.onMethodInvocation(JdbcTransactionManager.class, "getDataSource"))
			.matches(RuntimeHintsPredicates.reflection()
				.onMethodInvocation(JpaTransactionManager.class, "getDataSource"));
	}

	private ApplicationContextRunner with(DataSource dataSource) {
		return this.bare.withBean("transactionManager", JdbcTransactionManager.class,
				() -> new JdbcTransactionManager(dataSource));
	}

	private static ApplicationContextRunner adapter(ApplicationContextRunner runner,
			Consumer<MqttRouteMessageProducer> change) {
		return runner.withBean("flow", MqttRouteMessageProducer.class, () -> {
			DirectChannel channel = new DirectChannel();
			channel.subscribe(
					(message) -> assertThat(TransactionSynchronizationManager.isActualTransactionActive()).isTrue());
			MqttRouteMessageProducer adapter = new MqttRouteMessageProducer("a");
			adapter.setRouteId("flow");
			adapter.setOutputChannel(channel);
			change.accept(adapter);
			return adapter;
		});
	}

	private static void assertRefused(ApplicationContextRunner runner, String reason) {
		runner.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(reason));
	}

	private static MqttRouteDefinitionBuilder route() {
		return route("route");
	}

	private static MqttRouteDefinitionBuilder route(String id) {
		return MqttRouteDefinition.builder(id).topic("a").deduplicateBy("payload.id");
	}

	private static void register(ApplicationContext context, MqttRouteDefinitionBuilder route) {
		context.getBean(MqttRouteRegistry.class).register(route.build());
	}

	private static boolean isDuplicate(ApplicationContext context, String route, String payload) throws Exception {
		AtomicBoolean duplicate = new AtomicBoolean();
		context.getBean(DefaultMqttRouteRegistry.class)
			.find(route)
			.transactionalHandler()
			.handle(new Delivery("a", payload.getBytes(StandardCharsets.UTF_8)), Settled.INSTANCE, false,
					(verdict) -> duplicate.set(true));
		return duplicate.get();
	}

	private static int keys(DataSource database) {
		return new JdbcTemplate(database).queryForObject("select count(*) from GOBRIDGE_MESSAGE_KEY", Integer.class);
	}

	record Delivery(String topic, byte[] payload) implements FirstDelivery {

		@Override
		public String session() {
			return "default";
		}

	}

	record Reading(int id) {
	}

	static class Readings {

		@MqttRoute(id = "readings", topic = "a", deduplicateBy = "payload.id")
		void store(Reading reading) {
		}

	}

	static class Unnamed {

		@MqttRoute(topic = "a", deduplicateBy = "payload.id")
		void store(Reading reading) {
		}

	}

	@MqttRoute(id = "choices", topic = "a", deduplicateBy = "payload.id")
	static class Choices {

		@MqttHandler
		void store(Message<Reading> reading) {
		}

	}

	@EnableTransactionManagement(proxyTargetClass = true)
	static class Methods {

		CompletableFuture<Void> future(Reading reading) {
			return new CompletableFuture<>();
		}

		List<CompletableFuture<Void>> futures(Reading reading) {
			return List.of();
		}

		Mono<Void> mono(Reading reading) {
			return Mono.empty();
		}

		Object suspending(Reading reading, Continuation<Void> continuation) {
			return null;
		}

		Object hidden(Reading reading) {
			return new CompletableFuture<>();
		}

		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void requiresNew(Reading reading) {
		}

		@jakarta.transaction.Transactional(jakarta.transaction.Transactional.TxType.NEVER)
		void never(Reading reading) {
		}

		@Transactional(readOnly = true)
		void readOnly(Reading reading) {
		}

		@Transactional("absent")
		void unknown(Reading reading) {
		}

		@Transactional("second")
		void qualified(Reading reading) {
		}

	}

}
