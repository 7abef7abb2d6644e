package io.gobridge.mqtt.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Copies Mosquitto's log to a file, and times how long clients are disconnected.
 * Mosquitto logs a DISCONNECT when it reads it, and a new client just before the CONNACK.
 * Its timestamps are whole seconds, so a line counts from when it arrives here.
 */
final class BrokerLog {

	private static final Pattern DISCONNECTED = Pattern
		.compile("Client (\\S+) (disconnected|closed its connection|already connected)");

	private static final Pattern CONNECTED = Pattern.compile("New client connected from \\S+ as (\\S+)");

	private final Map<String, Long> disconnectedAt = new HashMap<>();

	private final List<Long> gaps = new CopyOnWriteArrayList<>();

	static BrokerLog follow(Mosquitto broker, Path file) throws IOException {
		BrokerLog log = new BrokerLog();
		PrintWriter copy = new PrintWriter(Files.newBufferedWriter(file), true);
		Thread reader = new Thread(() -> log.read(broker.log(), copy), "broker-log");
		reader.setDaemon(true);
		reader.start();
		return log;
	}

	private void read(BufferedReader lines, PrintWriter copy) {
		try (lines; copy) {
			for (String line = lines.readLine(); line != null; line = lines.readLine()) {
				accept(line, System.nanoTime());
				copy.println(line);
			}
		}
		catch (IOException ex) {
			// The broker was stopped.
		}
	}

	void accept(String line, long nanoTime) {
		Matcher disconnected = DISCONNECTED.matcher(line);
		if (disconnected.find()) {
			this.disconnectedAt.putIfAbsent(disconnected.group(1), nanoTime);
		}
		Matcher connected = CONNECTED.matcher(line);
		if (connected.find()) {
			Long since = this.disconnectedAt.remove(connected.group(1));
			if (since != null) {
				this.gaps.add(nanoTime - since);
			}
		}
	}

	/**
	 * Returns the nanoseconds from each disconnect to the next connect with the same
	 * client identifier.
	 */
	List<Long> gaps() {
		return List.copyOf(this.gaps);
	}

}
