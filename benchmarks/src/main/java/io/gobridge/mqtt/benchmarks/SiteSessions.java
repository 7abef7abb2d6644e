package io.gobridge.mqtt.benchmarks;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Provides a session and a route of {@link ReadingsApplication} for each row of the table
 * of sites.
 */
@Profile(SiteSessions.PROFILE)
final class SiteSessions implements MqttTopologyProvider {

	static final String PROFILE = "sites";

	static final String TABLE = "create table site (id int primary key, url text not null)";

	static final String PREFIX = "sites/";

	private final JdbcTemplate jdbc;

	private final Readings readings;

	SiteSessions(JdbcTemplate jdbc, Readings readings) {
		this.jdbc = jdbc;
		this.readings = readings;
	}

	@Override
	public void provide(MqttTopology topology) {
		this.jdbc.query("select id, url from site", (row) -> {
			String name = "site-" + row.getInt(1);
			String topic = PREFIX + row.getInt(1);
			String url = row.getString(2);
			topology.session(name, (keys) -> {
				keys.put("url", url);
				keys.put("client-id", name);
			});
			topology.route(name,
					(route) -> route.session(name)
						.topic(topic)
						.handler(Readings.Reading.class, (reading, context) -> this.readings.store(name, reading)));
		});
	}

	/** How many sessions are connected, and have their subscription confirmed. */
	static long subscribed(SessionEngines engines) {
		return engines.all()
			.stream()
			.filter((engine) -> engine.session().snapshot().connAck() != null)
			.map((engine) -> engine.reconciler().snapshot())
			.filter((now) -> now.state() == ReconcileState.CONVERGED && !now.subscriptions().isEmpty())
			.count();
	}

	/** How many sessions are in the state {@code STANDBY} and are not degraded. */
	static long standingBy(SessionEngines engines) {
		return engines.all()
			.stream()
			.map((engine) -> engine.session().snapshot())
			.filter((now) -> now.state() == SessionState.STANDBY && now.degradations().isEmpty())
			.count();
	}

}
