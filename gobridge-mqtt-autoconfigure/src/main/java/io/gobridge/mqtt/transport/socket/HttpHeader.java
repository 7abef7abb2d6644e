package io.gobridge.mqtt.transport.socket;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Reads the header of an HTTP response, without consuming any byte that follows the
 * header.
 */
final class HttpHeader {

	private static final int MAXIMUM = 16 * 1024;

	private static final byte[] END = { '\r', '\n', '\r', '\n' };

	private HttpHeader() {
	}

	/**
	 * Reads up to the empty line.
	 * @param step the name of the handshake, for error messages
	 */
	static String read(InputStream input, String step) throws IOException {
		ByteArrayOutputStream header = new ByteArrayOutputStream();
		int matched = 0;
		while (matched < END.length) {
			int value = input.read();
			if (value < 0) {
				throw new IOException(step + ": the server closed the socket");
			}
			if (header.size() == MAXIMUM) {
				throw new IOException(step + ": the answer does not end");
			}
			header.write(value);
			matched = (value == END[matched]) ? matched + 1 : ((value == '\r') ? 1 : 0);
		}
		return header.toString(StandardCharsets.ISO_8859_1);
	}

}
