package io.gobridge.mqtt.sample.telemetry;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * The installed PostgreSQL with its default settings, on a loopback port. PostgreSQL
 * refuses to run as root, so a test that runs as root starts it as {@code nobody}.
 */
final class PostgreSql implements AutoCloseable {

	private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

	private final Path folder = Files.createTempDirectory("gobridge-postgresql-");

	private final int port;

	PostgreSql(int port) throws IOException {
		this.port = port;
		if (ROOT) {
			Files.setOwner(this.folder,
					FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
		}
		run("initdb", "-U", "admin", "-A", "trust", "-N", "--no-locale", "-E", "UTF8");
	}

	/** The folder of the server's programs: on the path, or where Debian has them. */
	static @Nullable Path programs() {
		Stream<Path> debian = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
			.flatMap(Stream::of)
			.sorted(Comparator.reverseOrder())
			.map((version) -> version.toPath().resolve("bin/initdb"));
		return Stream.concat(Stream.ofNullable(Program.find("initdb")), debian)
			.filter(Files::isExecutable)
			.map(Path::getParent)
			.findFirst()
			.orElse(null);
	}

	void start() throws IOException {
		run("pg_ctl", "-l", "log", "-w", "-o", "-p %d -h 127.0.0.1 -k %s".formatted(this.port, this.folder), "start");
	}

	void stop() throws IOException {
		run("pg_ctl", "-m", "fast", "-w", "stop");
	}

	String url(String user) {
		return "jdbc:postgresql://127.0.0.1:%d/postgres?user=%s".formatted(this.port, user);
	}

	/**
	 * Prepares a statement that runs on a new connection, so that it works across
	 * restarts of the server.
	 */
	JdbcClient.StatementSpec sql(String statement) {
		return JdbcClient.create(new DriverManagerDataSource(url("admin"))).sql(statement);
	}

	private void run(String program, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(
				ROOT ? List.of(Program.command("runuser"), "-u", "nobody", "--") : List.of());
		command.addAll(List.of(Objects.requireNonNull(programs()).resolve(program).toString(), "-D", "data"));
		command.addAll(List.of(arguments));
		Path output = this.folder.resolve("output");
		Process process = new ProcessBuilder(command).directory(this.folder.toFile())
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start();
		if (process.onExit().join().exitValue() != 0) {
			throw new IOException(command + " failed: " + Files.readString(output));
		}
	}

	@Override
	public void close() throws IOException {
		if (Files.exists(this.folder.resolve("data/postmaster.pid"))) {
			stop();
		}
		FileSystemUtils.deleteRecursively(this.folder);
	}

}
