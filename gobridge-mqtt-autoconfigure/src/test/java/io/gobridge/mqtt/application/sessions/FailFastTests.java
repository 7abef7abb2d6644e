package io.gobridge.mqtt.application.sessions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Applications that do not start without their broker. The connect timeout is ten
 * minutes: what is known earlier must fail earlier.
 */
@Timeout(300)
@Tag("slow")
class FailFastTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path folder;

	private ApplicationContextRunner at(String url) {
		return TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.client-id=fails-fast", "gobridge.mqtt.url=" + url,
					"gobridge.mqtt.session.fail-fast=true", "gobridge.mqtt.session.connect-timeout=10m",
					"gobridge.mqtt.store.path=" + this.folder.resolve("store"));
	}

	private static void assertFails(ApplicationContextRunner runner, String description, String action) {
		long begin = System.nanoTime();
		runner.run((context) -> {
			FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
			assertThat(analysis.getDescription()).contains(description).doesNotContain("not up within");
			assertThat(analysis.getAction()).contains(action).contains("gobridge.mqtt.session.fail-fast=false");
		});
		assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(20));
	}

	@Test
	void aMigrationThatIsRequiredFailsAtOnce() {
		try (ScriptedBroker broker = ScriptedBroker.run()) {
			broker.respondWith(Responder.connack(Packets.connack().sessionPresent().build()));
			assertFails(at(broker.url()), "of whose subscriptions nothing is recorded",
					"gobridge.mqtt.ledger.baseline");
			assertFails(at(broker.url()), "Compare the store path " + this.folder.toAbsolutePath().resolve("store"),
					"gobridge.mqtt.ledger.unknown-history=clean");
		}
	}

	@Test
	void aRefusalForGoodFailsAtOnce() {
		try (ScriptedBroker broker = ScriptedBroker.run()) {
			broker.respondWith(Responder.connack(Packets.connack().reasonCode(0x84).build()));
			assertFails(at(broker.url()), "0x84 Unsupported Protocol Version", "gobridge.mqtt.session.protocol=3.1.1");
			broker.respondWith(Responder.connack(Packets.connack().reasonCode(0x87).build()));
			assertFails(at(broker.url()), "0x87 Not authorized", "gobridge.mqtt.password");
		}
	}

	@Test
	@EnabledIfMosquitto
	void aCertificateThatIsNotTrustedFailsAtOnce() throws Exception {
		TestCertificates certificates = TestCertificates.in(this.folder);
		try (MosquittoBroker broker = MosquittoBroker.builder()
			.tlsListener(certificates.issue("broker", "127.0.0.1"))
			.start()) {
			assertFails(at("mqtts://127.0.0.1:" + broker.tlsPort()), "PKIX", "gobridge.mqtt.ssl.bundle");
		}
	}

	@Test
	void credentialsThatACustomizerWouldSendInPlainTextFailAtOnce() {
		assertFails(
				at("mqtt://broker.invalid").withBean(MqttConnectionOptionsCustomizer.class,
						() -> (session, options) -> options.setUserName("me")),
				"'mqtt://broker.invalid', which is not encrypted", "gobridge.mqtt.allow-plaintext-credentials=true");
	}

	@Test
	void aCustomizerThatThrowsFailsTheStartAlsoWhereNothingElseFailsFast() {
		at("mqtt://127.0.0.1:1").withPropertyValues("gobridge.mqtt.session.fail-fast=false")
			.withBean(MqttConnectionOptionsCustomizer.class, () -> (session, options) -> {
				throw new IllegalStateException("secret");
			})
			.run((context) -> {
				FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
				assertThat(analysis.getDescription())
					.contains("MqttConnectionOptionsCustomizer " + FailFastTests.class.getName(),
							"has thrown java.lang.IllegalStateException at " + FailFastTests.class.getName())
					.doesNotContain("secret");
				assertThat(analysis.getAction()).startsWith("Correct it");
				assertThat(analysis.getCause()).hasRootCauseMessage("secret");
			});
	}

	@Test
	void theLastAddressOfARoundDecides() {
		try (ScriptedBroker refusing = ScriptedBroker.run(); ScriptedBroker broker = ScriptedBroker.run()) {
			refusing.respondWith(Responder.connack(Packets.connack().reasonCode(0x87).build()));
			broker.autoRespond();
			at(refusing.url() + "," + broker.url()).withPropertyValues("gobridge.mqtt.session.mode=ephemeral")
				.run((context) -> assertThat(context).hasNotFailed());
		}
	}

	@Test
	void aListenerThatIsStillBusyDoesNotHoldUpTheStart() {
		CountDownLatch started = new CountDownLatch(1);
		ApplicationListener<MqttSessionConnectedEvent> listener = (event) -> {
			try {
				started.await();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		};
		try (ScriptedBroker broker = ScriptedBroker.run()) {
			broker.autoRespond();
			at(broker.url()).withInitializer((context) -> context.addApplicationListener(listener)).run((context) -> {
				assertThat(context).hasNotFailed();
				assertThat(context.getBean(MqttSession.class).state()).isEqualTo(SessionState.ACTIVE);
				started.countDown();
			});
		}
		finally {
			started.countDown();
		}
	}

}
