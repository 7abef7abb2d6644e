package io.gobridge.mqtt.deduplication;

import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxDecorator;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The embedded outbox is outside the handler's transaction. If a de-duplication key
 * committed before its durable publish was stored, the retry would be skipped and the
 * publish lost.
 */
@EnabledIfMosquitto
class EmbeddedOutboxTests {

	@TempDir
	Path store;

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theKeyDoesNotCommitUntilADurablePublishIsStored(boolean inCallback) {
		forward((publish) -> {
			if (!inCallback) {
				publish.run();
				return;
			}
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void beforeCommit(boolean readOnly) {
					publish.run();
				}
			});
		}, 0, "one", "two");
	}

	@Test
	void aPublishThatFailsAfterTheCommitIsADeadLetterAndNoOutage() {
		forward((publish) -> TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void afterCommit() {
					publish.run();
				}
			}), 1, "two");
	}

	/**
	 * Forwards three messages, of which two are equal. The outbox's first write fails.
	 */
	private void forward(Consumer<Runnable> handler, int deadLetters, String... expected) {
		DataSource database = DatabaseKind.H2.createEmpty();
		AtomicBoolean full = new AtomicBoolean(true);
		OutboxDecorator failingOnce = (session,
				outbox) -> (Outbox) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Outbox.class },
						(proxy, method, arguments) -> (method.getName().equals("store") && full.getAndSet(false))
								? CompletableFuture.runAsync(() -> {
									throw new UncheckedIOException(new ConnectException());
								}) : ReflectionUtils.invokeMethod(method, outbox, arguments));
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient peer = TestClient.connect(broker.port())) {
			peer.subscribe("out", 1);
			TestApplication.runner()
				.withPropertyValues("spring.application.name=forwarder", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.route.on-outage=wait", "gobridge.mqtt.publish.outbox.store=embedded",
						"gobridge.mqtt.store.path=" + this.store)
				.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
				.withBean(OutboxDecorator.class, () -> failingOnce)
				.run((context) -> {
					MqttTemplate mqtt = context.getBean(MqttTemplate.class);
					context.getBean(MqttRouteRegistry.class)
						.register(MqttRouteDefinition.builder("forward")
							.topic("in")
							.deduplicateBy("payload")
							.handler(String.class,
									(text, message) -> handler.accept(() -> mqtt.publishDurably("out", text)))
							.build())
						.join();
					List.of("one", "one", "two").forEach((text) -> peer.publish("in", 1, text));
					await().untilAsserted(() -> assertThat(peer.messages()).extracting(TestClient.Received::payload)
						.containsExactly(expected));
					await().untilAsserted(
							() -> assertThat(context.getBean(MqttDeadLetters.class).count()).isEqualTo(deadLetters));
				});
		}
	}

}
