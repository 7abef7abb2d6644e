package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.Runbook;
import org.jspecify.annotations.Nullable;

import org.springframework.util.FileSystemUtils;

/**
 * A directory of {@link FrameFile}s that this process has locked. Internal.
 */
public final class StoreDirectory {

	/** The remedy for a full disk. */
	public static final String MAKE_ROOM = "Make room; no restart is needed.";

	private static final int COPY_PIECE = 1 << 20;

	private final ReadErrors readErrors = new ReadErrors();

	private final StoreFailures failures;

	/** Frees the directory for other processes. */
	private final Runnable release;

	private final BooleanSupplier gone;

	private StoreDirectory(StoreFailures failures, Runnable release, BooleanSupplier gone) {
		this.gone = gone;
		this.failures = failures;
		this.release = release;
	}

	/**
	 * Locks a directory, creating it if necessary. On a {@link SharedVolume}, the lease
	 * is the lock.
	 * @param directory the directory
	 * @param keys the prefix of the session's property keys, for error messages
	 * @return the directory, to be released after use
	 * @throws StoreException if it is in use or not accessible
	 */
	public static StoreDirectory lock(Path directory, String keys) {
		StoreFailures failures = new StoreFailures(directory, keys);
		SharedVolume shared = SharedVolume.of(directory);
		if (shared != null) {
			return new StoreDirectory(failures, shared::flush, () -> false);
		}
		try {
			StoreLock lock = StoreLock.acquire(directory, failures);
			return new StoreDirectory(failures, lock::release, lock::isGone);
		}
		catch (IOException ex) {
			throw failures.io("opened", ex);
		}
	}

	/** Names the owner in the lock file of a directory that this process has locked. */
	public static void sign(Path directory, StoreOwner owner) {
		StoreLock.sign(directory, owner);
	}

	/**
	 * Returns the application that has last used a directory, or {@code null} if that is
	 * unknown or the directory is in use. Takes the lock briefly.
	 */
	public static @Nullable String applicationOf(Path directory) {
		try {
			StoreOwner owner = StoreLock.lastOwnerOf(directory);
			return (owner != null) ? owner.application() : null;
		}
		catch (IOException ex) {
			// Opening the directory fails in the same way, and says why.
			return null;
		}
	}

	/** The volume that replicas share, or {@code null} if the directory is on a disk. */
	public @Nullable SharedVolume shared() {
		return SharedVolume.of(path());
	}

	/**
	 * Checks on disk whether the directory was deleted, moved or replaced since it was
	 * locked.
	 */
	public boolean isGone() {
		return this.gone.getAsBoolean();
	}

	/**
	 * Creates the exception for a directory that {@link #isGone is gone}, with advice for
	 * the operator.
	 */
	public static StoreException explainGone(Path directory) {
		return new StoreException(StoreException.Kind.IO, directory.toString(),
				"is gone: the directory or its files were deleted, moved or replaced while in use",
				"Restart the application. If the directory was only moved, put it back before the start; otherwise what "
						+ "it held is lost, and the session may need a ledger.baseline. " + Runbook.STORE_DAMAGED,
				null);
	}

	/** Returns the path of the locked directory. */
	public Path path() {
		return this.failures.directory();
	}

	/**
	 * Reads the {@link FrameFile#salt() salt} of a file's checksums from its preamble.
	 * @param file a file of this directory
	 * @param format the expected format
	 * @return the salt, or {@code null} if the preamble is damaged
	 * @throws IOException if it cannot be read
	 * @throws StoreException if a later version wrote it
	 */
	public @Nullable Long salt(Path file, FrameFile.Format format) throws IOException {
		StorePreamble.Identity identity = identity(file, format);
		return (identity != null) ? identity.salt() : null;
	}

	/** Whether the preamble of a file is intact, and has exactly this format version. */
	public boolean hasVersion(Path file, FrameFile.Format format) throws IOException {
		StorePreamble.Identity identity = identity(file, format);
		return identity != null && identity.version() == format.version();
	}

	private StorePreamble.@Nullable Identity identity(Path file, FrameFile.Format format) throws IOException {
		try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
			byte[] preamble = new byte[(int) Math.min(FrameFile.START, channel.size())];
			if (!this.readErrors.read(file, channel, preamble, 0)) {
				return null;
			}
			return StorePreamble.read(channel, format, String.valueOf(file.getFileName()), this.failures);
		}
		catch (StoreException ex) {
			if (ex.getKind() != StoreException.Kind.CORRUPT) {
				throw ex;
			}
			return null;
		}
	}

	/** Opens a file whose salt is known, without reading its preamble. */
	public FrameFile open(Path file, long salt) throws IOException {
		FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
		return new FrameFile(channel, salt, (bytes, at) -> this.readErrors.read(file, channel, bytes, at));
	}

	/** The handler of bad sectors in this directory's files. */
	public ReadErrors readErrors() {
		return this.readErrors;
	}

	/**
	 * Copies a file, with zeros in place of the sectors that {@link ReadErrors} has given
	 * up.
	 */
	public void copy(Path from, Path to) throws IOException {
		try (FileChannel source = FileChannel.open(from, StandardOpenOption.READ);
				FileChannel target = FileChannel.open(to,
						Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), StoreIo.onlyForTheOwner(to))) {
			long size = source.size();
			for (long at = 0; at < size; at += COPY_PIECE) {
				byte[] piece = new byte[(int) Math.min(COPY_PIECE, size - at)];
				this.readErrors.read(from, source, piece, at);
				StoreIo.write(target, ByteBuffer.wrap(piece), at);
			}
			target.force(false);
		}
	}

	/** Renames a file atomically. That is durable after {@link #sync()}. */
	public void rename(Path from, Path to) throws IOException {
		StoreIo.rename(from, to);
		this.readErrors.forget(to);
	}

	/** Syncs the directory, which makes created and renamed files durable. */
	public void sync() throws IOException {
		StoreIo.forceDirectory(path());
	}

	/** Renames a file atomically and durably. After a failure it may have either name. */
	public void replace(Path from, Path to) throws IOException {
		rename(from, to);
		sync();
	}

	/**
	 * Wraps an I/O failure in an exception that says what it means and how to fix it. The
	 * action is a past participle, such as "opened".
	 */
	public StoreException explain(String action, IOException failure) {
		return this.failures.io(action, failure);
	}

	/**
	 * Deletes a directory durably, under its lock. The directory need not exist.
	 * @param first runs under the lock, before any file is deleted
	 * @throws StoreException if it is in use or not accessible
	 */
	public static void delete(Path directory, Runnable first) {
		if (Files.notExists(directory)) {
			first.run();
			return;
		}
		StoreDirectory locked = lock(directory, "gobridge.mqtt.");
		try {
			try (Stream<Path> files = Files.list(directory)) {
				first.run();
				for (Path file : files.filter((each) -> !each.endsWith(StoreLock.NAME)).toList()) {
					FileSystemUtils.deleteRecursively(file);
				}
			}
			finally {
				// Release the lock before deleting its file. While a deleted file is
				// open, Windows may keep it, and then cannot delete its directory.
				locked.release();
			}
			Files.delete(directory.resolve(StoreLock.NAME));
			Files.delete(directory);
			StoreIo.forceDirectory(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
		}
		catch (IOException ex) {
			throw locked.explain("deleted", ex);
		}
	}

	/** Frees the directory for other processes. */
	public void release() {
		this.release.run();
	}

}
