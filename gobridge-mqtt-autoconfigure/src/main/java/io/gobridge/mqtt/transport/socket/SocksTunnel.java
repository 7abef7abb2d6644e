package io.gobridge.mqtt.transport.socket;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.transport.socket.ProxyException.Kind;
import org.jspecify.annotations.Nullable;

/**
 * SOCKS5 CONNECT (RFC 1928), with user name and password if the proxy asks (RFC 1929).
 */
record SocksTunnel(ProxyServer proxy, BrokerAddress broker, @Nullable String username,
		String password) implements Tunnel {

	private static final int VERSION = 5;

	private static final int NO_AUTHENTICATION = 0;

	private static final int PASSWORD = 2;

	private static final int PASSWORD_VERSION = 1;

	private static final int CONNECT = 1;

	private static final int IPV4 = 1;

	private static final int NAME = 3;

	private static final int IPV6 = 4;

	private static final int NOT_ALLOWED = 2;

	private static final List<String> REPLIES = List.of("succeeded", "general failure", "not allowed by its rules",
			"network unreachable", "host unreachable", "connection refused", "timed out", "command not supported",
			"address type not supported");

	private static final Pattern LITERAL = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|.*:.*");

	@Override
	public void open(InputStream input, OutputStream output) throws IOException {
		DataInputStream in = new DataInputStream(input);
		// Buffered, because some proxies expect each message in one segment.
		DataOutputStream out = new DataOutputStream(new BufferedOutputStream(output));
		authenticate(in, out);
		out.write(new byte[] { VERSION, CONNECT, 0 });
		writeHost(out);
		out.writeShort(this.broker.port());
		out.flush();
		int reply = readAnswer(in);
		if (reply != 0) {
			throw new ProxyException((reply == NOT_ALLOWED) ? Kind.FORBIDDEN : Kind.BROKER_UNREACHABLE, this.proxy,
					"refused the tunnel to " + this.broker + " with SOCKS status " + reply
							+ ((reply < REPLIES.size()) ? " (" + REPLIES.get(reply) + ")" : ""));
		}
		skipBoundAddress(in);
	}

	private void authenticate(DataInputStream in, DataOutputStream out) throws IOException {
		out.write((this.username != null) ? new byte[] { VERSION, 2, NO_AUTHENTICATION, PASSWORD }
				: new byte[] { VERSION, 1, NO_AUTHENTICATION });
		out.flush();
		int method = readAnswer(in);
		if (method == NO_AUTHENTICATION) {
			return;
		}
		if (method != PASSWORD || this.username == null) {
			throw new ProxyException(Kind.CREDENTIALS, this.proxy,
					"accepts none of the offered authentication methods" + " (SOCKS status " + method + ")");
		}
		out.write(PASSWORD_VERSION);
		writeText(out, this.username);
		writeText(out, this.password);
		out.flush();
		int status = in.readUnsignedShort() & 0xFF;
		if (status != 0) {
			throw new ProxyException(Kind.CREDENTIALS, this.proxy,
					"refused the credentials with SOCKS status " + status);
		}
	}

	private void writeHost(DataOutputStream out) throws IOException {
		if (LITERAL.matcher(this.broker.host()).matches()) {
			byte[] address = InetAddress.getByName(this.broker.host()).getAddress();
			out.write((address.length == 4) ? IPV4 : IPV6);
			out.write(address);
		}
		else {
			out.write(NAME);
			writeText(out, this.broker.host());
		}
	}

	private static void writeText(DataOutputStream out, String text) throws IOException {
		byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
		out.write(bytes.length);
		out.write(bytes);
	}

	private int readAnswer(DataInputStream in) throws IOException {
		if (in.readUnsignedByte() != VERSION) {
			throw notSocks();
		}
		return in.readUnsignedByte();
	}

	private void skipBoundAddress(DataInputStream in) throws IOException {
		int length = switch (in.readUnsignedShort() & 0xFF) {
			case IPV4 -> 4;
			case IPV6 -> 16;
			case NAME -> in.readUnsignedByte();
			default -> throw notSocks();
		};
		in.readFully(new byte[length + Short.BYTES]);
	}

	private ProxyException notSocks() {
		return new ProxyException(Kind.PROTOCOL, this.proxy, "does not speak SOCKS5");
	}

	/** Never shows the credentials. */
	@Override
	public String toString() {
		return this.proxy.toString();
	}

}
