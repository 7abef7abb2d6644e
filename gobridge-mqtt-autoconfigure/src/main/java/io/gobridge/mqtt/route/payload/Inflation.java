package io.gobridge.mqtt.route.payload;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

import io.gobridge.mqtt.runtime.Overdraft;

/**
 * Decompresses one gzip or deflate payload, and fails if the result exceeds a size limit.
 * {@code GZIPInputStream} is not used: with concatenated gzip members, it mistakes a
 * damaged second member for the end of the data, and recurses once for each empty member.
 */
final class Inflation {

	private static final int METHOD_DEFLATE = 8;

	private static final int FLAG_HEADER_CRC = 2;

	private static final int FLAG_EXTRA = 4;

	private static final int FLAG_NAME = 8;

	private static final int FLAG_COMMENT = 16;

	private static final int FLAGS_RESERVED = 0xE0;

	/** The heap for a payload, its buffers and its converted value, in its own size. */
	private static final int COPIES = 4;

	private final ByteBuffer input;

	private final int limit;

	private final PayloadRemedies remedies;

	private byte[] output;

	private int size;

	/** Whether the bytes are only counted, since they have outgrown a small buffer. */
	private boolean counting;

	private Inflation(byte[] payload, int limit, PayloadRemedies remedies, long capacity) {
		this.input = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
		this.limit = limit;
		this.remedies = remedies;
		this.output = new byte[capacity(capacity)];
	}

	/**
	 * Inflates a payload. A large result is measured first, so that it takes no heap
	 * before it has an {@link Overdraft}, and none at all if it exceeds the limit.
	 * @throws UnreadablePayloadException if it is damaged or too large
	 */
	static byte[] inflate(byte[] payload, ContentEncoding encoding, int limit, PayloadRemedies remedies) {
		Inflation first = new Inflation(payload, limit, remedies, Math.min(4L * payload.length + 64, Overdraft.SMALL));
		first.run(encoding);
		if (!first.counting) {
			return first.result();
		}
		first.output = new byte[0];
		Overdraft.CONVERSIONS.hold((long) COPIES * first.size);
		Inflation whole = new Inflation(payload, limit, remedies, first.size + 1L);
		whole.run(encoding);
		return whole.result();
	}

	private void run(ContentEncoding encoding) {
		if (encoding == ContentEncoding.GZIP) {
			gzip();
		}
		else {
			deflate();
		}
	}

	private byte[] result() {
		return Arrays.copyOf(this.output, this.size);
	}

	static boolean isGzip(byte[] payload) {
		return isGzip(payload, 0);
	}

	private static boolean isGzip(byte[] payload, int offset) {
		return payload.length > offset + 1 && payload[offset] == 0x1F && payload[offset + 1] == (byte) 0x8B;
	}

	/**
	 * Whether the payload has a zlib header. Raw deflate data could only begin with such
	 * bytes if it had non-zero padding bits, which encoders do not write.
	 */
	static boolean isZlib(byte[] payload) {
		return payload.length > 1 && (payload[0] & 0x8F) == METHOD_DEFLATE
				&& ((payload[0] << 8) | (payload[1] & 0xFF)) % 31 == 0;
	}

	/**
	 * Inflates all members of gzip data.
	 * @throws UnreadablePayloadException if it is damaged or too large
	 */
	private void gzip() {
		Inflater inflater = new Inflater(true);
		try {
			do {
				skipHeader();
				int start = this.size;
				inflater.reset();
				inflate(inflater);
				checkTrailer(start);
			}
			while (isGzip(this.input.array(), this.input.position()));
			finish(true);
		}
		catch (BufferUnderflowException ex) {
			throw cutOff("gzip", "");
		}
		catch (DataFormatException ex) {
			throw corrupt("gzip", ex, "");
		}
		finally {
			inflater.end();
		}
	}

	/**
	 * Inflates zlib or raw deflate data.
	 * @throws UnreadablePayloadException if it is damaged or too large
	 */
	private void deflate() {
		if (isGzip(this.input.array())) {
			throw new UnreadablePayloadException(
					"The payload is compressed with gzip, not deflate. " + this.remedies.compressed("gzip"));
		}
		boolean zlib = isZlib(this.input.array());
		String otherwise = zlib ? "" : ", or the payload is not compressed. " + this.remedies.notCompressed();
		Inflater inflater = new Inflater(!zlib);
		try {
			inflate(inflater);
			// Allow trailing NUL bytes only for zlib. Raw deflate has no checksum, and
			// uncompressed text with a NUL may inflate by chance.
			finish(zlib);
		}
		catch (BufferUnderflowException ex) {
			throw cutOff("deflate", otherwise);
		}
		catch (DataFormatException ex) {
			throw corrupt("deflate", ex, otherwise);
		}
		finally {
			inflater.end();
		}
	}

	private void skipHeader() throws DataFormatException {
		skip(2);
		int method = this.input.get();
		int flags = this.input.get();
		if (method != METHOD_DEFLATE || (flags & FLAGS_RESERVED) != 0) {
			throw new DataFormatException("invalid header");
		}
		// Skip the header's modification time, compression level and operating system.
		skip(6);
		if ((flags & FLAG_EXTRA) != 0) {
			skip(Short.toUnsignedInt(this.input.getShort()));
		}
		for (int texts = Integer.bitCount(flags & (FLAG_NAME | FLAG_COMMENT)); texts > 0;) {
			texts -= (this.input.get() == 0) ? 1 : 0;
		}
		skip(((flags & FLAG_HEADER_CRC) != 0) ? 2 : 0);
	}

	private void skip(int bytes) {
		if (bytes > this.input.remaining()) {
			throw new BufferUnderflowException();
		}
		this.input.position(this.input.position() + bytes);
	}

	private void inflate(Inflater inflater) throws DataFormatException {
		inflater.setInput(this.input);
		while (!inflater.finished()) {
			if (this.size == this.output.length && !this.counting) {
				this.counting = this.size >= Overdraft.SMALL;
				if (!this.counting) {
					this.output = Arrays.copyOf(this.output, capacity(Math.min(2L * this.size, Overdraft.SMALL)));
				}
			}
			int from = this.counting ? 0 : this.size;
			int inflated = inflater.inflate(this.output, from, this.output.length - from);
			this.size += inflated;
			if (this.size > this.limit) {
				throw new UnreadablePayloadException(
						"The payload inflates to more than " + this.limit + " bytes. " + this.remedies.tooLarge());
			}
			if (inflater.needsDictionary()) {
				throw new DataFormatException("needs a preset dictionary");
			}
			if (inflated == 0 && !inflater.finished() && inflater.needsInput()) {
				throw new BufferUnderflowException();
			}
		}
	}

	/**
	 * Caps the buffer size at one byte above the limit, which is enough to detect that
	 * the limit is exceeded.
	 */
	private int capacity(long wanted) {
		return (int) Math.min(wanted, this.limit + 1L);
	}

	private void checkTrailer(int start) throws DataFormatException {
		CRC32 checksum = new CRC32();
		if (!this.counting) {
			checksum.update(this.output, start, this.size - start);
		}
		if (this.input.getInt() != (int) checksum.getValue() && !this.counting) {
			throw new DataFormatException("wrong checksum");
		}
		if (this.input.getInt() != this.size - start) {
			throw new DataFormatException("wrong length");
		}
	}

	/**
	 * Checks that no input is left.
	 * @param padded whether trailing NUL bytes are allowed, since firmware in C may send
	 * the unused rest of its buffer
	 */
	private void finish(boolean padded) throws DataFormatException {
		while (this.input.hasRemaining()) {
			if (this.input.get() != 0 || !padded) {
				throw new DataFormatException("other bytes follow its end");
			}
		}
	}

	private UnreadablePayloadException cutOff(String method, String otherwise) {
		return new UnreadablePayloadException("The " + method + " data is cut off after " + this.input.limit()
				+ " bytes"
				+ (otherwise.isEmpty() ? ". The publisher has to finish its stream and send all of it" : otherwise));
	}

	/**
	 * Creates the failure for corrupt data. The cause's message is safe to include, since
	 * zlib's messages never quote the payload.
	 */
	private static UnreadablePayloadException corrupt(String method, DataFormatException cause, String otherwise) {
		return new UnreadablePayloadException(
				"The " + method + " data is corrupt (" + cause.getMessage() + ")" + (otherwise.isEmpty()
						? ". The publisher has to send it unchanged, as bytes and not as text" : otherwise));
	}

}
