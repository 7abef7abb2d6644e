package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that failing messages can still become dead letters when the inbox or its volume
 * is full.
 */
@Tag("slow")
class InboxWithoutRoomTests extends InboxRouterFixture {

	private static final int SIZE = 1 << 20;

	private static final String PADDING = "x".repeat(2000);

	private static final Function<DeadLetter, CompletableFuture<Void>> WORKING = (letter) -> CompletableFuture
		.completedFuture(null);

	private static final Function<DeadLetter, CompletableFuture<Void>> FULL = (letter) -> CompletableFuture
		.failedFuture(new IllegalStateException("full"));

	private Function<DeadLetter, CompletableFuture<Void>> store = WORKING;

	private PowerLossDisk disk;

	private int badEvery;

	private int sent;

	@BeforeEach
	void createVolume() {
		this.disk = new PowerLossDisk(this.directory);
		this.deadLetters = DeadLetterStores.writingWith((letter) -> this.store.apply(letter));
	}

	@Override
	public long maxSize() {
		return SIZE;
	}

	@Override
	public Path inbox() {
		return this.disk.directory().resolve("inbox");
	}

	@ParameterizedTest
	@CsvSource({ "100, false, false", "100, true, false", "100, false, true", "100, true, true", "5, false, true" })
	void fullVolumeDrainsIntoTheEmbeddedStoreOnIt(int badEvery, boolean restart, boolean filledByOthers) {
		this.badEvery = badEvery;
		this.disk.faults().limitTo(SIZE);
		try (EmbeddedStore embedded = new EmbeddedStore(this.disk.directory())) {
			EmbeddedDeadLetterStore letters = new EmbeddedDeadLetterStore(embedded, 10_000, "");
			this.store = (letter) -> finished(letters.write(letter));
			deploy(picky());
			fill(1000);
			assertThat(reported(Reason.INBOX_BLOCKED)).isNotEmpty();
			if (filledByOthers) {
				this.disk.faults().fillUp();
			}
			if (restart) {
				restart();
			}
			assertDrains();
			assertThat(letters.count()).isEqualTo(bad());
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void volumeWithoutAFreeByteDrainsIntoAStoreElsewhere(int badEvery) throws IOException {
		this.badEvery = badEvery;
		startWithoutAFreeByte();
		assertDrains();
	}

	@Test
	void deadLettersWithoutAnyPlaceTakeTheFirstThatHasRoom() throws IOException {
		this.badEvery = 2;
		this.store = FULL;
		startWithoutAFreeByte();
		pass(Duration.ofSeconds(20));
		assertThat(this.handled).hasSizeLessThanOrEqualTo(WINDOW);

		this.disk.faults().makeRoom();
		pass(Duration.ofSeconds(20));
		assertThat(this.handled).hasSize(this.sent - bad());
		this.store = WORKING;
		assertDrains();
	}

	@Test
	void inboxThatIsFullOfDeadLettersSaysSoAndDrainsWithTheirStore() {
		this.badEvery = 1;
		this.store = FULL;
		deploy(picky());
		fill(1000);
		assertThat(problem(Reason.INBOX_FILLING)).contains("Find the route").doesNotContain("dead letters");
		pass(Duration.ofSeconds(100));
		assertThat(Objects.requireNonNull(this.router.inbox()).bytes()).isLessThanOrEqualTo(SIZE + SIZE / 8);
		assertThat(problem(Reason.INBOX_FILLING)).contains("dead letters").doesNotContain("Find the route");

		this.store = WORKING;
		assertDrains();
	}

	private void startWithoutAFreeByte() throws IOException {
		this.disk.faults().limitTo(4 * SIZE);
		deploy(picky());
		fill(200);
		stop();
		Files.delete(inbox().resolve("reserve"));
		this.disk.faults().fillUp();
		restart();
	}

	private void restart() {
		// Count only the acknowledged messages as sent. A real broker would resend the
		// rest, but this test does not.
		this.sent = this.connection.written.size();
		start(picky());
	}

	/**
	 * Sends up to {@code count} messages without running a handler, and stops early if
	 * the inbox no longer acknowledges them.
	 */
	private void fill(int count) {
		while (this.sent < count && this.sent - this.connection.written.size() < WINDOW) {
			receive("a", ((this.sent++ % this.badEvery == 0) ? "bad" : "good") + PADDING);
			this.loop.runReady();
		}
		this.loop.advance(Duration.ofSeconds(1));
	}

	private int bad() {
		return (this.sent + this.badEvery - 1) / this.badEvery;
	}

	private void assertDrains() {
		pass(Duration.ofMinutes(3));
		assertThat(this.handled).hasSize(this.sent - bad());
		assertThat(this.deadLettered).hasSize(bad());
		assertThat(this.degradations.current()).isEmpty();
	}

	private String problem(Reason reason) {
		return this.degradations.current()
			.stream()
			.filter((problem) -> problem.reason() == reason)
			.map(Degradation::text)
			.findFirst()
			.orElseThrow();
	}

	/**
	 * Waits for the write, so that its callbacks run on the test's thread and not on the
	 * store's.
	 */
	private static CompletableFuture<Void> finished(CompletableFuture<Void> write) {
		write.exceptionally((failure) -> null).join();
		return write;
	}

	private MqttRouteDefinitionBuilder picky() {
		return running("route", "a").onFailure(OnFailure.DEAD_LETTER)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				if (new String(delivery.payload(), StandardCharsets.UTF_8).startsWith("bad")) {
					acknowledgment.reject("unreadable");
					return;
				}
				this.handled.add("good");
				acknowledgment.acknowledge();
			});
	}

}
