package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.SharedVolume;

import org.springframework.util.function.ThrowingSupplier;

/** Where the inboxes of a test are: on a disk, or in a database. */
interface Medium extends AutoCloseable {

	/** Returns a new, empty directory. */
	Path create();

	/**
	 * Returns the directory as a restarted process, or the next leading replica, would
	 * open it.
	 */
	Path reopen(Path directory);

	/** Returns a new directory with copies of the given directory's current files. */
	default Path copy(Path directory) throws IOException {
		Path copy = create();
		try (Stream<Path> files = Files.list(directory)) {
			for (Path file : files.toList()) {
				Files.write(copy.resolve(file.getFileName().toString()), Files.readAllBytes(file));
			}
		}
		return copy;
	}

	@Override
	void close();

	record Disk(Path root) implements Medium {

		@Override
		public Path create() {
			return ThrowingSupplier.of(() -> Files.createTempDirectory(this.root, "inbox")).get();
		}

		@Override
		public Path reopen(Path directory) {
			return directory;
		}

		@Override
		public void close() {
		}

	}

	/**
	 * Keeps inboxes in a database. Each reopening is a takeover by a new leader, and a
	 * tenth of the statements fail at random.
	 */
	final class Database implements Medium {

		private final DatabaseKind kind;

		private final Map<FileSystem, StoredInbox> inboxes = new IdentityHashMap<>();

		Database(DatabaseKind kind) {
			this.kind = kind;
		}

		@Override
		public Path create() {
			StoredInbox inbox = new StoredInbox(this.kind);
			inbox.statements.failAtRandom(new Random(this.inboxes.size()), 10);
			return lead(inbox);
		}

		@Override
		public Path reopen(Path directory) {
			SharedVolume.of(directory).flush();
			return lead(this.inboxes.get(directory.getFileSystem()));
		}

		private Path lead(StoredInbox inbox) {
			Path directory = inbox.takeOver().directory();
			this.inboxes.put(directory.getFileSystem(), inbox);
			return directory;
		}

		@Override
		public void close() {
			this.inboxes.values().forEach(StoredInbox::delete);
		}

	}

}
