package io.gobridge.mqtt.deadletter;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.deadletter.DeadLetterRetention.Rule;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link DeadLetterRetention}.
 */
@ExtendWith(OutputCaptureExtension.class)
class DeadLetterRetentionTests {

	private static final Duration DAY = Duration.ofDays(1);

	private final SteppedClock clock = new SteppedClock();

	private final CompletableFuture<Void> handling = new CompletableFuture<>();

	@AutoClose
	private EmbeddedStore embedded;

	private DeadLetterStore store;

	private StoredDeadLetters letters;

	private boolean active = true;

	@BeforeEach
	void open(@TempDir Path directory) {
		this.embedded = new EmbeddedStore(directory);
		this.store = new EmbeddedDeadLetterStore(this.embedded, 1000, "gobridge.mqtt.");
		this.letters = FixedSessions.deadLetters(List.of(this.store), Map.of("short", (letter) -> this.handling),
				(filter) -> (topic) -> true, Runnable::run, this.clock::now, this.clock::nanoTime);
	}

	@Test
	void eachSessionOfASharedStoreHasItsOwnRetention(CapturedOutput output) {
		DeadLetterRetention retention = retention(this.store);
		List<CompletableFuture<Void>> writes = IntStream.range(0, 250)
			.mapToObj((number) -> this.store.write(letter("short")))
			.toList();
		writes.forEach(CompletableFuture::join);
		List.of("short/ended", "shorter", "long", "unlimited").forEach(this::write);
		sweepAfter(retention, DAY.minusMinutes(1));
		assertThat(this.store.count()).isEqualTo(254);
		write("short");
		sweepAfter(retention, Duration.ofMinutes(2));
		assertThat(sessions()).containsExactlyInAnyOrder("shorter", "long", "unlimited", "short");
		assertThat(retention.expired("short")).isEqualTo(251);
		assertThat(retention.expired("long")).isZero();
		assertThat(output).contains("Session 'short': deleted 251 dead letters older than dead-letter.retention");
		sweepAfter(retention, DAY.multipliedBy(7));
		assertThat(sessions()).containsExactlyInAnyOrder("shorter", "unlimited");
	}

	@Test
	void aStepOfTheClockDoesNotAgeARecord() {
		DeadLetterRetention retention = retention(this.store);
		write("short");
		this.clock.setWrong(DAY.multipliedBy(365));
		sweepAfter(retention, Duration.ofHours(23));
		assertThat(this.store.count()).isOne();
		sweepAfter(retention, Duration.ofDays(2));
		assertThat(this.store.count()).isZero();
	}

	@Test
	void aRecordIsSparedDuringItsRedriveAndInAStandby() {
		DeadLetterRetention retention = retention(this.store);
		CompletableFuture<RedriveResult> redrive = this.letters.redrive(write("short"));
		sweepAfter(retention, DAY.multipliedBy(2));
		this.handling.completeExceptionally(new IllegalStateException());
		redrive.join();
		this.active = false;
		sweepAfter(retention, DAY);
		assertThat(this.store.count()).isOne();
		this.active = true;
		sweepAfter(retention, Duration.ZERO);
		assertThat(this.store.count()).isZero();
	}

	@Test
	void aStoreThatCannotListIsReportedOnceAndStopsNoOther(CapturedOutput output) {
		DeadLetterStore writeOnly = mock(DeadLetterStore.class, (call) -> {
			throw new UnsupportedOperationException("cannot list");
		});
		DeadLetterRetention retention = retention(writeOnly, this.store);
		write("short");
		sweepAfter(retention, DAY.multipliedBy(2));
		sweepAfter(retention, DAY);
		assertThat(this.store.count()).isZero();
		assertThat(output.getAll()).containsOnlyOnce("Session 'short': dead-letter.retention cannot be applied");
	}

	private DeadLetterRetention retention(DeadLetterStore... stores) {
		DeadLetterRetention retention = new DeadLetterRetention(List.of(stores), this.letters, this.clock);
		retention.add(new Rule("short", DAY, () -> this.active, Losses.unobserved()));
		retention.add(new Rule("long", DAY.multipliedBy(7), () -> true, Losses.unobserved()));
		retention.add(new Rule("unlimited", Duration.ofSeconds(Long.MAX_VALUE), () -> true, Losses.unobserved()));
		return retention;
	}

	private void sweepAfter(DeadLetterRetention retention, Duration time) {
		this.clock.advance(time);
		retention.sweep(() -> false);
	}

	private DeadLetter letter(String session) {
		return DeadLetter.of(DeadLetterFixture.plain("t", new byte[0]), DeadLetterCode.REJECTED, this.clock.now())
			.build()
			.reassign(session, "route");
	}

	private String write(String session) {
		DeadLetter letter = letter(session);
		this.store.write(letter).join();
		return letter.id();
	}

	private List<String> sessions() {
		return this.store.list(null, 1000).stream().map(DeadLetterMetadata::session).toList();
	}

}
