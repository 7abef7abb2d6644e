package io.gobridge.mqtt.inbox.log;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.gobridge.mqtt.runtime.Closeables;
import io.gobridge.mqtt.store.SharedVolume;
import org.jspecify.annotations.Nullable;

/**
 * The numbered files of an inbox's journal, which consist of checksummed chunks. They are
 * never synced, so they survive a crash of the process, but a power cut may lose any part
 * of them. For one thread at a time.
 */
public final class JournalFiles {

	/** The bytes before the content of a chunk: its length and its checksum. */
	public static final int HEADER = 8;

	private static final String PREFIX = "journal-";

	private final Path directory;

	private final NavigableSet<Long> numbers = new TreeSet<>();

	private final CRC32C checksum = new CRC32C();

	/**
	 * The file that is being written, or {@code null} if none is open. It is not a
	 * channel, because an interrupt of a writing thread would close a channel.
	 */
	private @Nullable OutputStream stream;

	private long length;

	public JournalFiles(Path directory) {
		this.directory = directory;
	}

	/**
	 * Visits the chunks of all files in order. Each file is read up to its first damaged
	 * chunk.
	 */
	public void read(Consumer<ByteBuffer> visitor) throws IOException {
		try (Stream<Path> files = Files.list(this.directory)) {
			files.map((file) -> String.valueOf(file.getFileName()))
				.filter((name) -> name.matches(PREFIX + "[1-9]\\d{0,17}"))
				.forEach((name) -> this.numbers.add(Long.valueOf(name.substring(PREFIX.length()))));
		}
		for (long number : this.numbers) {
			ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file(number)));
			while (bytes.remaining() > HEADER) {
				int size = bytes.getInt();
				int expected = bytes.getInt();
				if (size <= 0 || size > bytes.remaining()
						|| expected != checksum(number, bytes.array(), bytes.position(), size)) {
					break;
				}
				visitor.accept(bytes.slice(bytes.position(), size));
				bytes.position(bytes.position() + size);
			}
		}
	}

	/** Closes the current file, and creates a new file for the next chunks. */
	public void beginFile() throws IOException {
		close();
		long number = this.numbers.isEmpty() ? 1 : this.numbers.last() + 1;
		this.stream = create(file(number));
		this.numbers.add(number);
		this.length = 0;
	}

	/**
	 * Creates a file. A {@link FileOutputStream} is used where possible, because it has
	 * the least overhead for each write, and every message causes a write.
	 */
	private static OutputStream create(Path file) throws IOException {
		return (file.getFileSystem() == FileSystems.getDefault()) ? new FileOutputStream(file.toFile())
				: Files.newOutputStream(file);
	}

	/** The volume that replicas share, or {@code null} if the files are on a disk. */
	public @Nullable SharedVolume shared() {
		return SharedVolume.of(this.directory);
	}

	public boolean isOpen() {
		return this.stream != null;
	}

	/** The bytes in the newest file. */
	public long length() {
		return this.length;
	}

	/**
	 * Writes a chunk without a sync, or does nothing if no file is open. A failure closes
	 * the file, since no chunk that follows a partly written chunk could be read.
	 * @param chunk its content lies between {@link #HEADER} and its position
	 */
	public void write(ByteBuffer chunk) throws IOException {
		OutputStream open = this.stream;
		if (open == null) {
			return;
		}
		int size = chunk.position() - HEADER;
		chunk.putInt(0, size).putInt(4, checksum(this.numbers.last(), chunk.array(), HEADER, size));
		try {
			open.write(chunk.array(), 0, chunk.position());
			this.length += chunk.position();
		}
		catch (IOException ex) {
			close();
			throw ex;
		}
	}

	/**
	 * Computes the checksum of a chunk. It includes the file's number, because after a
	 * power cut a file may show disk blocks of an older file. Chunks in such blocks then
	 * fail the check.
	 */
	private int checksum(long number, byte[] bytes, int from, int size) {
		this.checksum.reset();
		this.checksum.update(bytes, from, size);
		return (int) this.checksum.getValue() ^ Long.hashCode(number);
	}

	/** Whether any journal file exists besides the file that is open for writing. */
	public boolean hasClosedFiles() {
		return this.numbers.size() > (isOpen() ? 1 : 0);
	}

	/**
	 * Deletes all journal files except the file that is open for writing, oldest first.
	 */
	public void deleteClosedFiles() throws IOException {
		while (hasClosedFiles()) {
			Files.deleteIfExists(file(this.numbers.first()));
			this.numbers.pollFirst();
		}
	}

	public void close() {
		OutputStream open = this.stream;
		this.stream = null;
		// A failed close loses no message: the checkpoint is the durable record of
		// progress.
		Closeables.closeQuietly(open);
	}

	private Path file(long number) {
		return this.directory.resolve(PREFIX + number);
	}

}
