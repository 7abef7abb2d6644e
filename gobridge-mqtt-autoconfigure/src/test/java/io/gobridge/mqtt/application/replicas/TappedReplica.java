package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionState;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/**
 * A replica in this JVM whose database traffic is recorded: one {@link PostgreSqlTap}
 * sees its default Hikari pool, and another the connections that it opens outside that
 * pool.
 */
final class TappedReplica implements AutoCloseable {

	final PostgreSqlTap pool;

	final PostgreSqlTap outsidePool;

	private final RunningApplication application;

	/**
	 * Starts the application.
	 * @param handled collects the readings of the default session
	 * @param keys further properties of each session, without their prefix
	 */
	TappedReplica(String broker, int databasePort, String urlParameters, Path directory, int sessions,
			List<String> handled, String... keys) {
		this.pool = new PostgreSqlTap(databasePort);
		this.outsidePool = new PostgreSqlTap(databasePort);
		HikariConfig settings = new HikariConfig();
		settings.setJdbcUrl(this.pool.url("postgres") + urlParameters);

		TestApplication replica = FleetReplica.describe(handled)
			.bean(DataSource.class, new Pool(settings, this.outsidePool.url("postgres") + urlParameters));
		for (int session = 0; session < sessions; session++) {
			String prefix = (session == 0) ? "" : "sessions.s" + session + ".";
			Stream
				.concat(Stream.of("preset=replicated", "url=" + broker, "client-id=fleet-" + session,
						"store.path=" + directory, "jdbc.initialize-schema=always",
						"subscriptions[0].filter=unused/" + session), Stream.of(keys))
				.forEach((key) -> replica.mqtt(prefix + key));
		}
		this.application = replica.start();
	}

	List<SessionEngine> sessions() {
		return List.copyOf(this.application.bean(SessionEngines.class).all());
	}

	long count(SessionState state) {
		return sessions().stream().filter((engine) -> engine.session().state() == state).count();
	}

	TappedReplica awaitLeading(int sessions) {
		await(sessions + " active sessions").until(() -> count(SessionState.ACTIVE) == sessions);
		return this;
	}

	TappedReplica awaitReady() {
		await("readiness")
			.until(() -> !this.application.bean(SessionEngines.class).isUnproven() && this.application.isReady());
		return this;
	}

	/**
	 * Cuts all database connections for good. To the database and the other replicas,
	 * that looks like a killed process.
	 */
	void vanish() throws IOException {
		this.outsidePool.close();
		this.pool.close();
	}

	@Override
	public void close() throws IOException {
		this.application.close();
		vanish();
	}

	/**
	 * A pool that reports a different URL from the one it uses. The replica copies the
	 * reported URL for its unpooled connections, which thus go through
	 * {@code outsidePool}.
	 */
	private static final class Pool extends HikariDataSource {

		/**
		 * The URL to report. It is still null while the super constructor starts the
		 * pool, which therefore gets the real URL.
		 */
		private final String shown;

		Pool(HikariConfig settings, String shown) {
			super(settings);
			this.shown = shown;
		}

		@Override
		public String getJdbcUrl() {
			return (this.shown != null) ? this.shown : super.getJdbcUrl();
		}

	}

}
