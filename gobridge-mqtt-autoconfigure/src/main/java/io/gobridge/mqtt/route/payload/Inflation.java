package io.gobridge.mqtt.route.payload;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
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

	private final CRC32 checksum = new CRC32();

	private final byte[] chunk;

	private int size;

	private Inflation(byte[] payload, int limit, PayloadRemedies remedies) {
		this.input = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
		this.limit = limit;
		this.remedies = remedies;
		this.chunk = new byte[Math.clamp(4L * payload.length, 64, 16 << 10)];
	}

	/**
	 * Inflates a payload. A large result is measured first, so that it takes no heap
	 * before it has an {@link Overdraft}, and none at all if it exceeds the limit.
	 * @throws UnreadablePayloadException if it is damaged or too large
	 */
	static byte[] inflate(byte[] payload, ContentEncoding encoding, int limit, PayloadRemedies remedies) {
		Inflation inflation = new Inflation(payload, limit, remedies);
		byte[] small = inflation.run(encoding == ContentEncoding.GZIP, inflation.chunk.length, Overdraft.SMALL);
		if (inflation.size <= Overdraft.SMALL) {
			return small;
		}
		Overdraft.CONVERSIONS.hold((long) COPIES * inflation.size);
		return inflation.run(encoding == ContentEncoding.GZIP, inflation.size, inflation.size);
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
	private static boolean isZlib(byte[] payload) {
		return payload.length > 1 && (payload[0] & 0x8F) == METHOD_DEFLATE
				&& ((payload[0] << 8) | (payload[1] & 0xFF)) % 31 == 0;
	}

	/**
	 * Inflates all members of gzip data, or else zlib or raw deflate data.
	 * @param kept the most bytes to keep. If there are more, the result is empty
	 */
	private byte[] run(boolean gzip, int capacity, int kept) {
		byte[] payload = this.input.rewind().array();
		if (!gzip && isGzip(payload)) {
			throw new UnreadablePayloadException(
					"The payload is compressed with gzip, not deflate. " + this.remedies.compressed("gzip"));
		}
		boolean raw = !gzip && !isZlib(payload);
		ByteArrayOutputStream output = new ByteArrayOutputStream(capacity);
		Inflater inflater = new Inflater(gzip || raw);
		this.size = 0;
		try {
			do {
				inflateMember(inflater, gzip, output, kept);
			}
			while (gzip && isGzip(payload, this.input.position()));
			// Firmware in C may send the unused rest of its buffer. But raw deflate has
			// no checksum, and uncompressed text with a NUL may inflate by chance.
			while (this.input.hasRemaining()) {
				check(this.input.get() == 0 && !raw, "other bytes follow its end");
			}
			return (this.size <= kept) ? output.toByteArray() : new byte[0];
		}
		catch (BufferUnderflowException ex) {
			throw damaged(gzip, raw, "cut off after " + payload.length + " bytes",
					"finish its stream and send all of it");
		}
		catch (DataFormatException ex) {
			// The messages of zlib never quote the payload.
			throw damaged(gzip, raw, "corrupt (" + ex.getMessage() + ")",
					"send it unchanged, as bytes and not as text");
		}
		finally {
			inflater.end();
		}
	}

	private void inflateMember(Inflater inflater, boolean gzip, ByteArrayOutputStream output, int kept)
			throws DataFormatException {
		if (gzip) {
			skipHeader();
		}
		this.checksum.reset();
		inflater.reset();
		inflater.setInput(this.input);
		while (!inflater.finished()) {
			int inflated = inflater.inflate(this.chunk);
			this.size += inflated;
			if (this.size > this.limit) {
				throw new UnreadablePayloadException(
						"The payload inflates to more than " + this.limit + " bytes. " + this.remedies.tooLarge());
			}
			check(!inflater.needsDictionary(), "needs a preset dictionary");
			if (inflated == 0 && !inflater.finished() && inflater.needsInput()) {
				throw new BufferUnderflowException();
			}
			this.checksum.update(this.chunk, 0, inflated);
			output.write(this.chunk, 0, (this.size <= kept) ? inflated : 0);
		}
		if (gzip) {
			check(this.input.getInt() == (int) this.checksum.getValue(), "wrong checksum");
			check(this.input.getInt() == inflater.getBytesWritten(), "wrong length");
		}
	}

	private void skipHeader() throws DataFormatException {
		skip(2);
		int method = this.input.get();
		int flags = this.input.get();
		check(method == METHOD_DEFLATE && (flags & FLAGS_RESERVED) == 0, "invalid header");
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
		this.input.get(new byte[bytes]);
	}

	private static void check(boolean valid, String fault) throws DataFormatException {
		if (!valid) {
			throw new DataFormatException(fault);
		}
	}

	private UnreadablePayloadException damaged(boolean gzip, boolean raw, String fault, String remedy) {
		return new UnreadablePayloadException("The " + (gzip ? "gzip" : "deflate") + " data is " + fault
				+ (raw ? ", or the payload is not compressed. " + this.remedies.notCompressed()
						: ". The publisher has to " + remedy));
	}

}
