package io.gobridge.mqtt.store;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.Ports;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.Assert;
import org.springframework.util.FileSystemUtils;

/**
 * A PostgreSQL database, on a server from the packages of the operating system. The
 * server does not run as root, so there it runs as {@code nobody}.
 */
public final class PostgreSql implements AutoCloseable {

	private static final AtomicInteger DATABASES = new AtomicInteger();

	private static final String FIRST_DATABASE = "postgres";

	/** What {@code initdb} wrote. Copying it is much cheaper than another call. */
	private static @Nullable Path template;

	private static @Nullable PostgreSql sharedServer;

	private final Path directory;

	private final int port;

	private final String name;

	private PostgreSql(Path directory, int port, String name) {
		this.directory = directory;
		this.port = port;
		this.name = name;
	}

	/**
	 * Whether it is installed.
	 * @return whether there are its programs
	 */
	public static boolean isInstalled() {
		return programs() != null;
	}

	/**
	 * Creates an empty database on the server that all tests of this JVM share.
	 * @return the database, whose server cannot be stopped
	 */
	public static synchronized PostgreSql shared() {
		if (sharedServer == null) {
			sharedServer = start();
			Runtime.getRuntime().addShutdownHook(new Thread(sharedServer::close));
		}
		String name = "app" + DATABASES.incrementAndGet();
		new JdbcTemplate(sharedServer.dataSource()).execute("CREATE DATABASE " + name);
		return new PostgreSql(sharedServer.directory, sharedServer.port, name);
	}

	/**
	 * Starts a private server with an empty database, for a test that stops or
	 * reconfigures it.
	 * @return the database
	 */
	public static PostgreSql start() {
		PostgreSql server = new PostgreSql(createDirectory(), Ports.free(), FIRST_DATABASE);
		run(List.of("/bin/cp", "-pR", template().toString(), server.data()));
		server.startAgain();
		return server;
	}

	/**
	 * Starts a private server as an asynchronous streaming standby.
	 * @param primaryPort the port of a private server, or of a relay to it
	 * @return the standby, which is read-only
	 */
	public static PostgreSql startStandby(int primaryPort) {
		PostgreSql standby = new PostgreSql(createDirectory(), Ports.free(), FIRST_DATABASE);
		runAsOwner("pg_basebackup", "-D", standby.data(), "-h", "127.0.0.1", "-p", String.valueOf(primaryPort), "-U",
				"app", "--write-recovery-conf", "--checkpoint=fast", "--no-sync");
		standby.startAgain();
		return standby;
	}

	/**
	 * Makes a standby the primary, with what it has received.
	 */
	public void promote() {
		runAsOwner("pg_ctl", "-D", data(), "-w", "-t", "60", "promote");
	}

	private static synchronized Path template() {
		if (template == null) {
			Path directory = createDirectory();
			Runtime.getRuntime()
				.addShutdownHook(new Thread(() -> FileSystemUtils.deleteRecursively(directory.toFile())));
			Path data = directory.resolve("data");
			runAsOwner("initdb", "-D", data.toString(), "-U", "app", "-A", "trust", "-N", "--no-locale", "-E", "UTF8");
			template = data;
		}
		return template;
	}

	private static Path createDirectory() {
		try {
			return Files.setPosixFilePermissions(Files.createTempDirectory("gobridge-postgresql"),
					PosixFilePermissions.fromString("rwxrwxrwx"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static @Nullable Path programs() {
		try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
			return versions.map((version) -> version.resolve("bin"))
				.filter((bin) -> Files.isExecutable(bin.resolve("initdb")) && Files.isExecutable(bin.resolve("pg_ctl")))
				.max(Comparator.naturalOrder())
				.orElse(null);
		}
		catch (IOException ex) {
			return null;
		}
	}

	/**
	 * Starts the server that was stopped, on the same port.
	 */
	public void startAgain() {
		requirePrivateServer();
		runAsOwner("pg_ctl", "-D", data(), "-l", this.directory.resolve("log").toString(), "-w", "-t", "60", "-o",
				"-p " + this.port + " -h 127.0.0.1 -k " + this.directory + " -c shared_buffers=16MB", "start");
	}

	/**
	 * Stops the server at once, as a crash would. What was committed stays.
	 */
	public void stop() {
		requirePrivateServer();
		runAsOwner("pg_ctl", "-D", data(), "-m", "immediate", "-w", "stop");
	}

	/** Stops the server in order, as a restart by its operator does. */
	public void shutDown() {
		requirePrivateServer();
		runAsOwner("pg_ctl", "-D", data(), "-m", "fast", "-w", "stop");
	}

	/** Pauses all processes of the server while an action runs. */
	public void freezeDuring(Runnable action) throws IOException {
		requirePrivateServer();
		String server = Files.readAllLines(this.directory.resolve("data/postmaster.pid")).get(0);
		run(List.of("kill", "-STOP", server));
		// The paused server neither starts nor reaps a child, so these ids stay valid.
		List<String> children = ProcessHandle.of(Long.parseLong(server))
			.orElseThrow()
			.children()
			.map((child) -> Long.toString(child.pid()))
			.toList();
		try {
			children.forEach((child) -> run(List.of("kill", "-STOP", child)));
			action.run();
		}
		finally {
			children.forEach((child) -> run(List.of("kill", "-CONT", child)));
			run(List.of("kill", "-CONT", server));
		}
	}

	private void requirePrivateServer() {
		Assert.state(hasPrivateServer(), "Other tests use this server. Call PostgreSql.start() for a private one");
	}

	private boolean hasPrivateServer() {
		return FIRST_DATABASE.equals(this.name);
	}

	private String data() {
		return this.directory.resolve("data").toString();
	}

	/**
	 * Returns a data source without a pool.
	 * @return the data source
	 */
	@SuppressWarnings("serial")
	public DataSource dataSource() {
		PGSimpleDataSource dataSource = new PGSimpleDataSource() {

			@Override
			public void setLoginTimeout(int seconds) {
				// Hikari derives it from its own timeout, which tests shorten. On a busy
				// machine the first login takes longer than the second that remains.
			}

		};
		dataSource.setUrl("jdbc:postgresql://127.0.0.1:" + this.port + "/" + this.name + "?connectTimeout=5");
		dataSource.setUser("app");
		dataSource.setPassword("a secret");
		return dataSource;
	}

	private static void runAsOwner(String program, String... arguments) {
		Path programs = programs();
		Assert.state(programs != null, "PostgreSQL is not installed");
		List<String> command = new ArrayList<>();
		if ("root".equals(System.getProperty("user.name"))) {
			command.addAll(List.of("/sbin/runuser", "-u", "nobody", "--"));
		}
		command.add(programs.resolve(program).toString());
		command.addAll(List.of(arguments));
		run(command);
	}

	private static void run(List<String> command) {
		try {
			Path output = Files.createTempFile("gobridge-postgresql", ".out");
			try {
				Process process = new ProcessBuilder(command).directory(new File("/"))
					.redirectErrorStream(true)
					.redirectOutput(output.toFile())
					.start();
				if (process.waitFor() != 0) {
					throw new IllegalStateException(command + " failed: " + Files.readString(output));
				}
			}
			finally {
				Files.delete(output);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Drops the database and ends its connections, or removes the private server.
	 */
	@Override
	public void close() {
		if (!hasPrivateServer()) {
			new JdbcTemplate(sharedServer.dataSource())
				.execute("DROP DATABASE IF EXISTS " + this.name + " WITH (FORCE)");
			return;
		}
		try {
			if (Files.exists(this.directory.resolve("data/postmaster.pid"))) {
				stop();
			}
			FileSystemUtils.deleteRecursively(this.directory);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
