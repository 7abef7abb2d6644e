package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that an operator can free a route whose handler hangs on a redriven dead letter,
 * or on a message that is retried from the store.
 */
@EnabledIfMosquitto
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class HangingRedriveTests {

	private static final String MAY_REPEAT = "a redrive may repeat its effects";

	private MosquittoBroker broker;

	private TestClient device;

	private RunningApplication running;

	@TempDir
	private Path store;

	private Application application;

	private MqttDeadLetters letters;

	@AfterEach
	void stop() {
		this.application.end.release(100);
		this.running.close();
		this.device.close();
		this.broker.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aRedriveIsReportedAndSkippedAndItsLateEndIsKept(boolean inbox, CapturedOutput output) {
		start(inbox);
		String id = deadLetter("plain", "bad");
		CompletableFuture<RedriveResult> redrive = this.letters.redrive(id);
		awaitHangs(1);
		this.device.publish("plain", 1, "good");

		JsonNode stuck = awaitStuck(id);
		assertThat(stuck.at("/skip/route").asString()).isEqualTo("plain");
		assertThat(stuck.path("problem").asString()).contains(id);
		assertThat(stuck.path("remedy").asString()).contains("console", id).doesNotContain("/actuator");
		assertThat(skip("booked", id).status()).isEqualTo(409);
		assertThat(skip("plain", id).json().path("deadLetter").asString()).isEqualTo(id);

		assertThat(redrive.join().outcome()).isEqualTo(RedriveResult.Outcome.FAILED);
		assertThat(lastRedrive(id)).contains("abandoned");
		assertThat(skip("plain", id).status()).isEqualTo(409);
		await().until(() -> this.application.handled.contains("good"));
		JsonNode abandoned = await()
			.until(this::degraded,
					(all) -> all.toString().contains("ABANDONED_CALL") && !all.toString().contains("STUCK_HANDLER")
							&& all.size() == 1)
			.get(0);
		assertThat(abandoned.path("skip").isNull()).isTrue();
		assertThat(abandoned.path("remedy").asString()).contains("before you redrive");
		assertThat(this.letters.redrive(id).join().message()).contains("still running");

		this.application.end.release();

		await().until(() -> lastRedrive(id).contains(MAY_REPEAT));
		assertThat(output).containsPattern(id + ".*" + MAY_REPEAT);
		awaitActive();
		assertThat(this.application.handled).containsExactly("good", "bad");
		assertThat(this.letters.count()).isOne();
		assertThat(get("mqttdeadletters/" + id).at("/causes/0/frames/0").asString()).contains(".misbehave(");
		assertThat(get("mqttdeadletters/topics?route=plain&limit=5").at("/topics/0/topic").asString())
			.isEqualTo("plain");
		assertThat(HttpAnswer.to(this.running.port(), "GET", "mqttdeadletters/topics?rout=plain", null, null).status())
			.isEqualTo(400);

		checkTransactionOfRedrive();
		checkStoredRetry();
	}

	private void checkTransactionOfRedrive() {
		String id = deadLetter("booked", "bad");
		this.letters.redrive(id);
		awaitHangs(2);
		assertThat(skip("booked", id).status()).isEqualTo(200);

		this.application.end.release();

		await().until(() -> lastRedrive(id).contains("rolled back"));
		assertThat(lastRedrive(id)).doesNotContain(MAY_REPEAT);
		assertThat(this.application.jdbc.queryForList("SELECT payload FROM bookings")).isEmpty();
		awaitActive();
	}

	private void checkStoredRetry() {
		this.application.failures.set(1);
		this.device.publish("later", 1, "bad");
		awaitHangs(3);
		String id = awaitStuck("").at("/skip/message").asString();

		assertThat(skip("later", id).status()).isEqualTo(200);

		await().until(() -> get("mqttdeadletters/" + id).path("code").asString().equals("SKIPPED"));
		assertThat(get("mqttdeadletters/" + id).at("/causes/0/frames").toString()).contains("Semaphore", ".misbehave(");
		await().until(() -> get("mqtt/default").at("/router/retryLater").asInt() == 0);
		this.device.publish("later", 1, "next");
		await().until(() -> this.application.handled.contains("next"));
		this.application.end.release();
		await().until(() -> lastRedrive(id).contains(MAY_REPEAT));
	}

	@Test
	void theLateEndOfASkippedMessageIsKeptAndAStoppedRunFreesItsRoute() {
		start(true);
		this.device.publish("plain", 1, "bad");
		awaitHangs(1);
		String first = skip("plain", awaitStuck("1").at("/skip/message").asString()).json()
			.path("deadLetter")
			.asString();
		await().until(() -> this.letters.count() == 1);
		assertThat(post("mqttdeadletters/" + first + "/redrive", "{}").status()).isEqualTo(409);
		this.application.end.release();
		await().until(() -> lastRedrive(first).contains(MAY_REPEAT));
		awaitActive();
		deadLetter("plain", "bad too");

		assertThat(post("mqttdeadletters", "{\"action\": \"redrive\"}").status()).isEqualTo(202);
		awaitStuck(first);
		assertThat(post("mqttdeadletters", "{\"action\": \"stop\"}").status()).isEqualTo(202);

		await().atMost(Duration.ofMinutes(1))
			.until(() -> get("mqttdeadletters").at("/run/state").asString().equals("STOPPED"));
		this.device.publish("plain", 1, "good");
		await().until(() -> this.application.handled.contains("good"));
		assertThat(this.application.hangs).as("the second one has not begun").hasValue(2);
		await().until(() -> lastRedrive(first).contains("abandoned the call"));
		assertThat(this.letters.count()).isEqualTo(2);
	}

	/**
	 * Starts the broker and the application. The short intervals and the disabled retries
	 * only save time.
	 */
	private void start(boolean inbox) {
		this.broker = MosquittoBroker.run();
		this.device = TestClient.connect(this.broker.port());
		this.running = TestApplication.of(Application.class)
			.web(WebApplicationType.SERVLET)
			.properties("spring.application.name=redriving", "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID(),
					"gobridge.mqtt.client-id=redriving", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.inbox.enabled=" + inbox, "gobridge.mqtt.route.stuck-after=1s",
					"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.route.retry-later.initial-interval=100ms",
					"management.endpoints.web.exposure.include=mqtt,mqttdeadletters")
			.mqtt("store.path=" + this.store)
			.start();
		this.application = this.running.bean(Application.class);
		this.letters = this.running.bean(MqttDeadLetters.class);
		this.application.jdbc.execute("CREATE TABLE bookings (payload VARCHAR(20))");
		awaitActive();
	}

	private String deadLetter(String topic, String payload) {
		long before = this.letters.count();
		this.application.failures.set(1);
		this.device.publish(topic, 1, payload);
		List<DeadLetterMetadata> all = await().until(() -> this.letters.list(DeadLetterFilter.ALL, null, 10),
				(listed) -> listed.size() > before);
		return all.get(all.size() - 1).id();
	}

	private void awaitHangs(int count) {
		await().until(() -> this.application.hangs.get() == count);
	}

	/**
	 * Waits until the call for this message id is reported as stuck, ignoring other calls
	 * that were merely slow. An empty id stands for any stored retry.
	 */
	private JsonNode awaitStuck(String id) {
		return await()
			.until(() -> degraded().valueStream()
				.filter((entry) -> entry.path("reason").asString().equals("STUCK_HANDLER"))
				.filter((entry) -> id.isEmpty() ? entry.path("problem").asString().contains("stored retry")
						: entry.at("/skip/message").asString("").equals(id))
				.findFirst(), Optional::isPresent)
			.orElseThrow();
	}

	private void awaitActive() {
		await().until(() -> this.running.bean(MqttSession.class).state() == SessionState.ACTIVE);
	}

	private JsonNode degraded() {
		return get("mqtt/default").path("degraded");
	}

	private String lastRedrive(String id) {
		return get("mqttdeadletters/" + id).at("/lastRedrive/message").asString("");
	}

	private HttpAnswer skip(String route, String id) {
		return post("mqtt/default/routes/" + route + "/skip", "{\"message\": \"" + id + "\"}");
	}

	private HttpAnswer post(String path, String body) {
		return HttpAnswer.to(this.running.port(), "POST", path, "application/json", body);
	}

	private JsonNode get(String path) {
		return HttpAnswer.to(this.running.port(), "GET", path, null, null).json();
	}

	@EnableAutoConfiguration(exclude = TomcatReactiveWebServerAutoConfiguration.class)
	static class Application {

		final Semaphore end = new Semaphore(0);

		/** Set to 1 to make the next call of a handler fail. */
		final AtomicInteger failures = new AtomicInteger();

		final AtomicInteger hangs = new AtomicInteger();

		final List<String> handled = new CopyOnWriteArrayList<>();

		final JdbcTemplate jdbc;

		Application(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
		}

		@MqttRoute(id = "plain", topic = "plain")
		void plain(String payload) {
			misbehave(payload);
			this.handled.add(payload);
		}

		@MqttRoute(id = "later", topic = "later", onFailure = OnFailure.RETRY_LATER)
		void later(String payload) {
			plain(payload);
		}

		@MqttRoute(id = "booked", topic = "booked", deduplicateBy = "payload")
		void book(String payload) {
			this.jdbc.update("INSERT INTO bookings VALUES (?)", payload);
			misbehave(payload);
		}

		private void misbehave(String payload) {
			if (this.failures.getAndSet(0) > 0) {
				throw new IllegalStateException("Not yet");
			}
			if (payload.startsWith("bad")) {
				this.hangs.incrementAndGet();
				this.end.acquireUninterruptibly();
				Thread.interrupted();
			}
		}

	}

}
