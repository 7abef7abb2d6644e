package io.gobridge.mqtt.application.replicas;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * A TCP proxy on loopback that records the statements that its clients send to
 * PostgreSQL.
 */
final class PostgreSqlTap implements AutoCloseable {

	/** Stands for the request that opens a connection. */
	static final String LOGIN = "(login)";

	private final ServerSocket server;

	private final int target;

	private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

	private final AtomicInteger mostConnections = new AtomicInteger();

	private final List<List<String>> requests = Collections.synchronizedList(new ArrayList<>());

	private volatile BooleanSupplier recording = () -> true;

	PostgreSqlTap(int target) {
		this.target = target;
		try {
			this.server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		start(() -> {
			while (true) {
				Socket client = this.server.accept();
				start(() -> relay(client));
			}
		});
	}

	/**
	 * Returns a JDBC URL through this proxy. TLS is off, so that the proxy can read the
	 * statements.
	 */
	String url(String database) {
		return "jdbc:postgresql://127.0.0.1:" + this.server.getLocalPort() + "/" + database + "?sslmode=disable";
	}

	/**
	 * Clears the recorded requests, and from now on records only while the condition
	 * holds.
	 */
	void recordWhile(BooleanSupplier condition) {
		this.recording = condition;
		this.requests.clear();
	}

	/**
	 * The statements of each round trip, including BEGIN, COMMIT and the driver's own
	 * statements.
	 */
	List<List<String>> requests() {
		return List.copyOf(this.requests);
	}

	List<String> statements() {
		return requests().stream().flatMap(List::stream).toList();
	}

	int openConnections() {
		return this.clients.size();
	}

	/** The highest number of connections that were open at the same time. */
	int mostConnections() {
		return this.mostConnections.get();
	}

	private void relay(Socket client) throws IOException {
		this.clients.add(client);
		this.mostConnections.accumulateAndGet(this.clients.size(), Math::max);
		try (client; Socket database = new Socket(InetAddress.getLoopbackAddress(), this.target)) {
			client.setTcpNoDelay(true);
			database.setTcpNoDelay(true);
			start(() -> {
				try (client) {
					database.getInputStream().transferTo(client.getOutputStream());
				}
			});
			read(new DataInputStream(new BufferedInputStream(client.getInputStream())),
					new DataOutputStream(new BufferedOutputStream(database.getOutputStream())));
		}
		finally {
			this.clients.remove(client);
		}
	}

	private void read(DataInputStream client, DataOutputStream database) throws IOException {
		forward(client, database);
		record(List.of(LOGIN));
		database.flush();
		Map<String, String> prepared = new HashMap<>();
		List<String> statements = new ArrayList<>();
		while (true) {
			int type = client.readByte();
			database.write(type);
			String[] texts = new String(forward(client, database), StandardCharsets.ISO_8859_1).split("\0", 3);
			switch (type) {
				case 'P' -> prepared.put(texts[0], texts[1]);
				case 'B' -> statements.add(prepared.get(texts[1]));
				case 'Q' -> statements.add(texts[0]);
				default -> {
				}
			}
			// A Sync (S) or a simple query (Q) ends a round trip, except that the driver
			// does not wait for the answer to BEGIN.
			if (type == 'S' || (type == 'Q' && !texts[0].equals("BEGIN"))) {
				record(List.copyOf(statements));
				statements.clear();
			}
			if (client.available() == 0) {
				database.flush();
			}
		}
	}

	private static byte[] forward(DataInputStream client, DataOutputStream database) throws IOException {
		int length = client.readInt();
		byte[] body = client.readNBytes(length - Integer.BYTES);
		database.writeInt(length);
		database.write(body);
		return body;
	}

	private void record(List<String> request) {
		if (this.recording.getAsBoolean()) {
			this.requests.add(request);
		}
	}

	private static void start(Task task) {
		Thread thread = new Thread(() -> {
			try {
				task.run();
			}
			catch (IOException ex) {
				// One side has closed its socket.
			}
		}, "postgresql-tap");
		thread.setDaemon(true);
		thread.start();
	}

	/** Cuts all connections, and takes no new one. */
	@Override
	public void close() throws IOException {
		this.server.close();
		for (Socket client : this.clients) {
			client.close();
		}
	}

	private interface Task {

		void run() throws IOException;

	}

}
