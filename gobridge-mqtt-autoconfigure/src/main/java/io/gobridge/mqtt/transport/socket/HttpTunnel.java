package io.gobridge.mqtt.transport.socket;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.transport.socket.ProxyException.Kind;
import org.jspecify.annotations.Nullable;

/**
 * HTTP CONNECT (RFC 9110, section 9.3.6). Basic credentials go with the first request,
 * since many proxies close the socket after a challenge.
 */
record HttpTunnel(ProxyServer proxy, BrokerAddress broker, @Nullable String username,
		String password) implements Tunnel {

	private static final String VERSION = "HTTP/1.";

	private static final Pattern STATUS = Pattern.compile("\\d +(\\d{3})\\b");

	@Override
	public void open(InputStream input, OutputStream output) throws IOException {
		output.write(request().getBytes(StandardCharsets.ISO_8859_1));
		output.flush();
		int status;
		do {
			status = readStatus(input);
		}
		while (status / 100 == 1);
		if (status / 100 != 2) {
			throw new ProxyException(kindOf(status), this.proxy,
					"refused the tunnel to " + this.broker + " with HTTP status " + status);
		}
	}

	private String request() {
		StringBuilder request = new StringBuilder();
		request.append("CONNECT ").append(this.broker).append(" HTTP/1.1\r\n");
		request.append("Host: ").append(this.broker).append("\r\n");
		if (this.username != null) {
			byte[] credentials = (this.username + ":" + this.password).getBytes(StandardCharsets.UTF_8);
			request.append("Proxy-Authorization: Basic ")
				.append(Base64.getEncoder().encodeToString(credentials))
				.append("\r\n");
		}
		return request.append("\r\n").toString();
	}

	private int readStatus(InputStream input) throws IOException {
		// Check the version before reading the header: a server with another protocol
		// would never send the empty line that ends it.
		String version = new String(input.readNBytes(VERSION.length()), StandardCharsets.ISO_8859_1);
		if (version.isEmpty()) {
			throw new EOFException();
		}
		Matcher status = STATUS.matcher(version.equals(VERSION) ? HttpHeader.read(input, "HTTP CONNECT") : "");
		if (!status.lookingAt()) {
			throw new ProxyException(Kind.PROTOCOL, this.proxy, "does not speak HTTP");
		}
		return Integer.parseInt(status.group(1));
	}

	private static Kind kindOf(int status) {
		return switch (status) {
			// Tinyproxy answers a wrong password with 401.
			case 401, 407 -> Kind.CREDENTIALS;
			case 403 -> Kind.FORBIDDEN;
			case 400, 405, 501 -> Kind.PROTOCOL;
			default -> Kind.BROKER_UNREACHABLE;
		};
	}

	/** Never shows the credentials. */
	@Override
	public String toString() {
		return this.proxy.toString();
	}

}
