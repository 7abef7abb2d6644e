package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.runtime.Closeables;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other processes out of a directory, with a lock on a separate file, because
 * compaction replaces the store's file. The operating system releases the lock when the
 * process ends, however that happens.
 */
final class StoreLock {

	static final String NAME = "gobridge.lock";

	/**
	 * The directories that this process has locked. Checked before opening the file,
	 * because closing any channel of a file releases all locks that the process has on
	 * it.
	 */
	private static final Map<Path, LockHolder> HELD = new ConcurrentHashMap<>();

	/**
	 * The locked byte lies behind the content, which some systems would otherwise hide
	 * from other processes. It is part of the range that locks of format 1 take.
	 */
	private static final long LOCKED_BYTE = 1 << 30;

	private static final int MAX_CONTENT = 1 << 20;

	/** The locks that are held for more than a check. */
	private static final Map<Path, StoreLock> SIGNED = new ConcurrentHashMap<>();

	private final Path directory;

	private final FileChannel channel;

	/** No other file gets it while the channel is open. Windows has none. */
	private final @Nullable Object fileKey;

	/** Whom the file named when {@link #acquire} overwrote it, until it names another. */
	private volatile @Nullable StoreOwner previous;

	private StoreLock(Path directory, FileChannel channel) throws IOException {
		this.fileKey = fileKeyIn(directory);
		this.directory = directory;
		this.channel = channel;
	}

	/** Locks a directory in the name of this process, creating it if necessary. */
	static StoreLock acquire(Path directory, StoreFailures failures) throws IOException {
		Attempt attempt = tryAcquire(directory);
		StoreLock lock = attempt.orThrow(failures);
		lock.previous = attempt.named().owner();
		lock.sign(null);
		return lock;
	}

	/** Locks a directory if it is free, and leaves the content of the file as it is. */
	static Attempt tryAcquire(Path directory) throws IOException {
		create(directory.toAbsolutePath());
		Path real = directory.toRealPath();
		LockHolder here = HELD.putIfAbsent(real, LockHolder.inThisProcess(null));
		if (here != null) {
			return new Attempt(null, here);
		}
		StoreLock lock = null;
		try {
			Attempt attempt = lock(real);
			lock = attempt.lock();
			return attempt;
		}
		finally {
			if (lock == null) {
				HELD.remove(real);
			}
		}
	}

	/** Who has locked a directory, or {@code null} if it is free. Creates nothing. */
	static @Nullable LockHolder holderOf(Path directory) throws IOException {
		if (!Files.exists(directory.resolve(NAME))) {
			return null;
		}
		Attempt attempt = tryAcquire(directory);
		StoreLock lock = attempt.lock();
		if (lock == null) {
			return attempt.named();
		}
		lock.release();
		return null;
	}

	/** Whom the lock of a free directory names, if anybody. Creates nothing. */
	static @Nullable StoreOwner lastOwnerOf(Path directory) throws IOException {
		if (!Files.exists(directory.resolve(NAME))) {
			return null;
		}
		Attempt attempt = tryAcquire(directory);
		StoreLock lock = attempt.lock();
		if (lock == null) {
			return null;
		}
		lock.release();
		return attempt.named().owner();
	}

	/** Names the owner in the lock of a directory, if this process holds that. */
	static void sign(Path directory, StoreOwner owner) {
		try {
			StoreLock lock = SIGNED.get(directory.toRealPath());
			if (lock != null) {
				lock.previous = null;
				lock.sign(owner);
			}
		}
		catch (IOException ex) {
			// A directory that is gone has no lock to sign.
		}
	}

	/** Each new level has to be durable, or the files below it are lost with it. */
	private static void create(Path directory) throws IOException {
		Path parent = directory.getParent();
		if (parent != null && !Files.isDirectory(directory)) {
			create(parent);
			Files.createDirectories(directory);
			try {
				StoreIo.forceDirectory(parent);
			}
			catch (IOException ex) {
				// Or the next attempt would take it for durable.
				StoreIo.deleteQuietly(directory);
				throw ex;
			}
		}
	}

	private static Attempt lock(Path directory) throws IOException {
		FileChannel channel = FileChannel.open(directory.resolve(NAME), StandardOpenOption.CREATE,
				StandardOpenOption.READ, StandardOpenOption.WRITE);
		StoreLock lock = null;
		try {
			lock = isLocked(channel) ? new StoreLock(directory, channel) : null;
			return new Attempt(lock, read(channel));
		}
		finally {
			if (lock == null) {
				channel.close();
			}
		}
	}

	private static boolean isLocked(FileChannel channel) throws IOException {
		try {
			return channel.tryLock(LOCKED_BYTE, 1, false) != null;
		}
		catch (OverlappingFileLockException ex) {
			return false;
		}
	}

	private static LockHolder read(FileChannel channel) {
		try {
			ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(channel.size(), MAX_CONTENT));
			channel.read(bytes, 0);
			return LockHolder.decode(new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII));
		}
		catch (IOException ex) {
			return LockHolder.UNKNOWN;
		}
	}

	/**
	 * Whether the directory no longer has the locked file, even if another process has
	 * created a new one. Nothing else shows that: writes to deleted files succeed.
	 */
	boolean isGone() {
		try {
			return (this.fileKey != null) ? !this.fileKey.equals(fileKeyIn(this.directory)) : !overlapsOwnLock();
		}
		catch (NoSuchFileException ex) {
			return true;
		}
		catch (IOException ex) {
			// Windows may keep the name of a deleted file that is open, and deny access.
			// Any other error is left for the writes to report.
			return this.fileKey == null && ex instanceof AccessDeniedException;
		}
	}

	private static @Nullable Object fileKeyIn(Path directory) throws IOException {
		return Files.readAttributes(directory.resolve(NAME), BasicFileAttributes.class).fileKey();
	}

	/**
	 * The JVM knows its locks by the identity of their files. This is only for Windows,
	 * where closing a second channel does not release the lock.
	 */
	private boolean overlapsOwnLock() throws IOException {
		try (FileChannel named = FileChannel.open(this.directory.resolve(NAME), StandardOpenOption.READ)) {
			named.tryLock(LOCKED_BYTE, 1, true);
			return false;
		}
		catch (OverlappingFileLockException ex) {
			return true;
		}
	}

	/** Records who has the lock, for the next process. */
	void sign(@Nullable StoreOwner owner) {
		LockHolder holder = LockHolder.inThisProcess(owner);
		if (SIGNED.put(this.directory, this) == this && holder.equals(HELD.get(this.directory))) {
			return;
		}
		HELD.put(this.directory, holder);
		// An interrupt would close the channel, and so release the lock.
		boolean interrupted = Thread.interrupted();
		try {
			this.channel.truncate(0);
			this.channel.write(ByteBuffer.wrap(LockHolder.encode(ProcessHandle.current().pid(), owner)), 0);
		}
		catch (IOException ex) {
			// A full disk must not keep the store from opening.
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	void release() {
		// A process that has only looked, or has failed to start, is no new owner.
		StoreOwner previous = this.previous;
		if (previous != null && this.channel.isOpen()) {
			sign(previous);
		}
		// The operating system releases the lock even if the close fails.
		Closeables.closeQuietly(this.channel);
		SIGNED.remove(this.directory);
		HELD.remove(this.directory);
	}

	/**
	 * The result of an attempt to lock.
	 *
	 * @param lock the lock, or {@code null} if it is in use
	 * @param named who holds it, or else who held it last
	 */
	record Attempt(@Nullable StoreLock lock, LockHolder named) {

		StoreLock orThrow(StoreFailures failures) {
			if (this.lock == null) {
				throw failures.inUse(this.named);
			}
			return this.lock;
		}

	}

}
