package io.gobridge.mqtt.application.delivery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.SessionProtocol;

/**
 * A process that handles messages and writes down which, to be killed at any time. Every
 * record is one system call, so that what the process has written survives it.
 */
record KilledProcess(ChildProcess process, Path records) {

	static KilledProcess start(String url, String clientId, String topic, SessionProtocol protocol, Path records,
			Path log) {
		return new KilledProcess(new ChildJvm().log(log)
			.start(KilledProcess.class, url, clientId, topic, records.toString(), protocol.name()), records);
	}

	/**
	 * The numbers of the messages that this process has handled so far, in order.
	 */
	List<Integer> handled() {
		if (!Files.exists(this.records)) {
			return List.of();
		}
		try {
			ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(this.records));
			List<Integer> numbers = new ArrayList<>();
			while (bytes.remaining() >= Integer.BYTES) {
				numbers.add(bytes.getInt());
			}
			return numbers;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Runs until it is killed.
	 * @param args address, client id, topic filter, file of the records and protocol
	 * @throws IOException if the file cannot be opened
	 */
	@SuppressWarnings("resource")
	public static void main(String... args) throws IOException {
		System.setOut(System.err);
		FileChannel records = FileChannel.open(Path.of(args[3]), StandardOpenOption.CREATE, StandardOpenOption.WRITE,
				StandardOpenOption.APPEND);
		MqttRouteDefinition route = MqttRouteDefinition.builder("record").topic(args[2]).qos(2).handler((delivery) -> {
			ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES);
			buffer.putInt(Integer.parseInt(new String(delivery.payload(), StandardCharsets.UTF_8))).flip();
			records.write(buffer);
		}).build();
		TestEngine.create(args[0], args[1], (builder) -> builder.protocol(SessionProtocol.valueOf(args[4])), route)
			.start();
		while (true) {
			// Until it is killed.
			LockSupport.park();
		}
	}

}
