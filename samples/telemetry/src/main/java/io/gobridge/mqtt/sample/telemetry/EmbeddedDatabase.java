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
		// H2 reads this once, and otherwise listens on all interfaces.
		System.setProperty("h2.bindAddress", LOOPBACK);
	}

	/** The only database name that the server accepts, so it serves as a password. */
	private final String key = UUID.randomUUID().toString();

	private final Path file;

	/** Chosen by the first start, and kept. */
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
		// By default H2 writes commits half a second late, keeps dead pages, and closes
		// at Ctrl+C before the routes have stopped. NETWORK_TIMEOUT is its socketTimeout.
		return "jdbc:h2:tcp://" + LOOPBACK + ":" + this.port + "/" + this.key
				+ ";WRITE_DELAY=0;RETENTION_TIME=0;DB_CLOSE_ON_EXIT=FALSE;NETWORK_TIMEOUT=30000";
	}

	@Override
	public void close() {
		stop();
	}

}
