package io.gobridge.mqtt.test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests for {@link EmbeddedHiveMq}.
 */
@Tag("slow")
class EmbeddedHiveMqTests {

	/**
	 * Only then do the other tests show that the broker works without them.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "org.rocksdb.CompressionType", "org.bouncycastle.asn1.x500.X500Name",
			"org.bouncycastle.cert.X509CertificateHolder", "io.netty.handler.codec.http.HttpServerCodec",
			"com.fasterxml.jackson.databind.ObjectMapper" })
	void excludedLibrariesAreAbsent(String className) {
		assertThat(ClassUtils.isPresent(className, null)).isFalse();
	}

	@Test
	void keepsPortSessionsAndMessagesUntilItIsClosed() throws InterruptedException {
		Path folder;
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq()) {
			assertThat(broker.port()).isZero();
			assertThat(broker.isRunning()).isFalse();
			broker.start();
			int port = broker.port();
			folder = broker.folder();
			assertThat(folder).isNotNull().isDirectory();
			assertThat(broker.url()).isEqualTo("mqtt://127.0.0.1:" + port);
			Mqtt5BlockingClient sleeper = Clients.connect(port, "sleeper");
			sleeper.subscribeWith().topicFilter("a/#").qos(MqttQos.AT_LEAST_ONCE).send();
			sleeper.disconnect();
			Mqtt5BlockingClient publisher = Clients.connect(port, "publisher");
			for (int number = 0; number <= 1000; number++) {
				publish(publisher, "a/1", Integer.toString(number), false);
			}
			publish(publisher, "b/1", "kept", true);
			publisher.disconnect();
			broker.stop();
			assertThat(broker.isRunning()).isFalse();
			assertThat(folder).isDirectory();
			broker.start();
			assertThat(broker.port()).isEqualTo(port);
			Mqtt5BlockingClient awake = Clients.create(port, "sleeper");
			try (Mqtt5BlockingClient.Mqtt5Publishes publishes = awake.publishes(MqttGlobalPublishFilter.ALL, true)) {
				Clients.connect(awake);
				for (int number = 0; number <= 1000; number++) {
					assertThat(receive(publishes)).isEqualTo(Integer.toString(number));
				}
				awake.subscribeWith().topicFilter("b/#").qos(MqttQos.AT_LEAST_ONCE).send();
				assertThat(receive(publishes)).isEqualTo("kept");
			}
			awake.disconnect();
		}
		assertThat(folder).doesNotExist();
	}

	@Test
	void startsAndRestartsInALocaleWithOtherDigits() {
		Locale before = Locale.getDefault();
		Locale.setDefault(Locale.forLanguageTag("ar-EG"));
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq()) {
			broker.start();
			publish(broker.port(), "a", "first", true);
			broker.stop();
			broker.start();
			publish(broker.port(), "a", "second", true);
		}
		finally {
			Locale.setDefault(before);
		}
	}

	@Test
	void runsBesideAnotherOne() throws InterruptedException {
		try (EmbeddedHiveMq first = new EmbeddedHiveMq(); EmbeddedHiveMq second = new EmbeddedHiveMq()) {
			first.start();
			second.start();
			assertThat(first.port()).isNotEqualTo(second.port());
			Mqtt5BlockingClient client = Clients.connect(first.port(), "reader");
			try (Mqtt5BlockingClient.Mqtt5Publishes publishes = client.publishes(MqttGlobalPublishFilter.ALL, true)) {
				client.subscribeWith().topicFilter("a").qos(MqttQos.AT_LEAST_ONCE).send();
				publish(second.port(), "a", "elsewhere", false);
				second.stop();
				publish(first.port(), "a", "here", false);
				assertThat(receive(publishes)).isEqualTo("here");
			}
			client.disconnect();
		}
	}

	@Test
	void leavesTheVirtualMachineAsItWas() {
		Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
		Thread.UncaughtExceptionHandler handler = (thread, ex) -> {
		};
		Thread.setDefaultUncaughtExceptionHandler(handler);
		System.setProperty("hivemq.home", "of the application");
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq()) {
			broker.start();
			assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
			assertThat(System.getProperties()).containsEntry("hivemq.home", "of the application")
				.doesNotContainKeys("hivemq.log.folder", "guice_include_stack_traces");
		}
		finally {
			System.clearProperty("hivemq.home");
			Thread.setDefaultUncaughtExceptionHandler(before);
		}
	}

	@Test
	void saysThatThePortIsTakenAndStartsWhenItIsFree() throws IOException {
		ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq(other.getLocalPort())) {
			assertThatIllegalStateException().isThrownBy(broker::start)
				.withMessageContaining(String.valueOf(other.getLocalPort()));
			assertThat(broker.isRunning()).isFalse();
			other.close();
			broker.start();
			assertThat(broker.isRunning()).isTrue();
		}
		finally {
			other.close();
		}
	}

	@Test
	void refusesWhatIsNoPort() {
		assertThatIllegalArgumentException().isThrownBy(() -> new EmbeddedHiveMq(65536));
	}

	private static void publish(int port, String topic, String payload, boolean retain) {
		Mqtt5BlockingClient client = Clients.connect(port, "publisher");
		publish(client, topic, payload, retain);
		client.disconnect();
	}

	private static void publish(Mqtt5BlockingClient client, String topic, String payload, boolean retain) {
		client.publishWith()
			.topic(topic)
			.qos(MqttQos.AT_LEAST_ONCE)
			.retain(retain)
			.payload(payload.getBytes(StandardCharsets.UTF_8))
			.send();
	}

	private static String receive(Mqtt5BlockingClient.Mqtt5Publishes publishes) throws InterruptedException {
		Mqtt5Publish publish = publishes.receive(10, TimeUnit.SECONDS).orElseThrow();
		publish.acknowledge();
		return new String(publish.getPayloadAsBytes(), StandardCharsets.UTF_8);
	}

}
