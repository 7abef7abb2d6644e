package io.gobridge.mqtt.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests when {@link CallerThreads} adds a thread. The tests run its checks. */
@Timeout(60)
class CallerThreadsGrowthTests {

	private final Queue<Runnable> checks = new ConcurrentLinkedQueue<>();

	private final String name = UUID.randomUUID().toString();

	private final CallerThreads callers = new CallerThreads((work) -> Threads.start(this.name, null, work),
			this.checks::add);

	private final List<Pipe> pipes = new ArrayList<>();

	private final AtomicInteger begun = new AtomicInteger();

	@AfterEach
	void endReads() throws IOException {
		for (Pipe pipe : this.pipes) {
			pipe.sink().close();
		}
	}

	@Test
	void aCallbackThatWaitsForInputDelaysTheNextByASecondOfChecks() throws IOException {
		submitReads(2);
		awaitBegun(1);
		check(CallerThreads.STALLED_CHECKS - 1);
		assertThat(threads()).hasSize(1);
		check(1);
		awaitBegun(2);
	}

	@Test
	void shorterCallbacksStayOnOneThreadHoweverLongTheyTakeTogether() throws IOException {
		submitReads(5);
		for (int i = 0; i < 4; i++) {
			awaitBegun(i + 1);
			check(CallerThreads.STALLED_CHECKS - 1);
			this.pipes.get(i).sink().close();
		}
		assertThat(threads()).hasSize(1);
	}

	@Test
	void callbacksThatWaitForInputGetABoundedNumberOfThreads() throws IOException {
		submitReads(CallerThreads.MAX_RUNNING + 1);
		for (int i = 1; i <= CallerThreads.MAX_RUNNING; i++) {
			awaitBegun(i);
			check(CallerThreads.STALLED_CHECKS);
		}
		check(10 * CallerThreads.STALLED_CHECKS);
		assertThat(threads()).hasSize(CallerThreads.MAX_RUNNING);
	}

	@Test
	void callbacksThatWaitForEachOtherGetAThreadAtEachCheckBeyondTheBound() throws Exception {
		CompletableFuture<Void> last = new CompletableFuture<>();
		int count = CallerThreads.MAX_RUNNING + 2;
		for (int i = 0; i < count; i++) {
			this.callers.execute(() -> {
				this.begun.incrementAndGet();
				last.join();
			});
		}
		this.callers.execute(() -> last.complete(null));
		for (int i = 1; i <= count; i++) {
			awaitBegun(i);
			await().pollInterval(Duration.ofMillis(1))
				.until(() -> threads().allMatch((thread) -> thread.getState() == Thread.State.WAITING));
			check(1);
		}
		await().until(last::isDone);
	}

	@Test
	void callbacksReturnToOneThreadAfterASecondWithoutWaiting() throws IOException {
		submitReads(2);
		awaitBegun(1);
		check(CallerThreads.STALLED_CHECKS);
		awaitBegun(2);
		endReads();
		await().pollInterval(Duration.ofMillis(1)).until(() -> threads().findAny().isEmpty());
		while (!this.checks.isEmpty()) {
			check(1);
		}
		submitReads(2);
		assertThat(threads()).hasSize(1);
	}

	@Test
	void aShortageOfThreadsAddsNone() throws IOException {
		try (ThreadShortage shortage = new ThreadShortage()) {
			shortage.begin();
			submitReads(3);
			check(2 * CallerThreads.STALLED_CHECKS);
		}
		awaitBegun(1);
		assertThat(threads()).hasSize(1);
	}

	/** A thread that reads a pipe is runnable, like one that waits for a database. */
	private void submitReads(int count) throws IOException {
		for (int i = 0; i < count; i++) {
			Pipe pipe = Pipe.open();
			this.pipes.add(pipe);
			this.callers.execute(() -> {
				try (Pipe.SourceChannel source = pipe.source()) {
					this.begun.incrementAndGet();
					source.read(ByteBuffer.allocate(1));
				}
				catch (IOException ex) {
					throw new UncheckedIOException(ex);
				}
			});
		}
	}

	private void awaitBegun(int count) {
		await().pollInterval(Duration.ofMillis(1)).until(() -> this.begun.get() == count);
	}

	private void check(int times) {
		for (int i = 0; i < times; i++) {
			this.checks.remove().run();
		}
	}

	private Stream<Thread> threads() {
		return Thread.getAllStackTraces().keySet().stream().filter((thread) -> thread.getName().contains(this.name));
	}

}
