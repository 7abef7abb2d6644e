package io.gobridge.mqtt.application.connections;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.broker.Tinyproxy;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Sends messages in both directions through a real proxy that is killed twice.
 */
@EnabledIfMosquitto
@Timeout(300)
@Tag("slow")
class ProxyRestartTests {

	private static final int MESSAGES = 10_000;

	/**
	 * How many messages are published at a time. Two steps fit into Mosquitto's default
	 * queue of 1,000.
	 */
	private static final int STEP = 400;

	private static final Set<Integer> KILLS = Set.of(8 * STEP, 16 * STEP);

	@TempDir
	private Path folder;

	@ParameterizedTest
	@CsvSource({ "mqtts, protocol mqtt", "wss, protocol websockets" })
	void noMessageIsLost(String scheme, String listener) {
		TestCertificates certificates = TestCertificates.in(this.folder);
		try (MosquittoBroker broker = MosquittoBroker.builder()
			.tlsListener(certificates.issue("broker", "127.0.0.1"), listener)
			.start();
				Tinyproxy proxy = Tinyproxy.run("BasicAuth plant s3cret");
				PlainClient peer = PlainClient.connect(broker.port())) {
			peer.subscribe("echo", 1);
			TestApplication.runner(SslAutoConfiguration.class)
				.withBean(Echo.class)
				.withPropertyValues("spring.application.name=proxied", "gobridge.mqtt.store.path=" + this.folder,
						"gobridge.mqtt.url=" + scheme + "://127.0.0.1:" + broker.tlsPort(),
						"gobridge.mqtt.ssl.bundle=mqtt", "gobridge.mqtt.proxy.url=" + proxy.url(),
						"gobridge.mqtt.proxy.username=plant", "gobridge.mqtt.proxy.password=s3cret",
						"gobridge.mqtt.reconnect.initial-delay=50ms", "gobridge.mqtt.reconnect.max-delay=200ms",
						"spring.ssl.bundle.pem.mqtt.truststore.certificate=file:" + certificates.authority())
				.run((context) -> {
					ManagedSession session = context.getBean(ManagedSession.class);
					awaitActive(session);
					Echo echo = context.getBean(Echo.class);
					for (int sent = 0; sent < MESSAGES; sent += STEP) {
						publish(peer, sent, KILLS.contains(sent) ? proxy : null);
						int earlier = sent;
						await().pollInterval(Duration.ofMillis(5)).until(() -> echoed(peer) >= earlier + STEP / 2);
					}
					await().until(() -> echoed(peer) == MESSAGES);
					assertThat(echo.received).hasSize(MESSAGES);
					assertThat(session.snapshot().reconnects()).isEqualTo(KILLS.size());
					assertThat(session.snapshot().sessionsLost()).isZero();
				});
		}
	}

	/**
	 * Publishes {@code STEP} messages. If a proxy is given, it is killed halfway and
	 * restarted at the end.
	 */
	private static void publish(PlainClient peer, int first, Tinyproxy killed) {
		for (int number = first; number < first + STEP; number++) {
			if (killed != null && number == first + STEP / 2) {
				killed.kill();
			}
			peer.publish("readings", 1, Integer.toString(number));
		}
		if (killed != null) {
			killed.start();
		}
	}

	private static long echoed(PlainClient peer) {
		return peer.messages().stream().distinct().count();
	}

	static class Echo {

		final Set<String> received = ConcurrentHashMap.newKeySet();

		private final MqttTemplate template;

		Echo(MqttTemplate template) {
			this.template = template;
		}

		@MqttRoute("readings")
		CompletableFuture<?> reading(String reading) {
			this.received.add(reading);
			return this.template.publish("echo", reading);
		}

	}

}
