package io.gobridge.mqtt.actuate;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Enumeration;
import java.util.Objects;

/**
 * The lines of an export as one stream. A {@code SequenceInputStream} does not fit,
 * because closing it fetches all remaining lines. WebFlux closes the stream on an event
 * loop when the client disconnects, and that loop must not block.
 */
final class ExportStream extends InputStream {

	private final Enumeration<? extends InputStream> lines;

	private final Closeable source;

	private InputStream line = InputStream.nullInputStream();

	private volatile boolean closed;

	/**
	 * Creates a stream of the given lines.
	 * @param source closed when this stream is closed; closing it must not block
	 */
	ExportStream(Enumeration<? extends InputStream> lines, Closeable source) {
		this.source = source;
		this.lines = lines;
	}

	@Override
	public int read() throws IOException {
		byte[] one = new byte[1];
		return (read(one, 0, 1) < 0) ? -1 : Byte.toUnsignedInt(one[0]);
	}

	@Override
	public int read(byte[] buffer, int offset, int length) throws IOException {
		Objects.checkFromIndexSize(offset, length, buffer.length);
		if (length == 0) {
			return 0;
		}
		while (!this.closed) {
			try {
				int read = this.line.read(buffer, offset, length);
				if (read > 0) {
					return read;
				}
				if (!this.lines.hasMoreElements()) {
					return -1;
				}
				this.line = this.lines.nextElement();
			}
			catch (IOException | RuntimeException ex) {
				throw new IncompleteExportException(ex);
			}
		}
		throw new IOException("The export is closed");
	}

	@Override
	public void close() throws IOException {
		this.closed = true;
		this.source.close();
	}

	/**
	 * Signals that an export has failed midway. The original exception is wrapped in this
	 * type so that it is not swallowed. Spring MVC ignores a {@code NullPointerException}
	 * from a stream, and an application may have a handler for any exception.
	 */
	static final class IncompleteExportException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		private IncompleteExportException(Exception cause) {
			super("The export is incomplete; request it again", cause);
		}

	}

}
