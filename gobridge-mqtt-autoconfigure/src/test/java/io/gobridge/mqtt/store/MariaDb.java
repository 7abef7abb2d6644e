package io.gobridge.mqtt.store;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.Ports;
import org.awaitility.Awaitility;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * An empty database on a real MariaDB server, which listens on loopback. The server with
 * default settings is shared by all tests and ends with the JVM. With
 * {@code -Dtest.mysql=<prefix>}, the MySQL that is installed there takes its place, with
 * its own driver and scripts.
 */
public final class MariaDb implements AutoCloseable {

	private static final String MYSQL_PREFIX = System.getProperty("test.mysql");

	private static final AtomicInteger DATABASES = new AtomicInteger();

	private static Server shared;

	private final Server server;

	private final String name = "app" + DATABASES.incrementAndGet();

	private MariaDb(Server server) {
		this.server = server;
		server.start();
		new JdbcTemplate(server.dataSource("")).execute("CREATE DATABASE " + this.name);
	}

	public static boolean isInstalled() {
		return isMySql() || (program("mariadbd") != null && program("mariadb-install-db") != null);
	}

	public static boolean isMySql() {
		return MYSQL_PREFIX != null;
	}

	/**
	 * Returns the name of the server's product in JDBC URLs and in the scripts' paths.
	 * @return {@code mariadb} or {@code mysql}
	 */
	public static String platform() {
		return isMySql() ? "mysql" : "mariadb";
	}

	/**
	 * Creates an empty database, starting the server if necessary.
	 * @return the database
	 */
	public static synchronized MariaDb start() {
		if (shared == null) {
			shared = new Server();
		}
		return new MariaDb(shared);
	}

	/**
	 * Creates an empty database on a private server, which {@link #close()} ends.
	 * @param options the server's options, such as {@code --binlog-format=STATEMENT}
	 * @return the database
	 */
	public static MariaDb startWith(String... options) {
		return new MariaDb(new Server(options));
	}

	/**
	 * Kills the server, as a crash would. Committed data stays.
	 */
	public void stop() {
		this.server.kill();
	}

	/** Shuts the server down cleanly, as for a planned restart. */
	public void shutDown() {
		this.server.process.destroy();
		this.server.process.onExit().join();
	}

	/**
	 * Restarts the stopped server on the same port.
	 */
	public void startAgain() {
		this.server.start();
	}

	/**
	 * Returns the JDBC URL, which includes the user. There is no password.
	 * @return the URL
	 */
	public String url() {
		return this.server.url(this.name);
	}

	/**
	 * Returns a data source without a pool.
	 * @return the data source
	 */
	public DataSource dataSource() {
		return this.server.dataSource(this.name);
	}

	/**
	 * Ends a private server, and leaves the shared one running for other tests.
	 */
	@Override
	public void close() {
		if (this.server == shared) {
			this.server.start();
		}
		else {
			this.server.delete();
		}
	}

	private static Path program(String name) {
		String path = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
		return Stream.of(path.split(File.pathSeparator))
			.map((directory) -> Path.of(directory, name))
			.filter(Files::isExecutable)
			.findFirst()
			.orElse(null);
	}

	private static final class Server {

		private final int port = Ports.free();

		private final Path directory;

		private final List<String> options;

		private volatile Process process;

		Server(String... options) {
			this.options = List.of(options);
			try {
				this.directory = Files.createTempDirectory("gobridge-mariadb");
				Runtime.getRuntime().addShutdownHook(new Thread(this::delete));
				Process install = isMySql() ? launchServer("--initialize-insecure") : launch(
						program("mariadb-install-db"),
						List.of("--auth-root-authentication-method=normal", "--skip-test-db", "--skip-name-resolve"));
				if (install.onExit().join().exitValue() != 0) {
					throw failure();
				}
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

		void start() {
			if (this.process == null || !this.process.isAlive()) {
				this.process = launchServer("--bind-address=127.0.0.1", "--port=" + this.port,
						"--socket=" + this.directory.resolve("socket"));
				Awaitility.await("MariaDB").atMost(Duration.ofMinutes(2)).until(this::acceptsConnections);
			}
		}

		void kill() {
			if (this.process != null) {
				this.process.destroyForcibly().onExit().join();
			}
		}

		void delete() {
			kill();
			FileSystemUtils.deleteRecursively(this.directory.toFile());
		}

		String url(String database) {
			return "jdbc:" + platform() + "://127.0.0.1:" + this.port + "/" + database + "?user=root";
		}

		DataSource dataSource(String database) {
			return new DriverManagerDataSource(url(database));
		}

		private boolean acceptsConnections() throws IOException {
			if (!this.process.isAlive()) {
				throw failure();
			}
			try (Connection connection = dataSource("").getConnection()) {
				return connection.isValid(0);
			}
			catch (SQLException ex) {
				return false;
			}
		}

		private Process launchServer(String... arguments) {
			List<String> all = new ArrayList<>(List.of("--user=" + System.getProperty("user.name")));
			if (isMySql()) {
				// Disable MySQL's X Protocol, which would listen on a fixed port on every
				// interface.
				all.add("--mysqlx=OFF");
			}
			all.addAll(this.options);
			all.addAll(List.of(arguments));
			return launch(isMySql() ? Path.of(MYSQL_PREFIX, "bin", "mysqld") : program("mariadbd"), all);
		}

		private Process launch(Path program, List<String> arguments) {
			// Each server needs its own tmpdir, because a starting server deletes all
			// temporary tables that it finds there.
			List<String> command = new ArrayList<>(List.of(program.toString(), "--no-defaults",
					"--datadir=" + this.directory.resolve("data"), "--tmpdir=" + this.directory));
			command.addAll(arguments);
			try {
				return new ProcessBuilder(command).redirectErrorStream(true)
					.redirectOutput(Redirect.appendTo(this.directory.resolve("log").toFile()))
					.start();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

		private IllegalStateException failure() throws IOException {
			return new IllegalStateException(
					"MariaDB failed to start: " + Files.readString(this.directory.resolve("log")));
		}

	}

}
