package io.gobridge.mqtt.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file of the embedded store or the inbox, which consists of a preamble followed by
 * checksummed frames. A frame has a header, a list that describes its records, and the
 * values of those records. The checksum of a value is verified only when the value is
 * read. For one thread at a time. Internal.
 */
public final class FrameFile implements Closeable {

	/** Where the first frame begins. */
	public static final int START = StorePreamble.LENGTH;

	private static final int WINDOW = 1 << 16;

	private static final Set<OpenOption> CREATE = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ,
			StandardOpenOption.WRITE);

	private final FileChannel channel;

	private final long salt;

	private final Source source;

	private byte[] window = new byte[0];

	private long windowAt;

	FrameFile(FileChannel channel, long salt) {
		this(channel, salt, (bytes, at) -> StoreIo.read(channel, ByteBuffer.wrap(bytes), at));
	}

	FrameFile(FileChannel channel, long salt, Source source) {
		this.source = source;
		this.channel = channel;
		this.salt = salt;
	}

	/** Creates a file without frames. It is not durable before {@link #force()}. */
	public static FrameFile create(Path file, Format format) throws IOException {
		return withPreamble(FileChannel.open(file, CREATE, StoreIo.onlyForTheOwner(file)), format);
	}

	/**
	 * Like {@link #create}, but reuses an existing file and its disk space. The file gets
	 * a new {@link #salt() salt}, so the old frames fail their checksums.
	 */
	public static FrameFile overwrite(Path file, Format format) throws IOException {
		return withPreamble(FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE), format);
	}

	private static FrameFile withPreamble(FileChannel channel, Format format) throws IOException {
		try {
			return new FrameFile(channel, StorePreamble.create(channel, format));
		}
		catch (IOException | RuntimeException ex) {
			channel.close();
			throw ex;
		}
	}

	/** The checksum with which {@link #value} verifies a value. */
	public static int checksum(byte[] value) {
		return StoreBatch.checksum(value);
	}

	FileChannel channel() {
		return this.channel;
	}

	/**
	 * The random number that is mixed into the checksums of each frame's header and list.
	 * It also identifies the file.
	 */
	public long salt() {
		return this.salt;
	}

	/** The size of the file in bytes. */
	public long size() throws IOException {
		return this.channel.size();
	}

	/** Writes a frame, and returns where it ends. */
	public long write(long at, long sequence, byte[] list, List<byte[]> values) throws IOException {
		int length = StoreBatch.HEADER + list.length;
		for (byte[] value : values) {
			length = Math.addExact(length, value.length);
		}
		// A frame ends with a large value, which is not copied once more.
		byte[] last = values.isEmpty() ? list : values.get(values.size() - 1);
		boolean apart = last != list && last.length > StoreIo.PIECE;
		ByteBuffer bytes = ByteBuffer.allocate(apart ? length - last.length : length)
			.position(StoreBatch.HEADER)
			.put(list);
		(apart ? values.subList(0, values.size() - 1) : values).forEach(bytes::put);
		StoreIo.write(this.channel, StoreBatch.withHeader(bytes, this.salt, sequence, list.length, length), at);
		if (apart) {
			StoreIo.write(this.channel, ByteBuffer.wrap(last), at + length - last.length);
		}
		return at + length;
	}

	/** Returns when all frames are on the disk. */
	public void force() throws IOException {
		this.channel.force(false);
	}

	/** Truncates the file, and syncs the new length. */
	public void truncate(long length) throws IOException {
		this.channel.truncate(length);
		this.channel.force(true);
	}

	/**
	 * Reads the frame at a position, or returns {@code null} if it is damaged or ends
	 * beyond the limit.
	 */
	public @Nullable Frame read(long at, long limit) throws IOException {
		if (limit - at < StoreBatch.HEADER) {
			return null;
		}
		StoreBatch.Header header = StoreBatch.header(this.salt, bytes(at, StoreBatch.HEADER, limit), 0);
		if (header == null || !header.isPossible() || at + header.length() > limit) {
			return null;
		}
		long listAt = at + StoreBatch.HEADER;
		byte[] list = bytes(listAt, header.listLength(), limit);
		return (StoreBatch.checksum(this.salt, list, 0, list.length) == header.listChecksum())
				? new Frame(header.sequence(), list, listAt + list.length, at + header.length()) : null;
	}

	/** Reads a value of a frame: {@code null} if it is damaged. */
	public byte @Nullable [] value(long at, int length, int checksum, long limit) throws IOException {
		byte[] value = bytes(at, length, limit);
		return (checksum(value) == checksum) ? value : null;
	}

	/**
	 * Returns the position of the next frame header whose sequence number is higher than
	 * the given number, or -1 if there is none.
	 */
	public long find(long from, long limit, long sequence) throws IOException {
		for (long at = from; at + StoreBatch.HEADER <= limit; at += WINDOW - StoreBatch.HEADER + 1) {
			byte[] bytes = bytes(at, (int) Math.min(WINDOW, limit - at), limit);
			for (int i = 0; i + StoreBatch.HEADER <= bytes.length; i++) {
				StoreBatch.Header header = StoreBatch.header(this.salt, bytes, i);
				if (header != null && header.sequence() > sequence) {
					return at + i;
				}
			}
		}
		return -1;
	}

	/** Reads through a buffered window, since frames are often small. */
	private byte[] bytes(long at, int length, long limit) throws IOException {
		if (length > WINDOW) {
			return readFully(at, length);
		}
		if (at < this.windowAt || at + length > this.windowAt + this.window.length) {
			this.window = readFully(at, (int) Math.min(WINDOW, limit - at));
			this.windowAt = at;
		}
		int from = (int) (at - this.windowAt);
		return Arrays.copyOfRange(this.window, from, from + length);
	}

	private byte[] readFully(long at, int length) throws IOException {
		byte[] bytes = new byte[length];
		this.source.read(bytes, at);
		return bytes;
	}

	@Override
	public void close() throws IOException {
		this.channel.close();
	}

	/** Fills an array from a position of the file. */
	interface Source {

		void read(byte[] bytes, long at) throws IOException;

	}

	/**
	 * What the preamble says about a file.
	 *
	 * @param magic the kind of file
	 * @param version the version of its format; files of earlier versions are read too
	 */
	public record Format(long magic, int version) {
	}

	/**
	 * A frame whose header and list are intact.
	 *
	 * @param sequence higher than that of the frames before it
	 * @param list the encoded description of the frame's records
	 * @param valuesAt where the values begin in the file
	 * @param end where the frame ends
	 */
	public record Frame(long sequence, byte[] list, long valuesAt, long end) {
	}

}
