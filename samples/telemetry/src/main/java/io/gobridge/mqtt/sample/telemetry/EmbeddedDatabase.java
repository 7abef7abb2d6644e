package io.gobridge.mqtt.sample.telemetry;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.UUID;

import org.h2.engine.SysProperties;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

import org.springframework.util.Assert;

/**
 * An H2 server inside the application that can be stopped and started again. The
 * application reaches it over TCP, so a stop breaks and refuses connections as any
 * database outage does.
 */
final class EmbeddedDatabase implements AutoCloseable {

	private static final String LOOPBACK = "127.0.0.1";

	static {
		// H2 reads this property only once, and listens on all interfaces without it.
		System.setProperty("h2.bindAddress", LOOPBACK);
	}

	/** The only database name that the server accepts, so it serves as a password. */
	private final String key = UUID.randomUUID().toString();

	private final Path file;

	/**
	 * A free port that the first start picks. Restarts reuse it, so that the JDBC URL
	 * stays valid.
	 */
	private int port;

	private volatile @Nullable Server server;

	EmbeddedDatabase(Path directory) {
		Assert.state(LOOPBACK.equals(SysProperties.BIND_ADDRESS), "Start the JVM with -Dh2.bindAddress=" + LOOPBACK);
		this.file = directory.resolve("readings").toAbsolutePath().normalize();
	}

	synchronized void start() throws SQLException {
		if (this.server == null) {
			Server started = Server
				.createTcpServer("-tcpPort", String.valueOf(this.port), "-tcpDaemon", "-ifNotExists", "-key", this.key,
						this.file.toString())
				.start();
			this.port = started.getPort();
			this.server = started;
		}
	}

	synchronized void stop() {
		Server running = this.server;
		if (running != null) {
			this.server = null;
			running.stop();
		}
	}

	boolean isUp() {
		return this.server != null;
	}

	synchronized String url() {
		// Overrides H2's defaults, which write commits half a second late, keep unused
		// pages, and close the database at Ctrl+C before the routes have stopped.
		// NETWORK_TIMEOUT is H2's socket timeout.
		return "jdbc:h2:tcp://" + LOOPBACK + ":" + this.port + "/" + this.key
				+ ";WRITE_DELAY=0;RETENTION_TIME=0;DB_CLOSE_ON_EXIT=FALSE;NETWORK_TIMEOUT=30000";
	}

	@Override
	public void close() {
		stop();
	}

}
