package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A small set of text records in a subdirectory of the store directory. Each record is
 * one file, whose name is the SHA-256 of its content. A file never changes, so processes
 * share the set without the lock of the directory. All methods wait for the disk, and
 * throw {@link StoreException}. Internal.
 */
public final class RecordFiles {

	private static final Pattern NAME = Pattern.compile("[0-9a-f]{64}");

	private final Path store;

	private final Path directory;

	private final StoreFailures failures;

	/**
	 * Creates the set without touching any file.
	 * @param store the store directory
	 * @param name the directory of the set within it
	 * @param keys the prefix of the session's property keys, for error messages
	 */
	public RecordFiles(Path store, String name, String keys) {
		this.store = store.toAbsolutePath();
		this.directory = this.store.resolve(name);
		this.failures = new StoreFailures(this.directory, keys);
	}

	/** The directory of the set, which is created with the first record. */
	public Path directory() {
		return this.directory;
	}

	/**
	 * Reads all records, in no particular order. Creates no file or directory, and fails
	 * if a record is damaged.
	 */
	public List<String> read() {
		List<String> records = new ArrayList<>();
		if (!Files.isDirectory(this.directory)) {
			return records;
		}
		try (DirectoryStream<Path> files = Files.newDirectoryStream(this.directory,
				(file) -> NAME.matcher(String.valueOf(file.getFileName())).matches())) {
			for (Path file : files) {
				read(file, records);
			}
			return records;
		}
		catch (IOException ex) {
			throw this.failures.io("read", ex);
		}
		catch (DirectoryIteratorException ex) {
			throw this.failures.io("read", new IOException(ex));
		}
	}

	private void read(Path file, List<String> records) throws IOException {
		try {
			String record = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
			if (!file.equals(fileOf(record))) {
				throw new StoreException(StoreException.Kind.CORRUPT, this.directory.toString(),
						"has the damaged file " + file.getFileName(),
						"Restore the file from a backup, or delete it to do without its record.", null);
			}
			records.add(record);
		}
		catch (NoSuchFileException ex) {
			// Another process has just removed this record.
		}
	}

	/** Adds a record, which is durable on return. It may exist already. */
	public void add(String record) {
		Path file = fileOf(record);
		Path draft = file.resolveSibling(file.getFileName() + ".new");
		try {
			Files.createDirectories(this.directory);
			try (FileChannel channel = FileChannel.open(draft,
					Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
					StoreIo.onlyForTheOwner(draft))) {
				StoreIo.write(channel, ByteBuffer.wrap(record.getBytes(StandardCharsets.UTF_8)), 0);
				channel.force(true);
			}
			StoreIo.rename(draft, file);
			StoreIo.forceDirectory(this.directory);
			StoreIo.forceDirectory(this.store);
		}
		catch (IOException ex) {
			StoreIo.deleteQuietly(draft);
			throw this.failures.io("written", ex);
		}
	}

	/** Removes a record durably. It need not exist. */
	public void remove(String record) {
		Path file = fileOf(record);
		try {
			if (Files.isDirectory(this.directory)) {
				Files.deleteIfExists(file);
				StoreIo.forceDirectory(this.directory);
			}
		}
		catch (IOException ex) {
			throw this.failures.io("written", ex);
		}
	}

	private Path fileOf(String record) {
		try {
			return this.directory.resolve(HexFormat.of()
				.formatHex(MessageDigest.getInstance("SHA-256").digest(record.getBytes(StandardCharsets.UTF_8))));
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException("Every Java platform has SHA-256", ex);
		}
	}

}
