package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a service with JPA, Flyway, Spring Security, inbox and de-duplication, whose
 * code, SQL and properties are copied from the manual.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(300)
@Tag("slow")
class ServiceRecipeTests extends PresetFixture {

	private static final Duration PATIENCE = Duration.ofMinutes(2);

	private static final String APPLICATION = """
			@org.springframework.boot.autoconfigure.SpringBootApplication
			class Application {
			}
			""";

	/**
	 * The source of two handlers that each write a row and then throw a checked
	 * exception.
	 */
	private static final String FAILING_HANDLERS = """
			@Component
			class Failing {
				@Autowired
				EntityManager entities;

				@MqttRoute(id = "rolls-back", topic = "failing")
				@Transactional(rollbackFor = Exception.class)
				void rollsBack(String text) throws Exception {
					fail("rolls-back");
				}

				@MqttRoute(id = "commits", topic = "failing")
				@Transactional
				void commits(String text) throws Exception {
					fail("commits");
				}

				private void fail(String route) throws Exception {
					Measurement row = new Measurement();
					row.meter = route;
					this.entities.persist(row);
					throw new Exception("after the insert");
				}
			}
			""";

	private static Path classes;

	@AutoClose
	private static URLClassLoader service;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient meter = TestClient.connect(this.broker.port());

	private final PostgreSql database = PostgreSql.start();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database.dataSource());

	private final Actuator operator = new Actuator(Ports.free(), "operator:secret");

	private List<String> secondDatabase = List.of();

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	@BeforeAll
	static void write(@TempDir Path directory) throws IOException {
		classes = directory;
		Files.writeString(Files.createDirectories(classes.resolve("db/migration")).resolve("V1__measurement.sql"),
				Recipe.block("databases.md", "sql", "create table measurement"));
		service = Recipe.compile(classes, APPLICATION, FAILING_HANDLERS,
				Recipe.block("databases.md", "java", "@Entity"),
				Recipe.block("security.md", "java", "SecurityFilterChain"));
	}

	@AfterEach
	void stopServers() {
		this.meter.close();
		this.broker.close();
		this.database.close();
	}

	@Test
	void survivesADatabaseCrashAndRollsBackOnlyWithRollbackFor() throws ClassNotFoundException {
		// Shortens the default waits: 30 s for a database connection, and 3.5 s of
		// retries.
		application()
			.withPropertyValues("spring.datasource.hikari.connection-timeout=250",
					"gobridge.mqtt.route.retry.initial-interval=1ms")
			.run((context) -> {
				assertThat(context).hasNotFailed();
				awaitState("ACTIVE");
				publish(0, 10);
				awaitRows(10);
				this.database.stop();
				// The first ten readings are duplicates of stored ones.
				publish(0, 30);
				awaitState("DEGRADED");
				this.database.startAgain();
				assertOneRowEach(30);

				this.meter.publish("failing", 1, "x");
				await().pollInterval(Duration.ofMillis(200)).until(() -> deadLetters() == 2);
				assertThat(rows("rolls-back")).isZero();
				assertThat(rows("commits")).as("one for each attempt").isEqualTo(4);
			});
	}

	@Test
	void survivesAKillWhileItCatchesUpAfterAnOutage() throws Exception {
		// More messages than the broker's default queue of 1,000 holds.
		int readings = 1500;
		// The inbox of replicas fills in an outage only if it has a second database.
		this.secondDatabase = List.of(jdbcUrlKeys());
		try (ChildProcess process = start()) {
			process.ask("started");
			awaitState("ACTIVE");
			publish(0, 10);
			awaitRows(10);
			this.database.stop();
			publish(10, readings);
			await().pollInterval(Duration.ofMillis(200))
				.until(() -> this.operator.get("mqtt/default")
					.at("/inbox/routes")
					.valueStream()
					.anyMatch((route) -> route.path("backlog").asInt() >= readings - 10));
			this.database.startAgain();
			awaitRows(50);
			process.kill();
		}
		application().run((context) -> {
			awaitState("ACTIVE");
			assertOneRowEach(readings);
			assertThat(this.operator.status("POST", "mqtt/default/routes/readings/pause")).isEqualTo(200);
		});
	}

	@Test
	void theEntityIsInsertedInBatches() throws ClassNotFoundException {
		Class<?> entity = service.loadClass(Recipe.PACKAGE + ".Measurement");
		application().withPropertyValues(Recipe.properties("scaling.md", "batch_size")).run((context) -> {
			SessionFactory factory = context.getBean(EntityManagerFactory.class).unwrap(SessionFactory.class);
			factory.getStatistics().setStatisticsEnabled(true);
			factory.inTransaction((session) -> IntStream.range(0, 500)
				.forEach((row) -> session.persist(BeanUtils.instantiateClass(entity))));
			assertThat(this.jdbc.queryForObject("select count(*) from measurement", Integer.class)).isEqualTo(500);
			assertThat(factory.getStatistics().getPrepareStatementCount()).as("the sequence's, and one insert")
				.isLessThanOrEqualTo(3);
		});
	}

	private WebApplicationContextRunner application() throws ClassNotFoundException {
		return new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
			.withClassLoader(service)
			.withUserConfiguration(service.loadClass(Recipe.PACKAGE + ".Application"))
			.withPropertyValues(properties().toArray(String[]::new));
	}

	/**
	 * Returns the manual's properties, followed by this test's addresses and credentials.
	 */
	private List<String> properties() {
		List<String> properties = new ArrayList<>(List.of(Recipe.properties("getting-started.md", "broker-type")));
		properties.addAll(List.of(Recipe.properties("databases.md", "spring.flyway.locations")));
		properties.addAll(List.of(Recipe.properties("security.md", "spring.security.user")));
		properties.addAll(List.of("recipe.modules=flyway,hibernate,security", "DATABASE_PASSWORD=secret",
				"OPERATOR_PASSWORD=secret", "spring.datasource.username=app",
				"spring.datasource.url=" + ((PGSimpleDataSource) this.database.dataSource()).getUrl(),
				"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.store.path=" + this.folder.resolve("store"),
				"server.address=127.0.0.1", "server.port=" + this.operator.port()));
		properties.add("gobridge.mqtt.preset=" + this.preset);
		properties.addAll(this.secondDatabase);
		return properties;
	}

	private ChildProcess start() throws ClassNotFoundException {
		return TestApplication.of(service.loadClass(Recipe.PACKAGE + ".Application"))
			.web(WebApplicationType.SERVLET)
			.properties(properties())
			.fork(new ChildJvm().addClasses(classes).log(this.folder.resolve("service.log")));
	}

	private void publish(int from, int to) {
		for (int number = from; number < to; number++) {
			this.meter.publish("meters/7/reading", 1, "{\"number\": %d, \"kwh\": %d}".formatted(number, number));
		}
	}

	/**
	 * Checks that each reading has exactly one row. A further reading is sent and awaited
	 * first, so that any duplicates have been handled.
	 */
	private void assertOneRowEach(int readings) throws IOException, InterruptedException {
		awaitRows(readings);
		publish(readings, readings + 1);
		awaitRows(readings + 1);
		assertThat(this.jdbc.queryForList("select kwh from measurement order by id", Integer.class))
			.containsExactlyElementsOf(IntStream.rangeClosed(0, readings).boxed().toList());
		assertThat(deadLetters()).isZero();
	}

	private void awaitState(String state) {
		await().atMost(PATIENCE)
			.pollInterval(Duration.ofMillis(500))
			.ignoreExceptionsInstanceOf(IOException.class)
			.until(() -> this.operator.get("mqtt/default").path("state").asString(""), state::equals);
	}

	private void awaitRows(int rows) {
		// Each poll opens a connection, but the kill must follow soon after row 50.
		await().atMost(PATIENCE)
			.pollInterval(Duration.ofMillis((rows > 50) ? 500 : 50))
			.until(() -> rows("7"), (found) -> found >= rows);
	}

	private int rows(String meter) {
		return this.jdbc.queryForObject("select count(*) from measurement where meter = ?", Integer.class, meter);
	}

	private int deadLetters() throws IOException, InterruptedException {
		return this.operator.get("mqttdeadletters").required("stored").asInt();
	}

}
