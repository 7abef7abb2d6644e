package io.gobridge.mqtt.deadletter;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

class BulkRunTests {

	@Test
	void aRunIsRefusedWhileAnotherInstanceRenewsItsHoldAndAcceptedOnceThatHasDied() {
		JdbcStore database = new JdbcStore(DatabaseKind.H2.create(), Runnable::run);
		DeadLetterStore other = new JdbcDeadLetterStore(database, System::nanoTime, "", true);
		other.write(DeadLetterFixture.letter(1)).join();
		assertThat(other.hold()).isTrue();
		AtomicBoolean alive = new AtomicBoolean(true);
		AtomicLong time = new AtomicLong();
		LongSupplier sevenSecondsEach = () -> {
			if (alive.get()) {
				CompletableFuture.runAsync(other::hold).join();
			}
			return time.addAndGet(Duration.ofSeconds(7).toNanos());
		};
		StoredDeadLetters letters = FixedSessions.deadLetters(
				List.of(new JdbcDeadLetterStore(database, sevenSecondsEach, "", true)), Map.of(),
				(filter) -> (topic) -> true, Runnable::run, InstantSource.system(), System::nanoTime);

		assertThatIllegalStateException().isThrownBy(() -> letters.deleteAll(DeadLetterFilter.ALL, 1000))
			.withMessageContaining("stop it there");
		assertThat(other.hold()).isTrue();
		alive.set(false);
		assertThat(letters.deleteAll(DeadLetterFilter.ALL, 1000).join().succeeded()).isOne();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void logsHowManyItDeletes(@TempDir Path directory, CapturedOutput output) {
		try (EmbeddedStore files = new EmbeddedStore(directory)) {
			DeadLetterStore store = new EmbeddedDeadLetterStore(files, 10, "gobridge.mqtt.");
			IntStream.range(0, 3).forEach((i) -> store.write(DeadLetterFixture.letter(i)).join());
			FixedSessions
				.deadLetters(List.of(store), Map.of(), (filter) -> (topic) -> true, Runnable::run,
						InstantSource.system(), System::nanoTime)
				.deleteMatching(DeadLetterQuery.ALL, 10_000)
				.join();
			assertThat(output).contains("Deleting the selected dead letters, 3 in all.").doesNotContain("a second");
		}
	}

	@Test
	void renewsItsHoldAndEndsWhenAnotherInstanceHasTakenOver(@TempDir Path directory) {
		try (EmbeddedStore files = new EmbeddedStore(directory)) {
			DeadLetterStore store = mock(DeadLetterStore.class,
					delegatesTo(new EmbeddedDeadLetterStore(files, 10, "gobridge.mqtt.")));
			IntStream.range(0, 10).forEach((i) -> store.write(DeadLetterFixture.letter(i)).join());
			doReturn(true, true, false).when(store).hold();
			AtomicLong time = new AtomicLong();
			Redrive twoSeconds = (deadLetter) -> {
				time.addAndGet(TimeUnit.SECONDS.toNanos(2));
				return CompletableFuture.completedFuture(null);
			};
			DeadLetterRun run = FixedSessions
				.deadLetters(List.of(store), Map.of("default", twoSeconds), (filter) -> (topic) -> true, Runnable::run,
						InstantSource.system(), time::get)
				.redriveAll(DeadLetterFilter.ALL, 1000)
				.join();
			assertThat(run.state()).isEqualTo(DeadLetterRun.State.FAILED);
			assertThat(run.message()).isEqualTo("Another instance has taken over");
			assertThat(run.succeeded()).isEqualTo(4);
			assertThat(store.count()).isEqualTo(6);
		}
	}

}
