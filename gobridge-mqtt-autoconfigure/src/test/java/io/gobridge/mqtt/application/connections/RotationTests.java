package io.gobridge.mqtt.application.connections;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * New secrets for a session that is at work, on a broker that wants a client certificate
 * and a password. How often, and at which rate messages come, can be set.
 */
@Tag("slow")
@EnabledIfMosquitto
@Timeout(600)
class RotationTests {

	private static final int ROTATIONS = Integer.getInteger("rotations", 1);

	private static final int RATE = Integer.getInteger("rate", 1000);

	private static final Duration PATIENCE = Duration.ofSeconds(60);

	@TempDir
	private Path folder;

	@Test
	void aCertificateAndAPasswordCostOneReconnectEachAndNoMessage() {
		TestCertificates certificates = TestCertificates.in(this.folder);
		TestCertificates.Issued client = certificates.issue("client");
		TestCertificates.Issued server = certificates.issue("broker", "127.0.0.1");
		try (MosquittoBroker broker = MosquittoBroker.builder()
			.config("max_queued_messages 0")
			.user("meter", "password-0")
			.user("peer", "peer")
			.tlsListener(server, "cafile " + certificates.authority(), "require_certificate true")
			.start();
				TestClient peer = TestClient.connect(broker.port(), "peer",
						(connect) -> connect.simpleAuth()
							.username("peer")
							.password("peer".getBytes(StandardCharsets.UTF_8))
							.applySimpleAuth())) {
			AtomicInteger password = new AtomicInteger();
			MqttCredentialsProvider credentials = () -> new MqttCredentials("meter", "password-" + password.get());
			TestApplication.runner(SslAutoConfiguration.class)
				.withBean(Readings.class)
				.withBean(MqttCredentialsProvider.class, () -> credentials)
				.withPropertyValues("spring.application.name=rotation", "gobridge.mqtt.store.path=" + this.folder,
						"gobridge.mqtt.url=mqtts://127.0.0.1:" + broker.tlsPort(), "gobridge.mqtt.ssl.bundle=mqtt",
						"spring.ssl.bundle.watch.file.quiet-period=500ms",
						"spring.ssl.bundle.pem.mqtt.reload-on-update=true",
						"spring.ssl.bundle.pem.mqtt.truststore.certificate=file:" + certificates.authority(),
						"spring.ssl.bundle.pem.mqtt.keystore.certificate=file:" + client.certificate(),
						"spring.ssl.bundle.pem.mqtt.keystore.private-key=file:" + client.key())
				.run((context) -> {
					ManagedSession session = context.getBean(ManagedSession.class);
					awaitReconnects(session, 0);
					Readings readings = context.getBean(Readings.class);
					try (Meter meter = new Meter(peer)) {
						for (int i = 1; i <= ROTATIONS; i++) {
							replace(client, certificates.issue("client-" + i));
							awaitReconnects(session, 2 * i - 1);
							password.set(i);
							broker.changePassword("meter", "password-" + i);
							if (i > 1) {
								// The delays grow where a connection lasts for seconds
								// only.
								await().atMost(PATIENCE).until(() -> session.state() == SessionState.RECONNECTING);
								session.reconnect();
							}
							awaitReconnects(session, 2 * i);
						}
						int sent = meter.stop();
						await().atMost(PATIENCE).until(() -> readings.received.size() == sent);
					}
					assertThat(session.snapshot().reconnects()).isEqualTo(2 * ROTATIONS);
					assertThat(session.snapshot().sessionsLost()).isZero();
					assertThat(broker.log()).doesNotContain("password-");
				});
		}
	}

	private static void awaitReconnects(ManagedSession session, long count) {
		await().atMost(PATIENCE)
			.until(() -> session.snapshot().reconnects() >= count && session.state() == SessionState.ACTIVE);
	}

	private static void replace(TestCertificates.Issued old, TestCertificates.Issued next) throws IOException {
		Files.copy(next.key(), old.key(), StandardCopyOption.REPLACE_EXISTING);
		Files.copy(next.certificate(), old.certificate(), StandardCopyOption.REPLACE_EXISTING);
	}

	static class Readings {

		final Set<String> received = ConcurrentHashMap.newKeySet();

		@MqttRoute("readings")
		void reading(String reading) {
			this.received.add(reading);
		}

	}

	/**
	 * Publishes at a steady rate.
	 */
	private static final class Meter implements AutoCloseable {

		private final AtomicBoolean stopped = new AtomicBoolean();

		private final AtomicInteger sent = new AtomicInteger();

		private final Thread thread;

		Meter(TestClient peer) {
			this.thread = new Thread(() -> run(peer), "meter");
			this.thread.start();
		}

		private void run(TestClient peer) {
			long begun = System.nanoTime();
			while (!this.stopped.get()) {
				long due = (System.nanoTime() - begun) * RATE / 1_000_000_000;
				while (this.sent.get() < due) {
					byte[] payload = Integer.toString(this.sent.getAndIncrement()).getBytes(StandardCharsets.UTF_8);
					peer.publishAsync("readings", 1, payload, (publish) -> {
					});
				}
				LockSupport.parkNanos(1_000_000);
			}
		}

		int stop() throws InterruptedException {
			this.stopped.set(true);
			this.thread.join();
			return this.sent.get();
		}

		@Override
		public void close() {
			this.stopped.set(true);
		}

	}

}
