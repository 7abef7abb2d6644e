package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Injects faults other than a power loss into a {@link PowerLossDisk}: limited space, I/O
 * errors and hanging operations. No fault is active at first. Thread-safe.
 */
public final class DiskFaults {

	private static final int BLOCK = 4096;

	private static final long UNLIMITED = 1L << 50;

	private final Path root;

	private final FileKeys keys;

	private final List<BadRange> badRanges = new CopyOnWriteArrayList<>();

	private final AtomicLong bytesRead = new AtomicLong();

	private final AtomicLong spaceQueries = new AtomicLong();

	private final AtomicLong failedReads = new AtomicLong();

	private final AtomicLong refusedWrites = new AtomicLong();

	private volatile Predicate<Operation> failsNext = (operation) -> false;

	private volatile long size = UNLIMITED;

	private volatile boolean sizeHidden;

	private volatile long occupied;

	private volatile boolean failing;

	private volatile boolean readsFailing;

	private volatile String directorySyncError;

	private volatile Hang hang;

	DiskFaults(Path root, FileKeys keys) {
		this.root = root;
		this.keys = keys;
	}

	/** Limits the disk to the given size. Files take whole blocks of 4 KB. */
	public void limitTo(long bytes) {
		this.size = bytes;
		this.sizeHidden = false;
	}

	/**
	 * Limits the disk as a quota does: writes beyond the limit fail, but the reported
	 * usable space stays unlimited.
	 */
	public void limitByQuotaTo(long bytes) {
		this.size = bytes;
		this.sizeHidden = true;
	}

	/** Uses up all remaining space, as another process might. */
	public void fillUp() {
		this.occupied += free();
	}

	/** Frees the space that {@link #fillUp()} has used up. */
	public void makeRoom() {
		this.occupied = 0;
	}

	/** Returns the free space in bytes. */
	public long free() {
		if (this.size == UNLIMITED) {
			return UNLIMITED;
		}
		// Collect the sizes by file key, so that a file with two hard links counts once.
		Map<Object, Long> sizes = new HashMap<>();
		try {
			Files.walkFileTree(this.root, new SimpleFileVisitor<>() {

				@Override
				public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
					sizes.put(DiskFaults.this.keys.of(file), wholeBlocks(attributes.size()));
					return FileVisitResult.CONTINUE;
				}

				@Override
				public FileVisitResult visitFileFailed(Path file, IOException failure) {
					// Another thread has deleted the file during the walk.
					return FileVisitResult.CONTINUE;
				}

			});
			long used = sizes.values().stream().mapToLong(Long::longValue).sum();
			return Math.max(0, this.size - this.occupied - used) / BLOCK * BLOCK;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Reads that touch these bytes fail, until the file is deleted or replaced. */
	public void failReads(Path file, long from, long length) {
		this.badRanges.add(new BadRange(this.keys.of(file), from, from + length));
	}

	/** Every read of a file's content fails, while writes succeed. */
	public void failAllReads() {
		this.readsFailing = true;
	}

	/** Makes every operation fail, including the check whether a file exists. */
	public void failEverything() {
		this.failing = true;
	}

	/**
	 * Makes the sync of a directory fail with the given message, such as "Input/output
	 * error".
	 */
	public void failDirectorySyncs(String error) {
		this.directorySyncError = error;
	}

	/**
	 * Ends the injected failures, except those of {@link #failWhen}. Size limits and
	 * hangs stay.
	 */
	public void heal() {
		this.badRanges.clear();
		this.failing = false;
		this.readsFailing = false;
		this.directorySyncError = null;
	}

	/** Makes operations of one kind block until the returned {@link Hang} is closed. */
	public Hang hang(Operation operation) {
		this.hang = new Hang(operation, new CompletableFuture<>(), new CompletableFuture<>());
		return this.hang;
	}

	/**
	 * Makes each operation fail for which the condition is true. {@link #heal()} does not
	 * reset the condition.
	 */
	public void failWhen(Predicate<Operation> condition) {
		this.failsNext = condition;
	}

	/**
	 * How many reads have failed because of {@link #failReads} or
	 * {@link #failAllReads()}.
	 */
	public long failedReads() {
		return this.failedReads.get();
	}

	/** How many writes found no room. */
	public long refusedWrites() {
		return this.refusedWrites.get();
	}

	/** How many bytes were read so far. */
	public long bytesRead() {
		return this.bytesRead.get();
	}

	/** How often the usable space was asked for. */
	public long spaceQueries() {
		return this.spaceQueries.get();
	}

	void before(Operation operation) throws IOException {
		Hang current = this.hang;
		if (current != null && current.operation() == operation) {
			current.reached().complete(null);
			current.over().join();
		}
		if (this.failsNext.test(operation) || this.failing) {
			throw inputOutputError();
		}
	}

	void beforeDirectorySync() throws IOException {
		String error = this.directorySyncError;
		if (error != null) {
			throw new IOException(error);
		}
	}

	void beforeRead(Object file, long from, int length) throws IOException {
		before(Operation.READ);
		if (this.readsFailing || this.badRanges.stream()
			.anyMatch((range) -> range.file().equals(file) && from < range.to() && from + length > range.from())) {
			this.failedReads.incrementAndGet();
			throw inputOutputError();
		}
		this.bytesRead.addAndGet(length);
	}

	/** Removes the unreadable byte ranges of a file that is deleted or replaced. */
	void forget(Object file) {
		this.badRanges.removeIf((range) -> range.file().equals(file));
	}

	static long wholeBlocks(long bytes) {
		return (bytes + BLOCK - 1) / BLOCK * BLOCK;
	}

	IOException refuseWrite() {
		this.refusedWrites.incrementAndGet();
		return new IOException("No space left on device");
	}

	private static IOException inputOutputError() {
		return new IOException("Input/output error");
	}

	FileStore volume() {
		return new Volume();
	}

	/** The kinds of file operation that can fail or hang. */
	public enum Operation {

		READ, WRITE, SYNC, OPEN, RENAME, DELETE, INSPECT

	}

	/**
	 * A hang of file operations, which lasts until it is closed.
	 *
	 * @param operation the kind of operation that blocks
	 * @param reached completes when the first thread blocks
	 * @param over completes when the blocked threads may continue
	 */
	public record Hang(Operation operation, CompletableFuture<Void> reached,
			CompletableFuture<Void> over) implements AutoCloseable {

		@Override
		public void close() {
			this.over.complete(null);
		}

	}

	private record BadRange(Object file, long from, long to) {
	}

	private final class Volume extends FileStore {

		@Override
		public long getTotalSpace() {
			return DiskFaults.this.sizeHidden ? UNLIMITED : DiskFaults.this.size;
		}

		@Override
		public long getUsableSpace() throws IOException {
			before(Operation.INSPECT);
			DiskFaults.this.spaceQueries.incrementAndGet();
			return DiskFaults.this.sizeHidden ? UNLIMITED : free();
		}

		@Override
		public long getUnallocatedSpace() throws IOException {
			return getUsableSpace();
		}

		@Override
		public String name() {
			return "faulty";
		}

		@Override
		public String type() {
			return "faulty";
		}

		@Override
		public boolean isReadOnly() {
			return false;
		}

		@Override
		public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
			return false;
		}

		@Override
		public boolean supportsFileAttributeView(String name) {
			return false;
		}

		@Override
		public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> type) {
			return null;
		}

		@Override
		public Object getAttribute(String attribute) {
			throw new UnsupportedOperationException();
		}

	}

}
