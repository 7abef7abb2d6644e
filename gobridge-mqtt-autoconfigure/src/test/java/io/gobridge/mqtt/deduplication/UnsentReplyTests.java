package io.gobridge.mqtt.deduplication;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a stop keeps the unsent reply of a de-duplicating route as a dead letter.
 * The reply would otherwise be lost, because after a restart the request is a duplicate
 * and reaches no handler.
 */
@EnabledIfMosquitto
class UnsentReplyTests {

	@TempDir
	Path store;

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aStopKeepsTheReplyAsADeadLetter(boolean timedOut) {
		DataSource database = DatabaseKind.H2.createEmpty();
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient peer = TestClient.connect(broker.port());
				TcpTap tap = TcpTap.to(broker.port())) {
			// Shorten the timeout that this variant of the test has to wait for.
			ApplicationContextRunner application = TestApplication.runner()
				.withPropertyValues("spring.application.name=responder", "gobridge.mqtt.url=" + tap.url(),
						"gobridge.mqtt.client-id=responder", "gobridge.mqtt.store.path=" + this.store,
						"gobridge.mqtt.inbox.enabled=true",
						timedOut ? "gobridge.mqtt.publish.timeout=300ms" : "gobridge.mqtt.shutdown.drain-timeout=300ms")
				.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
				.withBean(Responder.class);
			application.run((context) -> {
				MqttSession session = context.getBean(MqttSession.class);
				Responder responder = context.getBean(Responder.class);
				awaitActive(session);
				peer.publish("in", 1, "request");
				await().until(responder.called::isDone);
				tap.refuse();
				tap.cutAll();
				await().until(() -> session.state() == SessionState.RECONNECTING);
				responder.offline.complete(null);
				await().until(() -> !timedOut || session.snapshot()
					.degradations()
					.stream()
					.anyMatch((problem) -> problem.reason() == Degradation.Reason.OUTAGE));
			});
			tap.welcome();
			// Start again, because the stop may have left the reply in the inbox, from
			// where it becomes a dead letter.
			application.run((context) -> await().untilAsserted(
					() -> assertThat(context.getBean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 9))
						.extracting(DeadLetterMetadata::topic)
						.containsExactly("out")));
		}
	}

	static class Responder {

		final CompletableFuture<Void> called = new CompletableFuture<>();

		final CompletableFuture<Void> offline = new CompletableFuture<>();

		@MqttRoute(id = "replies", topic = "in", deduplicateBy = "payload")
		@SendTo("out")
		String reply(String request) {
			this.called.complete(null);
			this.offline.join();
			return request;
		}

	}

}
