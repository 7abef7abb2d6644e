package io.gobridge.mqtt.transport;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.MqttAuthenticator;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.transport.codec.AuthPacket;
import io.gobridge.mqtt.transport.codec.MalformedPacketException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What the application says about itself on the way to the broker.
 */
class IdentificationTests {

	private final ScriptedBroker broker = ScriptedBroker.run();

	private final WireFixture wire = new WireFixture();

	@AfterEach
	void close() {
		this.wire.close();
		this.broker.close();
	}

	private Requests.Builder request() {
		return Requests.to(this.broker.url());
	}

	@Test
	void everyAttemptAsksForCredentials() {
		AtomicInteger asked = new AtomicInteger();
		List<String> threads = new CopyOnWriteArrayList<>();
		MqttCredentialsProvider provider = () -> {
			threads.add(Thread.currentThread().getName());
			return new MqttCredentials("meter", "token-" + asked.incrementAndGet());
		};
		for (int attempt = 1; attempt <= 2; attempt++) {
			this.wire.connect(request().credentials(provider).build(), new RecordingListener());
			ReceivedPacket.Connect connect = this.broker.accept().handshake();
			assertThat(connect.username()).isEqualTo("meter");
			assertThat(connect.password()).asString(StandardCharsets.UTF_8).isEqualTo("token-" + attempt);
		}
		assertThat(threads).containsOnly("gobridge-mqtt-test-credentials");
	}

	@Test
	void whatAProviderThrowsEndsTheAttemptAndIsNotQuoted() {
		RecordingListener listener = new RecordingListener();
		this.wire.connect(request().credentials(() -> {
			throw new IllegalStateException("the secret is s3cr3t", new InterruptedException("s3cr3t"));
		}).build(), listener);
		Disconnection end = listener.awaitClosed();
		assertThat(end.kind()).isEqualTo(Disconnection.Kind.NO_CREDENTIALS);
		assertThat(end.message()).contains("java.lang.IllegalStateException", "java.lang.InterruptedException")
			.doesNotContain("s3cr3t");
		assertThat(end.cause()).isInstanceOfSatisfying(InvalidSettingException.class,
				(cause) -> assertThat(cause.remedy()).contains("MqttCredentialsProvider"));
		assertThat(this.broker.connections()).isEmpty();
	}

	@Test
	void aProviderThatHangsIsInterruptedAndTheNextAttemptAsksAgain() throws InterruptedException {
		CountDownLatch interrupted = new CountDownLatch(1);
		RecordingListener listener = new RecordingListener();
		this.wire.connect(request().connectTimeout(Duration.ofMillis(300)).credentials(() -> {
			try {
				new CountDownLatch(1).await();
			}
			finally {
				interrupted.countDown();
			}
			return MqttCredentials.NONE;
		}).build(), listener);
		assertThat(listener.awaitClosed().message()).contains("did not answer within 300 ms");
		interrupted.await();
		RecordingListener next = new RecordingListener();
		this.wire.connect(request().credentials(() -> new MqttCredentials("a", "b")).build(), next);
		assertThat(this.broker.accept().handshake().username()).isEqualTo("a");
		next.awaitConnected();
	}

	@Test
	void authenticatesByChallengeAndResponseAndAgainWhenThatNoLongerHolds() {
		Countersign countersign = new Countersign("swordfish", Duration.ofMillis(50));
		RecordingListener listener = new RecordingListener();
		this.wire.connect(request().authenticator(countersign).build(), listener);
		ScriptedConnection connection = this.broker.accept();
		ReceivedPacket.Connect connect = connection.expectConnect();
		assertThat(connect.properties().text(Property.AUTHENTICATION_METHOD)).hasValue("COUNTERSIGN");
		assertThat(data(connect.properties().all(Property.AUTHENTICATION_DATA))).isEqualTo("hello");
		connection.send(auth(0x18, "flash"));
		assertThat(answer(connection)).isEqualTo("18 flash/swordfish");
		connection.send(Packets.connack()
			.with(Property.AUTHENTICATION_METHOD, "COUNTERSIGN")
			.with(Property.AUTHENTICATION_DATA, bytes("swordfish/flash"))
			.build());
		listener.awaitConnected();
		assertThat(answer(connection)).isEqualTo("19 hello");
		connection.send(auth(0x18, "thunder"));
		assertThat(answer(connection)).isEqualTo("18 thunder/swordfish");
		connection.send(auth(0x00, "swordfish/thunder"));
		// And so on, on the same connection.
		assertThat(answer(connection)).isEqualTo("19 hello");
		assertThat(this.broker.connections()).hasSize(1);
		assertThat(listener.end).isNull();
	}

	@Test
	void nothingIsTakenFromABrokerThatCannotProveWhoItIs() {
		RecordingListener listener = new RecordingListener();
		this.wire.connect(request().authenticator(new Countersign("swordfish", null)).build(), listener);
		ScriptedConnection connection = this.broker.accept();
		connection.expectConnect();
		connection.send(auth(0x18, "flash"));
		answer(connection);
		connection.send(Packets.connack()
			.with(Property.AUTHENTICATION_METHOD, "COUNTERSIGN")
			.with(Property.AUTHENTICATION_DATA, bytes("guess"))
			.build(), Packets.publish("forged").build());
		assertThat(listener.awaitClosed().message()).contains("authenticator", "SecurityException");
		assertThat(listener.ack).isNull();
		assertThat(listener.received).isEmpty();
		connection.expectEnd();
	}

	private static byte[] auth(int reasonCode, String data) {
		return AuthPacket.encode(reasonCode, "COUNTERSIGN", bytes(data));
	}

	private static String answer(ScriptedConnection connection) {
		byte[] body = connection.expect(io.gobridge.mqtt.broker.PacketType.AUTH).body();
		int reasonCode = body[0];
		// Only a client may send 0x19, so that is not decoded.
		body[0] = AuthPacket.CONTINUE;
		try {
			AuthPacket packet = AuthPacket.decode(body, 0, body.length);
			return "%02x %s".formatted(reasonCode, new String(packet.data(), StandardCharsets.UTF_8));
		}
		catch (MalformedPacketException ex) {
			throw new AssertionError(ex);
		}
	}

	private static String data(List<Object> values) {
		assertThat(values).hasSize(1);
		return new String((byte[]) values.get(0), StandardCharsets.UTF_8);
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	/**
	 * Both sides say the word behind what the other has said. No mechanism for use: the
	 * word can be read on the way.
	 */
	record Countersign(String word, @Nullable Duration validity) implements MqttAuthenticator {

		@Override
		public String method() {
			return "COUNTERSIGN";
		}

		@Override
		public Exchange begin() {
			List<String> challenges = new ArrayList<>();
			return new Exchange() {

				@Override
				public byte[] initial() {
					return bytes("hello");
				}

				@Override
				public byte[] respond(byte[] challenge) {
					challenges.add(new String(challenge, StandardCharsets.UTF_8));
					return bytes(challenges.get(0) + "/" + Countersign.this.word);
				}

				@Override
				public @Nullable Duration accepted(byte[] last) {
					if (!new String(last, StandardCharsets.UTF_8)
						.equals(Countersign.this.word + "/" + challenges.get(0))) {
						throw new SecurityException("This is not the broker");
					}
					return Countersign.this.validity;
				}

			};
		}

	}

}
