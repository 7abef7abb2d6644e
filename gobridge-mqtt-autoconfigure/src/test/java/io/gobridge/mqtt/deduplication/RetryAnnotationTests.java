package io.gobridge.mqtt.deduplication;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import javax.sql.DataSource;

import io.github.resilience4j.retry.annotation.Retry;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.retry.annotation.CircuitBreaker;
import org.springframework.transaction.annotation.Transactional;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests handlers with a retry annotation such as {@code @Retryable}. Their retries run
 * inside the route's transaction, so the rows of a failed attempt may commit too.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RetryAnnotationTests {

	private static final String WARNING = "the rows of a failed attempt commit too";

	@Test
	void theStartWarnsOnceOfEachHandlerWhoseFailedAttemptWouldCommit(CapturedOutput output) {
		DataSource database = DatabaseKind.H2.createEmpty();
		TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(),
					"gobridge.mqtt.auto-startup=false", "spring.application.name=meters")
			.withBean(DataSource.class, () -> database)
			.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
			.withUserConfiguration(SharingApplication.Transactions.class, Methods.class, OnClass.class,
					Implementation.class)
			.run((context) -> assertThat(context).hasNotFailed());

		List<String> warnings = output.getAll().lines().filter((line) -> line.contains(WARNING)).toList();
		assertThat(warnings).map((line) -> line.replaceAll(".*\\.(\\w+)\\(String\\).* has (@\\w+),.*", "$1 $2"))
			.containsExactlyInAnyOrder("framework @Retryable", "springRetry @Retryable", "resilience4j @Retry",
					"composed @Patient", "checked @Retryable", "onClass @Retry", "onInterface @Retryable");
		assertThat(warnings).allSatisfy((line) -> assertThat(line).contains("@Transactional", "route.retry."));
	}

	@ParameterizedTest
	@EnabledIfMosquitto
	@EnabledIfPostgreSql
	@CsvSource({ "retried, keys, 220", "retried, size, 220", "transactional, keys, 200", "transactional, size, 200",
			"transactional, both, 200", "plain, keys, 200", "plain, size, 200" })
	void rowsAreDoubledUnlessOneOfTheRemediesIsApplied(String method, String setting, int rows, @TempDir Path folder,
			CapturedOutput output) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				SharingApplication application = new SharingApplication(broker, DatabaseKind.POSTGRESQL.createEmpty(),
						false, (context) -> List.of(Retries.class, Flaky.class).forEach(context::registerBean),
						"preset=resilient", "store.path=" + folder)) {
			MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("devices")
				.topic("devices/+")
				.handler(application.context.getBean(Flaky.class), method);
			route = setting.equals("size") ? route : route.deduplicateBy("payload");
			route = setting.equals("keys") ? route : route.transactionSize(10);
			application.registry().register(route.build()).join();
			application.registry().pause("devices").join();
			range(1, 200).forEach((id) -> application.peer.publish("devices/" + id % 7, 1, id.toString()));
			application.registry().resume("devices").join();

			await().until(() -> application.registry().find("devices").snapshot().handled() == 200);
			assertThat(application.rows()).containsAll(range(1, 200)).hasSize(rows);
			assertThat(output.getAll().contains(WARNING)).isEqualTo(rows > 200);
		}
	}

	@EnableResilientMethods
	static class Retries {

	}

	/** Handlers that insert a row, and then fail once for every tenth message. */
	static class Flaky {

		private final Set<Integer> failed = ConcurrentHashMap.newKeySet();

		private final JdbcTemplate jdbc;

		Flaky(DataSource database) {
			this.jdbc = new JdbcTemplate(database);
		}

		@Retryable(delay = 1)
		public void retried(int id) throws IOException {
			plain(id);
		}

		@Retryable(delay = 1)
		@Transactional(rollbackFor = Exception.class)
		public void transactional(int id) throws IOException {
			plain(id);
		}

		public void plain(int id) throws IOException {
			this.jdbc.update("insert into handled values (?, 0)", id);
			if (id % 10 == 0 && this.failed.add(id)) {
				throw new IOException("busy");
			}
		}

	}

	@Retention(RetentionPolicy.RUNTIME)
	@Retryable
	@interface Patient {

	}

	static class Methods {

		@MqttRoute(id = "both", topic = "a", transactionSize = "10", deduplicateBy = "payload")
		@Retryable
		void framework(String payload) {
		}

		@MqttRoute(id = "keys", topic = "a", deduplicateBy = "payload")
		@org.springframework.retry.annotation.Retryable
		void springRetry(String payload) {
		}

		@MqttRoute(topic = "a", transactionSize = "10")
		@Retry(name = "service")
		void resilience4j(String payload) {
		}

		@MqttRoute(topic = "a", transactionSize = "10")
		@Patient
		void composed(String payload) {
		}

		@MqttRoute(topic = "a", transactionSize = "10")
		@Retryable
		@Transactional
		void checked(String payload) throws IOException {
		}

		@MqttRoute(topic = "a", transactionSize = "10")
		@Retryable
		@Transactional
		void rollsBack(String payload) {
		}

		@MqttRoute(topic = "a", transactionSize = "10")
		@CircuitBreaker
		void stateful(String payload) {
		}

		@MqttRoute(topic = "a")
		@Retryable
		void withoutTransaction(String payload) {
		}

	}

	@Retry(name = "service")
	static class OnClass {

		@MqttRoute(topic = "a", transactionSize = "10")
		void onClass(String payload) {
		}

	}

	interface Contract {

		@Retryable
		void onInterface(String payload);

	}

	static class Implementation implements Contract {

		@Override
		@MqttRoute(topic = "a", transactionSize = "10")
		public void onInterface(String payload) {
		}

	}

}
