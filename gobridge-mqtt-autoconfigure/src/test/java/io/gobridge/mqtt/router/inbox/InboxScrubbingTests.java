package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the bytes of dead letters, and of discarded and expired messages, leave the
 * files of a running inbox within an hour.
 */
class InboxScrubbingTests extends FaultyDiskFixture {

	private static final Duration HOUR = Duration.ofHours(1);

	@BeforeEach
	void withoutRetention() {
		this.retention = null;
	}

	@Test
	void deadLetterLeavesAQuietInbox() throws IOException {
		deploy(picky());
		for (int round = 1; round <= 2; round++) {
			publish("a/1", "secret");
			assertThat(this.letters).hasSize(round);
			assertThat(allBytes()).contains("secret");
			pass(HOUR);
			assertThat(allBytes()).doesNotContain("secret");
		}
		assertThat(files()).noneMatch((file) -> file.toString().endsWith(".stale"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "nothing", "restarts", "crash" })
	void deadLetterLeavesFromAmongABacklog(String inBetween) throws IOException {
		deploy(picky(), paused("slow", "b"));
		publish("b", "waiting" + PADDING.repeat(8));
		publish("a/1", "secret");
		assertThat(this.letters).hasSize(1);
		if ("crash".equals(inBetween)) {
			crash();
			deploy(picky(), paused("slow", "b"));
		}
		assertThat(allBytes()).contains("secret");
		for (int minutes = 0; minutes < 60; minutes += 5) {
			if ("restarts".equals(inBetween)) {
				deploy(picky(), paused("slow", "b"));
			}
			pass(Duration.ofMinutes(5));
		}
		assertThat(allBytes()).doesNotContain("secret");
		resume("slow");
		assertThat(this.handled).containsExactly("slow:waiting");
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void deadLetterLeavesOnceAnotherRouteHasHandledItsMessage() throws IOException {
		deploy(picky(), paused("other", "a/#"), paused("slow", "b"));
		publish("b", "waiting" + PADDING.repeat(8));
		publish("a/1", "secret");
		pass(HOUR);
		resume("other");
		assertThat(this.handled).containsExactly("other:secret");
		pass(HOUR);
		assertThat(allBytes()).doesNotContain("secret").contains("waiting");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void discardRemovesWaitingAndHandledBytes(boolean restart) throws IOException {
		deploy(running("route", "a/#"), paused("slow", "b/#"));
		publish("a/17", "secret handled");
		publish("b/17", "secret waiting");
		publish("b/18", "neighbor" + PADDING);
		assertCompleted(discard("slow", "+/17"), 1);
		if (restart) {
			deploy(running("route", "a/#"), paused("slow", "b/#"));
		}
		pass(HOUR);
		assertThat(allBytes()).doesNotContain("secret").contains("neighbor");
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 600 })
	void filterOfADiscardLeavesTheCheckpoints(int messages) throws IOException {
		deploy(paused("route", "a/#"));
		for (int number = 0; number < messages; number++) {
			publish("a/secret", PADDING);
		}
		assertCompleted(discard("route", "a/secret"), messages);
		pass(HOUR);
		assertThat(allBytes()).doesNotContain("secret");
	}

	@Test
	void keptMessageStaysUntilADiscardErasesItWithItsDeadLetter() throws IOException {
		this.retention = Duration.ofDays(1);
		deploy(picky());
		publish("a/17", "secret");
		publish("a/18", "neighbor");
		pass(HOUR);
		assertThat(allBytes()).containsOnlyOnce("secret");
		publish("a/17", "secret");
		discard("route", "a/17");
		pass(HOUR);
		assertThat(allBytes()).doesNotContain("secret");
		assertThat(replayed("route")).containsExactly("route:neighbor");
	}

	@ParameterizedTest
	@ValueSource(strings = { "alone", "before a kept message", "beside a backlog" })
	void expiredMessageLeavesAQuietInbox(String place) throws IOException {
		this.retention = Duration.ofDays(1);
		deploy(running("route", "a/#"), paused("slow", "b"));
		publish("a/1", "secret");
		if (place.endsWith("backlog")) {
			publish("b", "later" + PADDING);
		}
		leap(Duration.ofHours(12));
		if (place.endsWith("message")) {
			publish("a/1", "later");
		}
		leap(Duration.ofHours(12).minusMinutes(1));
		assertThat(allBytes()).contains("secret");
		pass(HOUR);
		assertThat(allBytes()).doesNotContain("secret");
		assertThat(allBytes().contains("later")).isEqualTo(!"alone".equals(place));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void handledMessagesCauseNoRewrite(boolean kept) throws IOException {
		this.retention = kept ? Duration.ofDays(1) : null;
		deploy(running("route", "a/#"), paused("slow", "b"));
		for (int number = 0; number < 50; number++) {
			publish("a/1", "handled");
			publish("b", number + PADDING.repeat(2));
		}
		// A rewritten file would have another salt.
		String before = storedBytes();
		pass(HOUR);
		deploy(running("route", "a/#"), paused("slow", "b"));
		pass(HOUR);
		assertThat(storedBytes()).isEqualTo(before);
	}

	@Test
	void messageThatExpiresUnhandledCausesNoRewrite() throws IOException {
		deploy(paused("route", "a/#"), paused("slow", "b"));
		receive("a/1", "late", Duration.ofSeconds(1));
		publish("b", PADDING.repeat(70));
		leap(Duration.ofSeconds(2));
		resume("route");
		String before = storedBytes();
		pass(HOUR);
		assertThat(this.handled).isEmpty();
		assertThat(storedBytes()).isEqualTo(before);
	}

	@Test
	void onlyTheSegmentOfADeadLetterIsRewrittenAndOnlyOnce() throws IOException {
		deploy(picky(), paused("slow", "b"));
		publish("a/1", "handled");
		publish("b", PADDING.repeat(70));
		publish("a/1", "secret");
		publish("b", PADDING.repeat(70));
		pass(HOUR);
		String scrubbed = storedBytes();
		assertThat(scrubbed).contains("handled").doesNotContain("secret");
		deploy(picky(), paused("slow", "b"));
		pass(HOUR);
		assertThat(storedBytes()).isEqualTo(scrubbed);
	}

	@Test
	void rewriteWaitsForRoom() throws IOException {
		deploy(picky(), paused("slow", "b"));
		publish("b", "waiting" + PADDING.repeat(8));
		publish("a/1", "secret");
		settle();
		this.disk.faults().fillUp();
		pass(HOUR);
		assertThat(this.disk.faults().refusedWrites()).isZero();
		this.disk.faults().makeRoom();
		pass(HOUR);
		assertThat(allBytes()).doesNotContain("secret").contains("waiting");
	}

	private MqttRouteDefinitionBuilder picky() {
		return running("route", "a/#").onFailure(OnFailure.DEAD_LETTER)
			.retry(MqttRetry.DEFAULT.withMaxRetries(0))
			.handler((delivery) -> {
				String text = new String(delivery.payload(), StandardCharsets.UTF_8);
				if ("secret".equals(text)) {
					throw new IllegalStateException("unreadable");
				}
				this.handled.add("route:" + text);
			});
	}

	/** Lets a long time pass without running each of its timers. */
	private void leap(Duration time) {
		this.clock.advance(time);
		settle();
	}

	private List<Path> files() throws IOException {
		try (Stream<Path> files = Files.list(inbox())) {
			return files.toList();
		}
	}

	private String allBytes() throws IOException {
		StringBuilder bytes = new StringBuilder();
		for (Path file : files()) {
			bytes.append(Files.readString(file, StandardCharsets.ISO_8859_1));
		}
		return bytes.toString();
	}

}
