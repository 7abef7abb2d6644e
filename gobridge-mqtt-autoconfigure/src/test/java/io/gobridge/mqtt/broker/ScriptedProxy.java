package io.gobridge.mqtt.broker;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A proxy that speaks SOCKS5 and HTTP CONNECT on one port, and connects to the loopback
 * address whatever host is requested. So it can reach a host name that the client cannot
 * resolve.
 */
public final class ScriptedProxy implements AutoCloseable {

	/** A name that no resolver knows (RFC 6761). */
	public static final String HIDDEN_HOST = "broker.invalid";

	private final Acceptor acceptor = new Acceptor();

	private final List<Socket> sockets = new CopyOnWriteArrayList<>();

	private final List<String> requests = new CopyOnWriteArrayList<>();

	private final String required;

	private volatile byte[] answer;

	private ScriptedProxy(String required) {
		this.required = required;
		this.acceptor.start("proxy", (socket) -> background(socket, () -> serve(socket)));
	}

	public static ScriptedProxy run() {
		return new ScriptedProxy(null);
	}

	/**
	 * Starts a proxy that wants credentials.
	 * @param credentials user name and password, with a colon between
	 */
	public static ScriptedProxy requiring(String credentials) {
		return new ScriptedProxy(credentials);
	}

	/** From now on, sends these bytes instead of opening a tunnel. */
	public ScriptedProxy answering(byte... answer) {
		this.answer = answer;
		return this;
	}

	public int port() {
		return this.acceptor.port();
	}

	public String url(String scheme) {
		return scheme + "://" + Ports.LOOPBACK + ":" + port();
	}

	/** Each request so far, like {@code http user:password@host:1883}. */
	public List<String> requests() {
		return this.requests;
	}

	private void serve(Socket client) throws IOException {
		DataInputStream in = new DataInputStream(client.getInputStream());
		OutputStream out = client.getOutputStream();
		boolean socks = in.readUnsignedByte() == 5;
		int port = (this.answer != null) ? refuse(out, this.answer) : socks ? socks(in, out) : http(in, out);
		if (port == 0) {
			in.transferTo(OutputStream.nullOutputStream());
			return;
		}
		Socket broker = new Socket(Proxy.NO_PROXY);
		broker.connect(new InetSocketAddress(Ports.LOOPBACK, port));
		background(broker, () -> {
			try (client) {
				broker.getInputStream().transferTo(out);
			}
		});
		in.transferTo(broker.getOutputStream());
		broker.close();
	}

	private int socks(DataInputStream in, OutputStream out) throws IOException {
		boolean offersPassword = text(in).indexOf(2) >= 0;
		String credentials = null;
		if (this.required == null) {
			out.write(new byte[] { 5, 0 });
		}
		else if (!offersPassword) {
			return refuse(out, new byte[] { 5, -1 });
		}
		else {
			out.write(new byte[] { 5, 2 });
			in.readByte();
			credentials = text(in) + ":" + text(in);
			if (!credentials.equals(this.required)) {
				return refuse(out, new byte[] { 1, 1 });
			}
			out.write(new byte[] { 1, 0 });
		}
		String host = switch (in.readInt() & 0xFF) {
			case 1 -> InetAddress.getByAddress(in.readNBytes(4)).getHostAddress();
			case 4 -> "[" + InetAddress.getByAddress(in.readNBytes(16)).getHostAddress() + "]";
			default -> text(in);
		};
		int port = in.readUnsignedShort();
		record("socks5", credentials, host + ":" + port);
		out.write(new byte[] { 5, 0, 0, 3, 1, 'p', 0, 1 });
		return port;
	}

	private int http(DataInputStream in, OutputStream out) throws IOException {
		StringBuilder header = new StringBuilder();
		while (header.indexOf("\r\n\r\n") < 0) {
			header.append((char) in.readUnsignedByte());
		}
		Matcher basic = Pattern.compile("Proxy-Authorization: Basic (\\S+)").matcher(header);
		String credentials = basic.find()
				? new String(Base64.getDecoder().decode(basic.group(1)), StandardCharsets.UTF_8) : null;
		String target = header.toString().split(" ")[1];
		record("http", credentials, target);
		if (this.required != null && !this.required.equals(credentials)) {
			return refuse(out, ("HTTP/1.1 407 Unknown " + credentials + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
		}
		out.write("HTTP/1.0 200 Connection established\r\nVia: test\r\n\r\n".getBytes(StandardCharsets.UTF_8));
		return Integer.parseInt(target.substring(target.lastIndexOf(':') + 1));
	}

	private void record(String protocol, String credentials, String target) {
		this.requests.add(protocol + " " + ((credentials != null) ? credentials + "@" : "") + target);
	}

	private static int refuse(OutputStream out, byte[] answer) throws IOException {
		out.write(answer);
		return 0;
	}

	private static String text(DataInputStream in) throws IOException {
		return new String(in.readNBytes(in.readUnsignedByte()), StandardCharsets.UTF_8);
	}

	private void background(Socket socket, Exchange exchange) {
		this.sockets.add(socket);
		Thread thread = new Thread(() -> {
			try (socket) {
				exchange.run();
			}
			catch (IOException ex) {
				// One side has closed the tunnel.
			}
		}, "proxy-tunnel");
		thread.setDaemon(true);
		thread.start();
	}

	@Override
	public void close() throws IOException {
		this.acceptor.close();
		for (Socket socket : this.sockets) {
			socket.close();
		}
	}

	private interface Exchange {

		void run() throws IOException;

	}

}
