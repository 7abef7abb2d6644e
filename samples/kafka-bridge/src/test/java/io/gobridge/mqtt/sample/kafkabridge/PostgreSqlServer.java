package io.gobridge.mqtt.sample.kafkabridge;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * Debian's PostgreSQL with its default settings, on a loopback port. PostgreSQL refuses
 * to run as root, so a test that runs as root starts it as {@code nobody}.
 */
final class PostgreSqlServer implements AutoCloseable {

	private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

	private final Path folder = Files.createTempDirectory("gobridge-postgresql-");

	private final int port = Child.freePort();

	PostgreSqlServer() throws IOException {
		if (ROOT) {
			Files.setOwner(this.folder,
					FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
		}
		run("initdb", "-U", "admin", "-A", "trust", "-N", "--no-locale", "-E", "UTF8");
		start();
	}

	static Optional<Path> programs() {
		return Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
			.flatMap(Stream::of)
			.map((version) -> version.toPath().resolve("bin"))
			.filter((folder) -> Files.isExecutable(folder.resolve("initdb")))
			.max(Path::compareTo);
	}

	void start() throws IOException {
		run("pg_ctl", "-l", "log", "-w", "-o", "-p %d -h 127.0.0.1 -k %s".formatted(this.port, this.folder), "start");
	}

	void stop() throws IOException {
		run("pg_ctl", "-m", "fast", "-w", "stop");
	}

	/** Creates a database, and returns its JDBC URL. */
	String createDatabase(String name) {
		new JdbcTemplate(new DriverManagerDataSource(url("postgres"))).execute("create database " + name);
		return url(name);
	}

	private String url(String database) {
		return "jdbc:postgresql://127.0.0.1:%d/%s?user=admin&socketTimeout=30".formatted(this.port, database);
	}

	private void run(String program, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(ROOT ? List.of("/sbin/runuser", "-u", "nobody", "--") : List.of());
		command.addAll(List.of(programs().orElseThrow().resolve(program).toString(), "-D", "data"));
		command.addAll(List.of(arguments));
		new Child(this.folder.resolve("output"), command).awaitSuccess();
	}

	@Override
	public void close() throws IOException {
		if (Files.exists(this.folder.resolve("data/postmaster.pid"))) {
			stop();
		}
		FileSystemUtils.deleteRecursively(this.folder);
	}

}
