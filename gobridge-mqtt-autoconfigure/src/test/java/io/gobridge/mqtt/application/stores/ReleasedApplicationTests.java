package io.gobridge.mqtt.application.stores;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.ReleasedData;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an application continues with the data that an earlier release has stored.
 */
@Timeout(180)
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
class ReleasedApplicationTests {

	private static final Map<String, Long> DEAD_LETTERS = Map.of("f8974e9", 7L, "0fc4182", 13L, "21927824", 16L,
			"c798cb40", 21L, "c43941ba", 23L, "2658347e", 23L, "5448114b", 23L, "1113f8de", 23L, "36cca5e2", 23L,
			"cf3a79a6", 23L);

	@ParameterizedTest
	@CsvSource({ "f8974e9, , never", "f8974e9, POSTGRESQL, always", "0fc4182, , never", "0fc4182, POSTGRESQL, never",
			"0fc4182, MARIADB, never", "21927824, , never", "21927824, POSTGRESQL, never", "21927824, MARIADB, never",
			"c798cb40, , never", "c798cb40, POSTGRESQL, never", "c798cb40, MARIADB, never", "c43941ba, , never",
			"c43941ba, POSTGRESQL, never", "c43941ba, MARIADB, never", "2658347e, , never",
			"2658347e, POSTGRESQL, never", "2658347e, MARIADB, never", "5448114b, , never",
			"5448114b, POSTGRESQL, never", "5448114b, MARIADB, never", "1113f8de, , never",
			"1113f8de, POSTGRESQL, never", "1113f8de, MARIADB, never", "36cca5e2, , never",
			"36cca5e2, POSTGRESQL, never", "36cca5e2, MARIADB, never", "cf3a79a6, , never",
			"cf3a79a6, POSTGRESQL, never", "cf3a79a6, MARIADB, never" })
	void finishesStoredWorkAndStoresMore(String release, DatabaseKind kind, String initialize) throws IOException {
		String store = (kind != null) ? "jdbc" : "embedded";
		try (ReleasedData data = new ReleasedData(release, kind, false);
				MosquittoBroker broker = MosquittoBroker.run()) {
			DataSource database = (kind != null) ? data.database() : null;
			ApplicationContextRunner runner = TestApplication.runner(MqttJdbcAutoConfiguration.class)
				.withBean(Routes.class)
				.withPropertyValues("spring.application.name=billing", "gobridge.mqtt.client-id=billing",
						"gobridge.mqtt.url=mqtt://127.0.0.1:" + broker.port(), "gobridge.mqtt.preset=resilient",
						"gobridge.mqtt.ledger.store=" + store, "gobridge.mqtt.dead-letter.store=" + store,
						"gobridge.mqtt.publish.outbox.store=" + store, "gobridge.mqtt.route.retry.max-retries=0",
						"gobridge.mqtt.jdbc.initialize-schema=" + initialize);
			runner = (kind != null) ? runner.withBean(DataSource.class, () -> database)
					: runner.withPropertyValues("gobridge.mqtt.store.path=" + data.directory());
			runner.run((context) -> {
				Routes routes = context.getBean(Routes.class);
				if (!data.isFirstRelease()) {
					eventually(() -> assertThat(routes.handled).as("stored retries").hasValue(2));
					eventually(() -> assertThat(routes.published).as("the outbox").contains("out/ä/😀"));
				}
				MqttDeadLetters deadLetters = context.getBean(MqttDeadLetters.class);
				assertThat(deadLetters.count()).isEqualTo(DEAD_LETTERS.get(release));
				// The message is retained, so that it arrives even if the route has not
				// subscribed yet.
				context.getBean(MqttOperations.class)
					.publishDurably("failing", "x", PublishOptions.builder().retain(true).build());
				eventually(() -> assertThat(deadLetters.list(DeadLetterFilter.ALL, null, 100))
					.extracting(DeadLetterMetadata::topic)
					.contains("failing"));
				routes.handled.set(0);
				deadLetters.redrive("handlerfailed").join();
				assertThat(routes.handled).hasValue(1);
				assertThat(deadLetters.find("handlerfailed")).isEmpty();
			});
		}
	}

	private static void eventually(Runnable assertion) {
		Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion::run);
	}

	static class Routes {

		private final AtomicInteger handled = new AtomicInteger();

		private final List<String> published = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "plant", value = "plant/#", onFailure = OnFailure.RETRY_LATER)
		void plant(MqttDelivery delivery) {
			this.handled.incrementAndGet();
		}

		@MqttRoute("out/#")
		void out(MqttDelivery delivery) {
			this.published.add(delivery.topic());
		}

		@MqttRoute("failing")
		void failing(MqttDelivery delivery) {
			throw new IllegalStateException("Expected");
		}

	}

}
