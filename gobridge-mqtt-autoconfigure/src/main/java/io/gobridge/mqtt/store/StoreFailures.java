package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.store.StoreException.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Explains a failure of the embedded store and what to do about it.
 */
final class StoreFailures {

	/** Java gives no error code, and the usable space shows no quota or size limit. */
	private static final List<String> FULL_TEXTS = List.of("no space left", "quota exceeded", "not enough space",
			"file too large");

	private final Path directory;

	private final String keys;

	private final String elsewhere;

	/**
	 * Creates it.
	 * @param keys the prefix of the session's property keys
	 */
	StoreFailures(Path directory, String keys) {
		this.directory = directory;
		this.keys = keys;
		this.elsewhere = "or let " + keys + "store.path name another directory";
	}

	Path directory() {
		return this.directory;
	}

	StoreException inUse(LockHolder holder) {
		return failure(Kind.IN_USE, "is in use by " + holder,
				"Stop the other one. If this one is to replace it, set " + this.keys + "store.on-locked=wait: it then "
						+ "starts, and takes over when the other one stops. To run both, give each a directory of its "
						+ "own with " + this.keys + "store.path. Several instances that must share one history need a "
						+ "database: " + this.keys + "ledger.store=jdbc and " + this.keys + "dead-letter.store=jdbc.",
				null);
	}

	StoreException stranger(LockHolder holder, StoreOwner own) {
		return failure(Kind.IN_USE, "is in use by " + holder,
				"Stop the other one first, or give each a directory of its own with " + this.keys + "store.path. "
						+ this.keys + "store.on-locked=wait takes over only from the same application with the same "
						+ "client identifiers, and this is " + own + ".",
				null);
	}

	StoreException standingBy(LockHolder holder) {
		return failure(Kind.IN_USE, "is in use by " + holder + ", and this instance stands by",
				"Ask the active instance, or try again after the takeover.", null);
	}

	StoreException notTakenOver() {
		return failure(Kind.IN_USE, "was not taken over by this instance",
				"The session's health and the log say why. Correct that, and restart the application.", null);
	}

	StoreException corrupt(String what) {
		return failure(Kind.CORRUPT, "is damaged: " + what,
				"Nothing was changed. Restore the file " + StoreFile.NAME + " from a backup. Or move that file away, "
						+ "but not the directory, which may hold an inbox. Without the file, its dead letters, stored "
						+ "retries and outbox messages are lost, and sessions ask for a baseline. "
						+ Runbook.STORE_DAMAGED,
				null);
	}

	StoreException unknownFormat(int format) {
		return failure(Kind.UNKNOWN_FORMAT, "has the format " + format + ", which this version does not know",
				"Nothing was changed. Run the version that wrote it or a later one, " + this.elsewhere + ".", null);
	}

	StoreException closed() {
		return failure(Kind.CLOSED, "is closed", "It is open as long as the application context.", null);
	}

	StoreException io(String action, IOException ex) {
		if (SharedVolume.of(this.directory) != null) {
			return failure(Kind.IN_USE, "could not be " + action + ": " + ex.getMessage(),
					"The replica that leads next continues from what is stored.", ex);
		}
		String text = (ex.getMessage() != null) ? ex.getMessage().toLowerCase(Locale.ROOT) : "";
		if (text.contains("read-only file system") || isReadOnly()) {
			return failure(Kind.ACCESS_DENIED, "could not be " + action + ": the file system is read-only",
					"Mount a writable volume there, " + this.elsewhere + ".", ex);
		}
		if (ex instanceof AccessDeniedException || text.contains("permission denied")) {
			return failure(Kind.ACCESS_DENIED, "could not be " + action + ": permission denied",
					"Let the user '" + System.getProperty("user.name") + "' write there, " + this.elsewhere + ".", ex);
		}
		if (ex instanceof FileAlreadyExistsException || ex instanceof NotDirectoryException
				|| text.contains("not a directory")) {
			return failure(Kind.ACCESS_DENIED,
					"could not be " + action + ": there is a file where the directory should be",
					"Move the file away, " + this.elsewhere + ".", ex);
		}
		if (FULL_TEXTS.stream().anyMatch(text::contains) || lacksRoomForAWrite()) {
			return failure(Kind.FULL, "could not be " + action + ": the disk or the quota is full",
					"Make room on its volume. " + Runbook.STORE_FULL, ex);
		}
		String reason = (ex instanceof FileSystemException failed && failed.getReason() != null) ? failed.getReason()
				: ex.toString();
		return failure(Kind.IO, "could not be " + action + ": " + reason,
				"Check the file system, " + this.elsewhere + ".", ex);
	}

	/** Asks the volume, since the text of a failure is in the system's language. */
	private boolean isReadOnly() {
		Path existing = this.directory;
		while (existing != null && !Files.exists(existing)) {
			existing = existing.getParent();
		}
		try {
			return existing != null && Files.getFileStore(existing).isReadOnly();
		}
		catch (IOException ex) {
			return false;
		}
	}

	/**
	 * Whether the volume has less room than one write. A system may refuse a whole write
	 * that does not fit, so a full disk can have some bytes free.
	 */
	private boolean lacksRoomForAWrite() {
		try {
			FileStore volume = Files.getFileStore(this.directory);
			return volume.getTotalSpace() > 0 && volume.getUsableSpace() < StoreIo.PIECE;
		}
		catch (IOException ex) {
			return false;
		}
	}

	StoreException unexpected(Throwable ex) {
		return failure(Kind.IO, "failed: " + ex.getClass().getName(), "It is opened again by the next operation.", ex);
	}

	StoreException failure(Kind kind, String problem, String remedy, @Nullable Throwable cause) {
		return new StoreException(kind, this.directory.toString(), problem, remedy, cause);
	}

}
