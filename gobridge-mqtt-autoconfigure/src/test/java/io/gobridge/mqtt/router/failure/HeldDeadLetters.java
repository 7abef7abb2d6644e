package io.gobridge.mqtt.router.failure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.harness.WriteOnlyDeadLetters;

/**
 * A store whose writes end when the test says so.
 */
public class HeldDeadLetters implements WriteOnlyDeadLetters {

	public final List<DeadLetter> records = new ArrayList<>();

	public final List<CompletableFuture<Void>> writes = new ArrayList<>();

	private final Runnable onWrite;

	public HeldDeadLetters() {
		this(() -> {
		});
	}

	/**
	 * Keeps dead letters.
	 * @param onWrite run by whoever writes
	 */
	public HeldDeadLetters(Runnable onWrite) {
		this.onWrite = onWrite;
	}

	@Override
	public CompletableFuture<Void> write(DeadLetter deadLetter) {
		this.onWrite.run();
		CompletableFuture<Void> write = new CompletableFuture<>();
		this.records.add(deadLetter);
		this.writes.add(write);
		return write;
	}

	public void complete(int write) {
		this.writes.get(write).complete(null);
	}

	public void fail(int write) {
		this.writes.get(write).completeExceptionally(new IllegalStateException("disk full"));
	}

}
