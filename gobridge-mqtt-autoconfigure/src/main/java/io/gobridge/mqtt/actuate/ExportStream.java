package io.gobridge.mqtt.actuate;

import java.io.IOException;
import java.io.InputStream;
import java.util.Enumeration;
import java.util.Objects;

/**
 * The lines of an export as one stream. Unlike a {@code SequenceInputStream}, it does not
 * fetch the remaining lines when it is closed, which WebFlux does on an event loop once
 * the client is gone.
 */
final class ExportStream extends InputStream {

	private final Enumeration<? extends InputStream> lines;

	private InputStream line = InputStream.nullInputStream();

	private volatile boolean closed;

	ExportStream(Enumeration<? extends InputStream> lines) {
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
			int read = this.line.read(buffer, offset, length);
			if (read > 0) {
				return read;
			}
			if (!fetchLine()) {
				return -1;
			}
		}
		throw new IOException("The export is closed");
	}

	private boolean fetchLine() {
		try {
			if (!this.lines.hasMoreElements()) {
				return false;
			}
			this.line = this.lines.nextElement();
			return true;
		}
		catch (RuntimeException ex) {
			throw new IncompleteExportException(ex);
		}
	}

	@Override
	public void close() {
		this.closed = true;
	}

	/**
	 * Has a type of its own so that nothing swallows it: Spring MVC ignores a
	 * {@code NullPointerException} from a stream, and an application may handle any
	 * exception.
	 */
	static final class IncompleteExportException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		private IncompleteExportException(RuntimeException cause) {
			super("The export is incomplete; request it again", cause);
		}

	}

}
