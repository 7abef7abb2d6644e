package io.gobridge.mqtt.benchmarks;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * The installed PostgreSQL with its default settings, on a free port of the loopback
 * address. PostgreSQL refuses to run as root, so a benchmark that runs as root starts it
 * as {@code nobody}.
 */
final class PostgreSql implements AutoCloseable {

	private final Path programs;

	private final Path directory;

	private final int port;

	/**
	 * A shutdown hook that stops the server, which is detached and would survive Ctrl-C.
	 */
	private final Thread stopAtExit = new Thread(this::remove, "postgresql-stop");

	private int databases;

	PostgreSql() throws IOException {
		this.programs = programs();
		this.directory = Files.createTempDirectory("gobridge-postgresql");
		if (isRoot()) {
			Files.setOwner(this.directory,
					FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
		}
		this.port = JavaProcess.freePort();
		Runtime.getRuntime().addShutdownHook(this.stopAtExit);
		run("initdb", "-U", "app", "-A", "trust", "-N", "--no-locale", "-E", "UTF8");
		start();
	}

	/** The directory of the server's programs: on the path, or where Debian has them. */
	static Path programs() throws IOException {
		List<Path> folders = new ArrayList<>();
		Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of).forEach(folders::add);
		File[] versions = new File("/usr/lib/postgresql").listFiles();
		if (versions != null) {
			Stream.of(versions)
				.sorted(Comparator.reverseOrder())
				.forEach((version) -> folders.add(version.toPath().resolve("bin")));
		}
		return folders.stream()
			.filter((folder) -> Files.isExecutable(folder.resolve("initdb")))
			.findFirst()
			.orElseThrow(() -> new IOException("PostgreSQL is not installed; Debian's package is postgresql"));
	}

	void start() throws IOException {
		// The default of 100 connections is too few for the pools of all applications.
		run("pg_ctl", "-l", this.directory.resolve("log").toString(), "-w", "-o",
				"-p " + this.port + " -h 127.0.0.1 -k " + this.directory + " -N 500", "start");
	}

	/** Shuts down as a service manager would, ending all connections. */
	void stop() throws IOException {
		run("pg_ctl", "-m", "fast", "-w", "stop");
	}

	/** Creates a database and returns its JDBC URL. */
	synchronized String createDatabase() {
		String name = "bench" + ++this.databases;
		sql(url("postgres")).execute("create database " + name);
		return url(name);
	}

	/** The processes of the open connections, and the background workers. */
	List<ProcessHandle> processes() throws IOException {
		long server = Long.parseLong(Files.readAllLines(this.directory.resolve("data/postmaster.pid")).get(0));
		return ProcessHandle.of(server).stream().flatMap(ProcessHandle::children).toList();
	}

	String version() {
		return Objects.requireNonNull(sql(url("postgres")).queryForObject("show server_version", String.class))
			.split(" ")[0];
	}

	/** Runs each statement on a new connection, so it works across restarts. */
	static JdbcTemplate sql(String url) {
		return new JdbcTemplate(new DriverManagerDataSource(url));
	}

	private String url(String database) {
		return "jdbc:postgresql://127.0.0.1:" + this.port + "/" + database + "?user=app";
	}

	private void run(String program, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(isRoot() ? List.of("/sbin/runuser", "-u", "nobody", "--") : List.of());
		command.addAll(
				List.of(this.programs.resolve(program).toString(), "-D", this.directory.resolve("data").toString()));
		command.addAll(List.of(arguments));
		Path output = this.directory.resolve("output");
		Process process = new ProcessBuilder(command).directory(this.directory.toFile())
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start();
		if (process.onExit().join().exitValue() != 0) {
			throw new IOException(command + " failed: " + Files.readString(output));
		}
	}

	private static boolean isRoot() {
		return "root".equals(System.getProperty("user.name"));
	}

	private void remove() {
		try {
			if (Files.exists(this.directory.resolve("data/postmaster.pid"))) {
				run("pg_ctl", "-m", "immediate", "-w", "stop");
			}
			FileSystemUtils.deleteRecursively(this.directory);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void close() {
		Runtime.getRuntime().removeShutdownHook(this.stopAtExit);
		remove();
	}

}
