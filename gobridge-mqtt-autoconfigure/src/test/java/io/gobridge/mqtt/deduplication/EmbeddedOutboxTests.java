package io.gobridge.mqtt.deduplication;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.ReflectionUtils;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxDecorator;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The embedded outbox is outside the transaction, and a duplicate would not publish
 * again.
 */
@EnabledIfMosquitto
class EmbeddedOutboxTests {

	@Test
	void theKeyDoesNotCommitUntilADurablePublishIsStored() {
		DataSource database = DatabaseKind.H2.createEmpty();
		AtomicBoolean full = new AtomicBoolean(true);
		OutboxDecorator failingOnce = (session,
				outbox) -> (Outbox) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Outbox.class },
						(proxy, method, arguments) -> (method.getName().equals("store") && full.getAndSet(false))
								? CompletableFuture.runAsync(() -> {
									throw new IllegalStateException("The disk is full");
								}) : ReflectionUtils.invokeMethod(method, outbox, arguments));
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient peer = TestClient.connect(broker.port())) {
			peer.subscribe("out", 1);
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(GoBridgeMqttAutoConfiguration.class))
				.withPropertyValues("spring.application.name=forwarder", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.route.retry.initial-interval=1ms", "gobridge.mqtt.publish.outbox.store=embedded")
				.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
				.withBean(OutboxDecorator.class, () -> failingOnce)
				.run((context) -> {
					MqttTemplate mqtt = context.getBean(MqttTemplate.class);
					context.getBean(MqttRouteRegistry.class)
						.register(MqttRouteDefinition.builder("forward")
							.topic("in")
							.deduplicateBy("payload")
							.handler(String.class, (text, message) -> mqtt.publishDurably("out", text))
							.build())
						.join();
					List.of("one", "one", "two").forEach((text) -> peer.publish("in", 1, text));
					await().untilAsserted(() -> assertThat(peer.messages()).extracting(TestClient.Received::payload)
						.containsExactly("one", "two"));
					assertThat(context.getBean(MqttDeadLetters.class).count()).isZero();
				});
		}
	}

}
