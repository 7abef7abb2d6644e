package io.gobridge.mqtt.documentation;

import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.integration.MqttRouteMessageProducer;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.store.DatabaseKind;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests the manual's example interceptors in an application on a real broker. */
@EnabledIfMosquitto
@Timeout(120)
@Tag("slow")
@ValueSource(strings = "none")
class InterceptorRecipeTests extends PresetFixture {

	@AutoClose
	private static URLClassLoader recipes;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient peer = TestClient.connect(this.broker.port());

	private final Map<String, DataSource> databases = new HashMap<>();

	@TempDir
	Path folder;

	@BeforeAll
	static void compile(@TempDir Path classes) {
		recipes = Recipe.compile(classes, Recipe.block("interceptors.md", "java", "class TenantInterceptor"),
				Recipe.block("interceptors.md", "java", "class StatusFilter"));
	}

	@AfterEach
	void stopBroker() {
		this.peer.close();
		this.broker.close();
	}

	@ParameterizedTest
	@CsvSource({ "single, false", "single, true", "batch, false", "batch, true" })
	void rowsAndKeysGoToTheDatabaseOfTheTenant(String route, boolean inbox) throws ClassNotFoundException {
		assumeTrue(inbox || !isReplicated(), "Replicas need an inbox");
		AbstractRoutingDataSource routing = routingDataSource();
		application("TenantInterceptor").withPropertyValues(jdbcUrlKeys())
			.withPropertyValues("gobridge.mqtt.inbox.enabled=" + inbox, "gobridge.mqtt.jdbc.initialize-schema=always")
			.withBean(DataSource.class, () -> routing)
			.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(routing))
			.withBean(TenantRoutes.class, () -> new TenantRoutes(new JdbcTemplate(routing)))
			.run((context) -> {
				awaitActive(context);
				for (int number : List.of(1, 2, 2, 3)) {
					this.peer.publish("tenants/north/" + route, 1, "{\"number\":" + number + "}");
					this.peer.publish("tenants/south/" + route, 1, "{\"number\":" + (10 + number) + "}");
				}
				this.peer.publish("tenants/unknown/" + route, 1, "{\"number\":99}");
				RouteRegistration counts = route(context, route);
				await().until(() -> counts.snapshot().handled() == 6 && counts.duplicates() == 2
						&& counts.snapshot().deadLettered() == 1);
				assertStored("north", 1, 2, 3);
				assertStored("south", 11, 12, 13);
				assertStored("default");
			});
	}

	@Test
	void statusMessagesAreSkippedAndCountedOnlyByTheWildcardRoute() throws ClassNotFoundException {
		application("StatusFilter").withBean(HomeRoute.class)
			.withBean(SimpleMeterRegistry.class)
			.withConfiguration(
					AutoConfigurations.of(MqttMetricsAutoConfiguration.class, MqttEndpointAutoConfiguration.class))
			.withPropertyValues("management.endpoints.web.exposure.include=mqtt")
			.run((context) -> {
				SimpleMeterRegistry meters = context.getBean(SimpleMeterRegistry.class);
				context.getBean(MqttMeters.class).bindTo(meters);
				awaitActive(context);
				List<String> statuses = new CopyOnWriteArrayList<>();
				context.getBean(DefaultMqttRouteRegistry.class)
					.register(MqttRouteDefinition.builder("status")
						.topic("home/#")
						.handler((delivery) -> statuses.add(delivery.topic()))
						.build())
					.join();
				this.peer.publish("home/x/status", 1, "online");
				this.peer.publish("home/x/reading", 1, "{\"number\":1}");
				await().until(() -> route(context, "home").snapshot().handled() == 1 && statuses.size() == 2);
				assertThat(context.getBean(MqttDeadLetters.class).count()).isZero();
				assertThat(meters.get("gobridge.mqtt.route.skipped").tag("route", "home").functionCounter().count())
					.isOne();
				assertThat(JsonMapper.shared().writeValueAsString(context.getBean(MqttEndpoint.class).sessions()))
					.containsOnlyOnce("\"skipped\":1");
			});
	}

	@Test
	void aRedriveDeletesTheDeadLettersOfTopicsThatAreNowExcluded() throws ClassNotFoundException {
		application().withBean(HomeRoute.class).run((context) -> {
			awaitActive(context);
			this.peer.publish("home/x/status", 1, "online");
			await().until(() -> route(context, "home").snapshot().deadLettered() == 1);
		});
		application("StatusFilter").withBean(HomeRoute.class).run((context) -> {
			awaitActive(context);
			MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
			letters.redrive(letters.list(DeadLetterFilter.ALL, null, 1).get(0).id()).join();
			assertThat(letters.count()).isZero();
			assertThat(route(context, "home").skipped()).isPositive();
		});
	}

	@Test
	void anInboundAdapterIsInterceptedLikeAnyRoute() throws ClassNotFoundException {
		QueueChannel channel = new QueueChannel();
		application("StatusFilter").withBean("home", MqttRouteMessageProducer.class, () -> {
			MqttRouteMessageProducer adapter = new MqttRouteMessageProducer("home/#");
			adapter.setOutputChannel(channel);
			return adapter;
		}).run((context) -> {
			awaitActive(context);
			this.peer.publish("home/x/status", 1, "online");
			this.peer.publish("home/x/reading", 1, "1");
			await().until(() -> route(context, "home").snapshot().handled() == 1);
			assertThat(channel.getQueueSize()).isOne();
			assertThat(route(context, "home").skipped()).isOne();
		});
	}

	private AbstractRoutingDataSource routingDataSource() throws ClassNotFoundException {
		for (String name : List.of("default", "north", "south")) {
			DataSource database = DatabaseKind.H2.createEmpty();
			new JdbcTemplate(database).execute("create table reading (number int)");
			this.databases.put(name, database);
		}
		AbstractRoutingDataSource routing = (AbstractRoutingDataSource) BeanUtils
			.instantiateClass(recipes.loadClass(Recipe.PACKAGE + ".TenantDataSource"));
		routing
			.setTargetDataSources(Map.of("north", this.databases.get("north"), "south", this.databases.get("south")));
		routing.setDefaultTargetDataSource(this.databases.get("default"));
		routing.initialize();
		return routing;
	}

	private void assertStored(String tenant, Integer... numbers) {
		JdbcTemplate jdbc = new JdbcTemplate(this.databases.get(tenant));
		assertThat(jdbc.queryForList("select number from reading", Integer.class)).containsExactly(numbers);
		assertThat(jdbc.queryForObject("select count(*) from GOBRIDGE_MESSAGE_KEY", Integer.class))
			.isEqualTo(numbers.length);
	}

	private ApplicationContextRunner application(String recipe) throws ClassNotFoundException {
		return application().withClassLoader(recipes).withBean(recipes.loadClass(Recipe.PACKAGE + "." + recipe));
	}

	private ApplicationContextRunner application() {
		return runner()
			.withConfiguration(
					AutoConfigurations.of(JacksonAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class))
			.withPropertyValues("spring.application.name=recipe", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.store.path=" + this.folder, "gobridge.mqtt.route.retry.initial-interval=1ms");
	}

	private static RouteRegistration route(ApplicationContext context, String id) {
		return context.getBean(DefaultMqttRouteRegistry.class).find(id);
	}

	record Reading(int number) {
	}

	record TenantRoutes(JdbcTemplate jdbc) {

		@MqttRoute(id = "single", topic = "tenants/+/single", deduplicateBy = "payload.number")
		void store(Reading reading) {
			this.jdbc.update("insert into reading values (?)", reading.number());
		}

		@MqttRoute(id = "batch", topic = "tenants/+/batch", deduplicateBy = "payload.number", batchTimeout = "200ms")
		void storeAll(List<Reading> readings) {
			readings.forEach(this::store);
		}

	}

	static class HomeRoute {

		@MqttRoute(id = "home", topic = "home/#")
		void read(Reading reading) {
		}

	}

}
