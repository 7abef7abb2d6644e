package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests starting on the store directory of an earlier release that was killed while
 * running with {@code preset=resilient}.
 */
@ParameterizedClass
@MethodSource("releases")
class ReleasedDirectoryTests {

	private final Meters meters = new Meters();

	@Parameter
	String release;

	@TempDir
	Path store;

	@BeforeEach
	void restore() throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data", this.release, "preset"),
				this.store);
	}

	@Test
	void lockNamesItsHolder() throws IOException {
		LockHolder holder = LockHolder.decode(Files.readString(this.store.resolve("gobridge.lock")));
		assertThat(holder.owner()).isEqualTo(new StoreOwner("Zähler 1", Set.of("meters")));
	}

	@Test
	void backlogIsHandledWithItsQos0Messages() {
		run(() -> assertThat(this.meters.handled).containsExactly("first at QoS 0", "second at QoS 1"));
	}

	@Test
	void markInTheStoreRevealsALostInbox() throws IOException {
		FileSystemUtils.deleteRecursively(this.store.resolve("inbox"));
		run(() -> assertThat(this.store.resolve("inbox/default/directory.damaged")).exists());
	}

	static Stream<String> releases() {
		return Releases.since("c798cb40");
	}

	private void run(Runnable expectation) {
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			TestApplication.runner()
				.withBean(Meters.class, () -> this.meters)
				.withPropertyValues("spring.application.name=Zähler 1", "gobridge.mqtt.client-id=meters",
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.store.path=" + this.store,
						"gobridge.mqtt.preset=resilient")
				.run((context) -> {
					assertThat(context).hasNotFailed();
					await().untilAsserted(expectation::run);
				});
		}
	}

	static class Meters {

		private final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "meters", topic = "meters/#")
		void handle(String payload, MqttDelivery delivery) {
			this.handled.add(payload + " at QoS " + delivery.qos());
		}

	}

}
