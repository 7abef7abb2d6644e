package io.gobridge.mqtt.benchmarks;

import java.lang.management.ManagementFactory;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.reconcile.ReconcileSnapshot;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Provides a route of {@link ReadingsApplication} for each row of the table of devices.
 */
@ConditionalOnBooleanProperty("device-routes")
final class DeviceRoutes implements MqttTopologyProvider {

	static final String TABLE = "create table device (id int primary key, topic text not null)";

	static final String PREFIX = "devices/";

	private static final Set<SessionState> CONNECTED = Set.of(SessionState.ACTIVE, SessionState.DEGRADED);

	private final JdbcTemplate jdbc;

	private final Readings readings;

	private final @Nullable String deduplicateBy;

	private volatile CompletableFuture<Long> nextCall = new CompletableFuture<>();

	DeviceRoutes(JdbcTemplate jdbc, Readings readings, Environment environment) {
		this.jdbc = jdbc;
		this.readings = readings;
		this.deduplicateBy = environment.getProperty("gobridge.mqtt.routes.row.deduplicate-by");
	}

	@Override
	public void provide(MqttTopology topology) {
		this.nextCall.complete(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
		this.jdbc.query("select id, topic from device", (row) -> {
			String id = "device-" + row.getInt(1);
			String topic = row.getString(2);
			topology.route(id,
					(route) -> route.topic(topic)
						.deduplicateBy(this.deduplicateBy)
						.handler(Readings.Reading.class, (reading, context) -> this.readings.store(id, reading)));
		});
	}

	/**
	 * Waits until this provider is asked again.
	 * @return the nanoseconds of processor time that the asking thread has used by then
	 */
	long awaitCall() {
		this.nextCall = new CompletableFuture<>();
		return this.nextCall.join();
	}

	/**
	 * Waits until the broker has confirmed a subscription for each row of the device
	 * table, and the removal of all other device subscriptions.
	 * @return the {@link System#currentTimeMillis() time} at which the wait ended
	 */
	long awaitSubscriptions(SessionEngine engine) {
		Set<String> wanted = Set.copyOf(this.jdbc.query("select topic from device", (row, number) -> row.getString(1)));
		ReconcileSnapshot seen = null;
		while (true) {
			// Takes no snapshot while the session is disconnected, since snapshot() then
			// copies all subscriptions on each call.
			ReconcileSnapshot now = CONNECTED.contains(engine.session().state()) ? engine.reconciler().snapshot()
					: null;
			if (now != null && now != seen && now.state() == ReconcileState.CONVERGED && filters(now).equals(wanted)) {
				return System.currentTimeMillis();
			}
			seen = now;
			LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
		}
	}

	private static Set<String> filters(ReconcileSnapshot snapshot) {
		return snapshot.subscriptions()
			.stream()
			.map(SubscriptionStatus::filter)
			.filter((filter) -> filter.startsWith(PREFIX))
			.collect(Collectors.toSet());
	}

}
