package io.gobridge.mqtt.application.instances;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * An application that others like it take turns with. It writes down which messages its
 * handlers have begun with, and when: each record is one system call, so that it survives
 * the process. It may be killed or stopped for a while at any time.
 */
final class ExclusiveProcess {

	/** How long an instance may take to start on a busy machine. */
	static final Duration PATIENCE = Duration.ofSeconds(120);

	private static final int RECORD = Integer.BYTES + Long.BYTES;

	private ExclusiveProcess() {
	}

	/**
	 * Starts an instance.
	 * @param name names it towards the database
	 * @param folder where it writes
	 * @param database the URL of the database
	 * @param properties the properties below {@code gobridge.mqtt}
	 */
	static ChildProcess start(String name, Path folder, String database, String... properties) {
		folder.toFile().mkdirs();
		return TestApplication.of(SharedSession.class)
			.properties("instance.name=" + name, "instance.folder=" + folder, "instance.database=" + database)
			.mqtt(properties)
			.fork(new ChildJvm().log(folder.resolve("log")));
	}

	/** What all instances in this folder have begun with so far, in order. */
	static List<Begun> begun(Path folder) {
		Path records = folder.resolve("records");
		if (!Files.exists(records)) {
			return List.of();
		}
		try {
			ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(records));
			List<Begun> begun = new ArrayList<>();
			while (bytes.remaining() >= RECORD) {
				begun.add(new Begun(bytes.getInt(), bytes.getLong()));
			}
			return begun;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * A handler has begun.
	 *
	 * @param number the message
	 * @param at when, in milliseconds since 1970
	 */
	record Begun(int number, long at) {
	}

	/**
	 * What an application brings that shares a session.
	 */
	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
	static class SharedSession {

		@Bean
		DataSource dataSource(Environment environment) {
			PGSimpleDataSource dataSource = new PGSimpleDataSource();
			dataSource.setUrl(environment.getRequiredProperty("instance.database"));
			dataSource.setUser("app");
			dataSource.setApplicationName(environment.getRequiredProperty("instance.name"));
			return dataSource;
		}

		@Bean
		PlatformTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

		@Bean
		Handler handler(Environment environment) throws IOException {
			return new Handler(Path.of(environment.getRequiredProperty("instance.folder")));
		}

	}

	/**
	 * Writes down what it begins with.
	 */
	static final class Handler {

		private final FileChannel records;

		Handler(Path folder) throws IOException {
			this.records = FileChannel.open(folder.resolve("records"), StandardOpenOption.CREATE,
					StandardOpenOption.WRITE, StandardOpenOption.APPEND);
		}

		@MqttRoute(id = "numbers", topic = "numbers/#", qos = 2, group = "${instance.group:}")
		void handle(MqttDelivery delivery) throws IOException {
			int number = Integer.parseInt(new String(delivery.payload(), StandardCharsets.UTF_8));
			this.records.write(ByteBuffer.allocate(RECORD).putInt(number).putLong(System.currentTimeMillis()).flip());
		}

	}

}
