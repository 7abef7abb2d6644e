package io.gobridge.mqtt.application.publishing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.gobridge.mqtt.autoconfigure.stores.JdbcStores;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.engine.OutboxStorage;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A process that publishes numbered messages durably and writes down which are stored, to
 * be killed at any time. Every record is one system call, so that what the process has
 * written survives it. A later process goes on behind the last number.
 */
final class KilledPublisher {

	/** Each number is on one of so many topics. */
	static final int TOPICS = 4;

	/** So many numbers are published in one transaction. */
	static final int TRANSACTION = 10;

	/** Of so many transactions the last one is rolled back. */
	private static final int ROLLED_BACK = 5;

	private static final int UNDER_WAY = 500;

	private KilledPublisher() {
	}

	/**
	 * Starts a process.
	 * @param url the address of the broker
	 * @param name the client identifier, and the first level of the topics
	 * @param store the directory of the store, and of what the process writes down
	 * @param database the URL of the database, or {@code null} for the embedded store
	 * @param numbers how many numbers are to be given out, those of earlier processes
	 * included
	 */
	static ChildProcess start(String url, String name, Path store, @Nullable String database, int numbers)
			throws IOException {
		return new ChildJvm().log(Files.createDirectories(store).resolve("log"))
			.start(KilledPublisher.class, url, name, store.toString(), (database != null) ? database : "",
					Integer.toString(numbers));
	}

	/**
	 * The numbers whose messages are stored, as far as their processes could say so.
	 */
	static List<Integer> stored(Path store) {
		return numbers(store.resolve("stored"));
	}

	/**
	 * The numbers whose transactions were rolled back.
	 */
	static List<Integer> rolledBack(Path store) {
		return numbers(store.resolve("rolled-back"));
	}

	private static List<Integer> numbers(Path file) {
		if (!Files.exists(file)) {
			return List.of();
		}
		try {
			ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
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
	 * @param args see {@link #start}
	 * @throws IOException if a file cannot be opened
	 */
	@SuppressWarnings("resource")
	public static void main(String... args) throws IOException {
		System.setOut(System.err);
		Path store = Path.of(args[2]);
		FileChannel given = append(store.resolve("given"));
		FileChannel stored = append(store.resolve("stored"));
		FileChannel rolledBack = append(store.resolve("rolled-back"));
		int first = (int) (given.size() / Integer.BYTES) + 1;
		PGSimpleDataSource dataSource = new PGSimpleDataSource();
		TestEngine.Version version = TestEngine.version(args[0], args[1], store)
			.outbox(new OutboxChoice(args[3].isEmpty() ? OutboxStorage.EMBEDDED : OutboxStorage.JDBC, "app/default",
					1_000_000, false));
		if (!args[3].isEmpty()) {
			dataSource.setUrl(args[3]);
			dataSource.setUser("app");
			Runnable nothing = () -> {
			};
			version.database(new JdbcStores(dataSource, nothing, dataSource, nothing, "", SessionClock.SYSTEM));
		}
		TestEngine installation = version.build().started();
		MqttTemplate template = installation.engine().template();
		int last = Integer.parseInt(args[4]);
		if (!args[3].isEmpty()) {
			TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(dataSource));
			for (int number = first; number <= last; number += TRANSACTION) {
				List<Integer> numbers = IntStream.range(number, number + TRANSACTION).boxed().toList();
				boolean rollBack = number / TRANSACTION % ROLLED_BACK == ROLLED_BACK - 1;
				transaction.executeWithoutResult((status) -> {
					numbers.forEach((each) -> publish(template, args[1], each));
					if (rollBack) {
						status.setRollbackOnly();
					}
				});
				numbers.forEach((each) -> write(rollBack ? rolledBack : stored, each));
			}
		}
		Semaphore underWay = new Semaphore(UNDER_WAY);
		for (int number = first; args[3].isEmpty() && number <= last; number++) {
			underWay.acquireUninterruptibly();
			int each = number;
			write(given, each);
			publish(template, args[1], each).stored().thenRun(() -> write(stored, each)).thenRun(underWay::release);
		}
		while (true) {
			// Until it is killed.
			LockSupport.park();
		}
	}

	private static FileChannel append(Path file) throws IOException {
		return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
	}

	private static DurablePublish publish(MqttTemplate template, String name, int number) {
		return template.publishDurably(name + "/" + number % TOPICS, Integer.toString(number),
				PublishOptions.defaults());
	}

	private static void write(FileChannel channel, int number) {
		try {
			channel.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, number));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
