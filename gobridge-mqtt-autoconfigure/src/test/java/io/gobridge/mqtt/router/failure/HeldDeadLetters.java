package io.gobridge.mqtt.router.failure;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import org.jspecify.annotations.Nullable;

/**
 * A store whose writes end when the test says so.
 */
public class HeldDeadLetters implements DeadLetterStore {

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

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		throw new UnsupportedOperationException("the router only writes");
	}

	@Override
	public Optional<DeadLetter> find(String id) {
		throw new UnsupportedOperationException("the router only writes");
	}

	@Override
	public boolean delete(String id) {
		throw new UnsupportedOperationException("the router only writes");
	}

	@Override
	public long count() {
		throw new UnsupportedOperationException("the router only writes");
	}

}
