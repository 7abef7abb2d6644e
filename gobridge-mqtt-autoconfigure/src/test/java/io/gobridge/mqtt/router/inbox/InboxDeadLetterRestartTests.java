package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a crash or restart while dead letters wait in the inbox to be written to the
 * dead-letter store.
 */
class InboxDeadLetterRestartTests extends InboxRouterFixture {

	private final HeldDeadLetters store = new HeldDeadLetters();

	@BeforeEach
	void withStore() {
		this.deadLetters = this.store;
	}

	@Test
	void crashDoesNotRepeatWhatTheStoreHasTaken() throws IOException {
		deploy(holding());
		publish("a", "bad");
		this.acknowledgments.get(0).reject("no");
		work();
		this.store.complete(0);
		work();
		crash();
		deploy(holding());
		assertThat(this.store.records).hasSize(1);
	}

	@Test
	void crashDoesNotRepeatAMessageWhoseLaneIsBusyWithOthers() throws IOException {
		deploy(holding());
		publish("a", "bad");
		receive("a", "next");
		this.loop.runReady();
		this.acknowledgments.get(0).reject("no");
		this.loop.runReady();
		crash();
		deploy(holding());
		assertThat(this.handled).containsExactly("bad", "next");
	}

	@Test
	void waitingDeadLetterOfAnotherSessionNameBecomesOneOfThisSession() throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data/21927824/inbox/default"), inbox());
		deploy();
		assertThat(Objects.requireNonNull(this.router.inbox()).unrouted()).isPositive();
		assertThat(this.store.records).isNotEmpty().allSatisfy((letter) -> {
			assertThat(letter.metadata().session()).isEqualTo("test");
			assertThat(letter.delivery().session()).isEqualTo("test");
		});
	}

	private MqttRouteDefinitionBuilder holding() {
		return running("route", "a").onFailure(OnFailure.DEAD_LETTER)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				this.handled.add(new String(delivery.payload(), StandardCharsets.UTF_8));
				this.acknowledgments.add(acknowledgment);
			});
	}

}
