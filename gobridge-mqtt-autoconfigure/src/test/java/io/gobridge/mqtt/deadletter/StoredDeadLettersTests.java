package io.gobridge.mqtt.deadletter;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.deadletter.DeadLetterRun.State;
import io.gobridge.mqtt.deadletter.RedriveResult.Outcome;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.core.task.SimpleAsyncTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link StoredDeadLetters}.
 */
@Timeout(300)
class StoredDeadLettersTests {

	private static final Instant NOW = DeadLetterFixture.RECEIVED.plusSeconds(3600);

	private static final int FAST = 1_000_000;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path temporary;

	@SuppressWarnings("NullAway.Init")
	private EmbeddedStore one;

	@SuppressWarnings("NullAway.Init")
	private EmbeddedStore two;

	@SuppressWarnings("NullAway.Init")
	private List<DeadLetterStore> stores;

	@SuppressWarnings("NullAway.Init")
	private StoredDeadLetters deadLetters;

	private final List<String> redriven = Collections.synchronizedList(new ArrayList<>());

	private volatile Redrive handler = (deadLetter) -> CompletableFuture.completedFuture(null);

	@BeforeEach
	void open() {
		this.one = new EmbeddedStore(this.temporary.resolve("one"));
		this.two = new EmbeddedStore(this.temporary.resolve("two"));
		this.stores = List.of(new EmbeddedDeadLetterStore(this.one, 10_000, "gobridge.mqtt."),
				new EmbeddedDeadLetterStore(this.two, 10_000, "gobridge.mqtt."));
		this.deadLetters = FixedSessions.deadLetters(this.stores, Map.of("default", this::redrive),
				StoredDeadLettersTests::topics, new SimpleAsyncTaskExecutor(), InstantSource.fixed(NOW),
				System::nanoTime);
	}

	@AfterEach
	void close() {
		this.one.close();
		this.two.close();
	}

	private CompletableFuture<Void> redrive(DeadLetter deadLetter) {
		this.redriven.add(deadLetter.metadata().topic());
		return this.handler.redrive(deadLetter);
	}

	private static Predicate<String> topics(String end) {
		if (end.isEmpty()) {
			throw new IllegalArgumentException("No filter");
		}
		return (topic) -> topic.endsWith(end);
	}

	private void write(int count) {
		IntStream.range(0, count)
			.mapToObj((i) -> this.stores.get(i % 2).write(DeadLetterFixture.letter(i)))
			.toList()
			.forEach(CompletableFuture::join);
	}

	private List<String> topics(DeadLetterFilter filter, @Nullable String after, int limit) {
		return this.deadLetters.list(filter, after, limit).stream().map(DeadLetterMetadata::topic).toList();
	}

	@Test
	void pagesHaveOnlyWhatIsMeantHoweverFarApartThatIs() {
		write(1203);
		DeadLetterFilter filter = DeadLetterFilter.ALL.withTopicFilter("00");
		List<DeadLetterMetadata> first = this.deadLetters.list(filter, null, 5);
		assertThat(first).extracting(DeadLetterMetadata::topic)
			.containsExactly("t/100", "t/200", "t/300", "t/400", "t/500");
		assertThat(topics(filter, first.get(4).id(), 10)).containsExactly("t/600", "t/700", "t/800", "t/900", "t/1000",
				"t/1100", "t/1200");
		assertThat(topics(DeadLetterFilter.ALL.withRoute("other"), null, 10)).isEmpty();
		assertThat(topics(filter.withFrom(DeadLetterFixture.RECEIVED.plusSeconds(1100)), null, 10))
			.containsExactly("t/1200");
		assertThat(this.deadLetters.count()).isEqualTo(1203);
	}

	@Test
	void eachHasOneTurnAndWhatFailsAgainStays() {
		write(40);
		this.handler = (deadLetter) -> {
			String topic = deadLetter.metadata().topic();
			// What fails while the run is under way is not part of it.
			this.stores.get(0)
				.write(DeadLetter
					.of(DeadLetterFixture.plain("new/" + topic, new byte[0]), DeadLetterCode.REJECTED,
							NOW.plusSeconds(1))
					.build())
				.join();
			return topic.endsWith("7") ? CompletableFuture.failedFuture(new IllegalStateException("still broken"))
					: CompletableFuture.completedFuture(null);
		};
		DeadLetterRun run = this.deadLetters.redriveAll(DeadLetterFilter.ALL, FAST).join();
		assertThat(run.state()).isEqualTo(State.COMPLETED);
		assertThat(run.succeeded()).isEqualTo(36);
		assertThat(run.failed()).isEqualTo(4);
		assertThat(run.lastFailure()).isNotNull()
			.satisfies((failure) -> assertThat(failure.failure()).hasMessage("still broken"));
		assertThat(run.endedAt()).isEqualTo(NOW);
		assertThat(this.deadLetters.lastRun()).contains(run);
		assertThat(this.redriven).containsExactlyElementsOf(IntStream.range(0, 40).mapToObj((i) -> "t/" + i).toList());
		assertThat(topics(DeadLetterFilter.ALL, null, 4)).containsExactly("t/7", "t/17", "t/27", "t/37");
		assertThat(this.deadLetters.count()).isEqualTo(44);
	}

	@Test
	void deletesManyOfThose() {
		write(1100);
		DeadLetterRun run = this.deadLetters
			.deleteAll(DeadLetterFilter.ALL.withUntil(DeadLetterFixture.RECEIVED.plusSeconds(1049).plusMillis(1)), FAST)
			.join();
		assertThat(run.succeeded()).isEqualTo(1050);
		assertThat(this.deadLetters.count()).isEqualTo(50);
		assertThat(this.redriven).isEmpty();
	}

	@Test
	void thereIsOneRunAtATimeAndItCanBeStopped() {
		write(100);
		List<CompletableFuture<Void>> handling = Collections.synchronizedList(new ArrayList<>());
		this.handler = (deadLetter) -> {
			CompletableFuture<Void> handled = new CompletableFuture<>();
			handling.add(handled);
			return handled;
		};
		CompletableFuture<DeadLetterRun> ended = this.deadLetters.redriveAll(DeadLetterFilter.ALL, FAST);
		await().until(() -> handling.size() == Redrive.LEAST_WINDOW);
		assertThatIllegalStateException().isThrownBy(() -> this.deadLetters.deleteAll(DeadLetterFilter.ALL, FAST))
			.withMessageContaining("run already");
		assertThat(this.deadLetters.isRunning()).isTrue();
		assertThat(this.deadLetters.lastRun()).hasValueSatisfying((run) -> {
			assertThat(run.state()).isEqualTo(State.RUNNING);
			assertThat(run.endedAt()).isNull();
		});
		CompletableFuture<Boolean> stopped = new CompletableFuture<>();
		this.deadLetters.stop(() -> stopped.complete(true));
		handling.forEach((handled) -> handled.complete(null));
		assertThat(stopped.join()).isTrue();
		DeadLetterRun run = ended.join();
		assertThat(run.state()).isEqualTo(State.STOPPED);
		assertThat(run.succeeded()).isEqualTo(Redrive.LEAST_WINDOW);
		assertThat(this.deadLetters.count()).isEqualTo(100 - Redrive.LEAST_WINDOW);
		this.handler = (deadLetter) -> CompletableFuture.completedFuture(null);
		assertThat(this.deadLetters.redriveAll(DeadLetterFilter.ALL, FAST).join().succeeded()).as("the rest")
			.isEqualTo(100 - Redrive.LEAST_WINDOW);
	}

	@Test
	void isNotFasterThanItMayBe() {
		write(21);
		long begun = System.nanoTime();
		this.deadLetters.redriveAll(DeadLetterFilter.ALL, 100).join();
		assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(190));
	}

	@Test
	void aStoreThatFailsEndsTheRunAndKeepsTheRest() {
		write(100);
		this.handler = (deadLetter) -> {
			this.two.close();
			return CompletableFuture.completedFuture(null);
		};
		DeadLetterRun run = this.deadLetters.redriveAll(DeadLetterFilter.ALL, FAST).join();
		assertThat(run.state()).isEqualTo(State.FAILED);
		assertThat(run.message()).contains("is closed");
		assertThat(this.stores.get(0).count()).isGreaterThan(30);
	}

	@Test
	void refusesWhatIsNoRunAtOnce() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.deadLetters.redriveAll(DeadLetterFilter.ALL, 0));
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.deadLetters.deleteAll(DeadLetterFilter.ALL.withTopicFilter(""), 1));
		assertThat(this.deadLetters.lastRun()).isEmpty();
		this.deadLetters.stopRun();
	}

	@Test
	void redrivesOne() {
		DeadLetter letter = DeadLetterFixture.letter(1);
		this.stores.get(1).write(letter).join();
		this.handler = (deadLetter) -> CompletableFuture
			.failedFuture(new RedriveException(RedriveException.Reason.REJECTED, "a secret"));
		RedriveResult rejected = this.deadLetters.redrive(letter.id()).join();
		assertThat(rejected.outcome()).isEqualTo(Outcome.FAILED);
		assertThat(rejected.message()).isEqualTo("The handler rejected it");
		assertThat(rejected.failure()).hasMessage("a secret");
		this.handler = (deadLetter) -> new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
		assertThat(this.deadLetters.redrive(letter.id()).join().outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(this.deadLetters.redrive(letter.id()).join().outcome()).isEqualTo(Outcome.NOT_FOUND);
		assertThat(this.deadLetters.find(letter.id())).isEmpty();
	}

}
