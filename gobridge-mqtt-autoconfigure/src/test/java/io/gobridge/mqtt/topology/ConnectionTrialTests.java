package io.gobridge.mqtt.topology;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.KeptSession;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests what {@link MqttTopologyManager#testConnection} sends, and how it fails. */
class ConnectionTrialTests extends SiteFixture {

	private CompletableFuture<Void> test(RunningTopology instance, Map<String, ?> keys) {
		return manager(instance).testConnection((all) -> {
			all.put("url", this.broker.url());
			all.putAll(keys);
		});
	}

	static Throwable failure(CompletableFuture<?> trial) {
		return trial.handle((none, failure) -> failure).join();
	}

	private ReceivedPacket.Connect lastConnect() {
		return connection().packets().get(0).connect();
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void aTrialLeavesAFoundSessionAloneWhateverTheKeysSay(String protocol) {
		KeptSession kept = new KeptSession();
		kept.arrive(1, 1);
		kept.arrive(2, 2);
		this.broker.respondWith(kept);
		RunningTopology instance = start();
		Optional<String> expiry = protocol.equals("5") ? Optional.of("1s") : Optional.empty();
		for (String mode : List.of("ephemeral", "persistent")) {
			test(instance,
					Map.of("session.protocol", protocol, "session.mode", mode, "session.expiry", expiry, "client-id",
							"own", "session.will.topic", "gone", "session.birth.topic", "here",
							"subscriptions[0].filter", "a/#"))
				.join();
			await().until(() -> !connection().isOpen());
			assertThat(connection().packets()).extracting(ReceivedPacket::type)
				.containsExactly(PacketType.CONNECT, PacketType.DISCONNECT);
			assertThat(lastConnect().clientId()).matches("own-\\w{8}");
			assertThat(lastConnect().will()).isNull();
			if (protocol.equals("5")) {
				// The property Session Expiry Interval, with the value for "never".
				assertThat(connection().packets().get(0).raw()).containsSequence(0x11, -1, -1, -1, -1);
			}
		}
		assertThat(kept.isPresent()).isTrue();
		assertThat(kept.waiting()).isEqualTo(2);
	}

	@Test
	void invalidKeysFailTheFutureWithoutAConnection() {
		RunningTopology instance = start();
		assertThat(failure(test(instance, Map.of("store.path", "other")))).isInstanceOf(IllegalArgumentException.class)
			.hasMessageContaining("refused: store.path is not a key that a provided session may set");
		assertThat(failure(test(instance, Map.of("session.keep-alive", "hunter2"))))
			.hasMessageContaining("session.keep-alive cannot be read")
			.hasMessageNotContaining("hunter2");
		assertThat(failure(manager(instance).testConnection((keys) -> keys.put("url", null))))
			.hasMessageContaining("url is empty");
		RuntimeException thrown = new IllegalStateException();
		assertThat(failure(manager(instance).testConnection((keys) -> {
			throw thrown;
		}))).isSameAs(thrown);
		assertThat(this.broker.connections()).isEmpty();
	}

	@Test
	void aTrialGetsNoSecretOfTheApplication() {
		RunningTopology instance = start(
				withoutProvider().bean(MqttCredentialsProvider.class, () -> new MqttCredentials("bean", "secret"))
					.bean(MqttConnectionOptionsCustomizer.class, (session, options) -> options.setUserName("options")),
				"url=" + this.broker.url(), "auto-startup=false");
		test(instance, Map.of()).join();
		assertThat(lastConnect().username()).isNull();
		test(instance, Map.of("username", "${spring.application.name}")).join();
		assertThat(lastConnect().username()).isEqualTo("${spring.application.name}");
	}

	@Test
	void onlyARefusalThatMayConcernTheTrialIdentifierNamesItInTheLog(CapturedOutput log) {
		RunningTopology instance = start();
		this.broker.respondWith(Responder.connack(Packets.connack().reasonCode(ReasonCodes.SERVER_MOVED).build()));
		assertThat(failure(test(instance, Map.of()))).hasMessageContaining("refused");
		assertThat(failure(test(instance, Map.of("url", "ws://127.0.0.1:" + Ports.free() + "/mqtt?token=hunter2"))))
			.hasMessageContaining("Nothing accepts connections");
		assertThat(log).contains("Server moved", "cannot be reached").doesNotContain("client identifier '", "hunter2");
		for (int code : List.of(ReasonCodes.NOT_AUTHORIZED, ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID)) {
			this.broker.respondWith(Responder.connack(Packets.connack().reasonCode(code).build()));
			assertThat(failure(test(instance, Map.of()))).isInstanceOf(SessionConnectException.class);
			assertThat(log).contains(ReasonCodes.describe(code), "client identifier '" + lastConnect().clientId())
				.doesNotContain("sessions.connection-test");
		}
		assertThat(failure(test(instance, Map.of())))
			.hasMessage("The broker refused the client identifier, to which this test adds a random suffix.");
	}

	@Test
	void aTrialTriesTheNextAddressAndTheOlderProtocol() {
		this.broker.respondWith((packet) -> (packet.type() == PacketType.CONNECT && packet.connect().version() == 5)
				? Optional.of(Packets.connack().reasonCode(ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION).build())
				: Responder.standard().answer(packet));
		RunningTopology instance = start();
		List<String> addresses = List.of("mqtt://127.0.0.1:" + Ports.free(), this.broker.url());
		test(instance, Map.of("url", addresses, "cluster-id", "c", "session.protocol", "auto")).join();
		assertThat(lastConnect().version()).isEqualTo(4);
		assertThat(failure(test(instance, Map.of("url", addresses, "cluster-id", "c", "session.protocol", "5"))))
			.hasMessageContaining("does not speak the version of MQTT");
	}

	@Test
	void aDoubleClickSharesOneTrial() {
		this.broker.respondWith(Responder.none());
		RunningTopology instance = start();
		test(instance, Map.of()).cancel(true);
		CompletableFuture<Void> second = test(instance, Map.of());
		this.broker.accept().handshake();
		second.join();
		assertThat(this.broker.connections()).hasSize(1);
	}

	@Test
	@Tag("slow")
	void trialsAreBoundedAndNoneBeginsAfterTheContextHasClosed() {
		this.broker.respondWith(Responder.none());
		RunningTopology instance = start("session.connect-timeout=1m");
		List<CompletableFuture<Void>> trials = IntStream.range(0, 257)
			.mapToObj((i) -> test(instance, Map.of("client-id", "c" + i)))
			.toList();
		assertThat(failure(trials.get(256))).isInstanceOf(RejectedExecutionException.class);
		await().until(() -> this.broker.connections().size() == 16);
		instance.close();
		this.broker.connections().forEach(ScriptedConnection::handshake);
		trials.subList(0, 16).forEach(CompletableFuture::join);
		assertThat(trials.subList(16, 256))
			.allSatisfy((trial) -> assertThat(failure(trial)).hasMessageContaining("shutting down"));
		await().atMost(Duration.ofSeconds(30)).until(() -> threads("gobridge-mqtt-connection-test"), Set::isEmpty);
		assertThat(this.broker.connections()).hasSize(16);
	}

}
