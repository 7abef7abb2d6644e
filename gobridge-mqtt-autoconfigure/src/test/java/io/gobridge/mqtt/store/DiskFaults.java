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
 * What goes wrong on a {@link PowerLossDisk} while it has power. At first nothing does.
 * Safe for any thread.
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

	/** Makes it a volume of this size. Files take whole blocks of 4 KB. */
	public void limitTo(long bytes) {
		this.size = bytes;
		this.sizeHidden = false;
	}

	/** The same as a quota, which the usable space does not show. */
	public void limitByQuotaTo(long bytes) {
		this.size = bytes;
		this.sizeHidden = true;
	}

	/** Something else takes all the room that is left now. */
	public void fillUp() {
		this.occupied += free();
	}

	/** Gives back what {@link #fillUp()} took. */
	public void makeRoom() {
		this.occupied = 0;
	}

	/** The bytes that files can still take. */
	public long free() {
		if (this.size == UNLIMITED) {
			return UNLIMITED;
		}
		// By key, since a file may have two names.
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
					// Another thread has deleted it.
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

	/** Every operation fails, including the question whether a file exists. */
	public void failEverything() {
		this.failing = true;
	}

	/** The sync of a directory fails with the text of an error number. */
	public void failDirectorySyncs(String error) {
		this.directorySyncError = error;
	}

	/** Ends all failures. The size stays. */
	public void heal() {
		this.badRanges.clear();
		this.failing = false;
		this.readsFailing = false;
		this.directorySyncError = null;
	}

	/** Operations of one kind block their thread until the result is closed. */
	public Hang hang(Operation operation) {
		this.hang = new Hang(operation, new CompletableFuture<>(), new CompletableFuture<>());
		return this.hang;
	}

	/** Asked before each operation, also after {@link #heal()}. */
	public void failWhen(Predicate<Operation> condition) {
		this.failsNext = condition;
	}

	/** How many reads met a bad range, or {@link #failAllReads()}. */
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

	/** Ends the bad ranges of a file that is deleted or replaced. */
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

	/** The kinds of operation. */
	public enum Operation {

		READ, WRITE, SYNC, OPEN, RENAME, DELETE, INSPECT

	}

	/**
	 * Operations that hang.
	 *
	 * @param operation their kind
	 * @param reached completes when a thread hangs
	 * @param over completes when they continue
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
