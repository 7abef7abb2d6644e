package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An operator skips messages of an application with a broker and a database. */
@EnabledIfMosquitto
@Timeout(120)
@Tag("slow")
@Tag("promise")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SkipOverHttpTests {

	private MosquittoBroker broker;

	private TestClient device;

	private RunningApplication running;

	private Application application;

	@BeforeAll
	void start(@TempDir Path store) {
		this.broker = MosquittoBroker.run();
		this.device = TestClient.connect(this.broker.port());
		this.running = TestApplication.of(Application.class)
			.web(WebApplicationType.SERVLET)
			.properties("spring.application.name=skipping", "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID(),
					"gobridge.mqtt.client-id=skipping", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.store.path=" + store,
					"management.endpoints.web.exposure.include=mqtt,mqttdeadletters")
			.start();
		this.application = this.running.bean(Application.class);
		this.application.jdbc.execute("CREATE TABLE bookings (payload VARCHAR(20))");
		awaitState(SessionState.ACTIVE);
	}

	@AfterAll
	void stop() {
		this.running.close();
		this.device.close();
		this.broker.close();
	}

	@Test
	void aHangingTransactionNeverCommitsAndItsMessageIsRedrivenAfterwards() {
		this.device.publish("bookings", 1, "bad");
		this.device.publish("bookings", 1, "next");
		String id = awaitRunning("bookings");

		HttpAnswer skipped = skip("bookings", "{\"message\": \"" + id + "\"}");

		assertThat(skipped.status()).isEqualTo(200);
		String letter = "mqttdeadletters/" + skipped.json().path("deadLetter").asString();
		assertThat(get(letter).path("code").asString()).isEqualTo("SKIPPED");
		assertThat(skip("bookings", "{\"message\": " + id + "}").status()).isEqualTo(409);
		assertThat(this.running.bean(MqttSession.class).state()).isEqualTo(SessionState.DEGRADED);
		assertThat(get("mqtt/default").path("degraded").toString()).contains("ABANDONED_CALL", "#stuck-handler");
		HttpAnswer refused = post(letter + "/redrive", "{}");
		assertThat(refused.status()).isEqualTo(409);
		assertThat(refused.body()).contains("still running");
		assertThat(post("mqttdeadletters", "{\"action\": \"redrive\", \"route\": \"bookings\"}").status())
			.isEqualTo(202);
		JsonNode run = await().until(() -> get("mqttdeadletters").path("run"),
				(state) -> !state.path("state").asString().equals("RUNNING"));
		assertThat(run.path("succeeded").asInt()).isZero();
		assertThat(run.path("failed").asInt()).isOne();
		await().until(() -> bookings().contains("next"));

		this.application.bookingsEnd.release(2);

		awaitState(SessionState.ACTIVE);
		assertThat(bookings()).containsExactly("next");
		assertThat(post(letter + "/redrive", "{}").status()).isEqualTo(200);
		assertThat(bookings()).containsExactlyInAnyOrder("next", "bad");
	}

	@Test
	void aLateReplyIsNotSent() {
		this.device.publish("questions", 1, "bad");
		assertThat(skip("questions", "{\"message\": " + awaitRunning("questions") + "}").status()).isEqualTo(200);

		this.application.questionsEnd.release();
		awaitState(SessionState.ACTIVE);
		this.device.publish("questions", 1, "next");

		await().until(() -> this.application.answers.contains("next"));
		assertThat(this.application.answers).containsExactly("next");
	}

	@Test
	void aMonoThatNeverCompletesIsCancelled() {
		this.device.publish("streams", 1, "bad");

		assertThat(skip("streams", "{\"message\": " + awaitRunning("streams") + "}").status()).isEqualTo(200);

		await().until(() -> this.application.cancelled);
		awaitState(SessionState.ACTIVE);
		assertThat(get("mqtt/default/routes/streams/backlog").path("messages")).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "{}", "{\"message\": null}", "{\"message\": \"\"}", "{\"message\": \"x\"}",
			"{\"message\": -1}", "{\"message\": 1.5}", "{\"message\": 0}", "{\"message\": \"999999\"}",
			"{\"message\": 99999999999999999999}" })
	void aBadIdIsNamed(String body) {
		HttpAnswer answer = skip("streams", body);

		assertThat(answer.status()).isEqualTo(400);
		assertThat(answer.json().path("message").asString()).contains("'message'");
	}

	@Test
	void anUnknownRouteIsNotFound() {
		assertThat(skip("unknown", "{\"message\": 1}").status()).isEqualTo(404);
	}

	private String awaitRunning(String route) {
		return await()
			.until(() -> get("mqtt/default/routes/" + route + "/backlog").at("/messages/0"),
					(message) -> message.path("runningSince").isString() && this.application.hanging.contains(route))
			.path("id")
			.asString();
	}

	private void awaitState(SessionState state) {
		await().until(() -> this.running.bean(MqttSession.class).state() == state);
	}

	private List<String> bookings() {
		return this.application.jdbc.queryForList("SELECT payload FROM bookings", String.class);
	}

	private HttpAnswer skip(String route, String body) {
		return post("mqtt/default/routes/" + route + "/skip", body);
	}

	private HttpAnswer post(String path, String body) {
		return HttpAnswer.to(this.running.port(), "POST", path, "application/json", body);
	}

	private JsonNode get(String path) {
		return HttpAnswer.to(this.running.port(), "GET", path, null, null).json();
	}

	@EnableAutoConfiguration(exclude = TomcatReactiveWebServerAutoConfiguration.class)
	static class Application {

		final Semaphore bookingsEnd = new Semaphore(0);

		final Semaphore questionsEnd = new Semaphore(0);

		final List<String> answers = new CopyOnWriteArrayList<>();

		/** The routes whose handlers have reached the point at which they hang. */
		final List<String> hanging = new CopyOnWriteArrayList<>();

		final JdbcTemplate jdbc;

		volatile boolean cancelled;

		Application(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
		}

		@MqttRoute(id = "bookings", topic = "bookings", deduplicateBy = "payload")
		void book(String payload) {
			this.jdbc.update("INSERT INTO bookings VALUES (?)", payload);
			hangOnBad("bookings", payload, this.bookingsEnd);
		}

		@MqttRoute(id = "questions", topic = "questions")
		@SendTo("answers")
		String answer(String payload) {
			hangOnBad("questions", payload, this.questionsEnd);
			return payload;
		}

		@MqttRoute(id = "answers", topic = "answers")
		void answered(String payload) {
			this.answers.add(payload);
		}

		@MqttRoute(id = "streams", topic = "streams")
		Mono<Void> stream(String payload) {
			this.hanging.add("streams");
			return Mono.<Void>never().doOnCancel(() -> this.cancelled = true);
		}

		private void hangOnBad(String route, String payload, Semaphore end) {
			if (payload.equals("bad")) {
				this.hanging.add(route);
				end.acquireUninterruptibly();
				Thread.interrupted();
			}
		}

	}

}
