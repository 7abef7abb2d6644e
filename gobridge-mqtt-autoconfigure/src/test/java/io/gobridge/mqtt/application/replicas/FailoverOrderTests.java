package io.gobridge.mqtt.application.replicas;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a new message does not overtake the messages that are handled again after a
 * database failover has lost their commits.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
@Tag("promise")
class FailoverOrderTests extends FailoverFixture {

	private final Semaphore freeConnections = new Semaphore(100);

	private final AtomicInteger handedOut = new AtomicInteger();

	/**
	 * On handler threads, simulates a connection pool that reaches the new primary before
	 * the replica can renew its lease there.
	 */
	@Override
	DataSource dataSource() {
		return new DelegatingDataSource(super.dataSource()) {

			@Override
			public Connection getConnection() throws SQLException {
				return Thread.currentThread().getName().contains("-lane-") ? fromPool() : super.getConnection();
			}

		};
	}

	private Connection fromPool() throws SQLException {
		this.freeConnections.acquireUninterruptibly();
		Connection connection = this.sql.getDataSource().getConnection();
		this.handedOut.incrementAndGet();
		return connection;
	}

	@Test
	void aCallThatWaitedForAConnectionDoesNotOvertakeTheLostSeconds() {
		FleetReplica leader = replica(this.broker.url(), "routes.readings.deduplicate-by=payload").awaitLeading();
		this.database.lag();
		this.client.publish("readings/1", 1, "1");
		await().until(() -> this.sql.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_MESSAGE_KEY", Integer.class) == 1);
		this.freeConnections.drainPermits();
		this.client.publish("readings/1", 1, "2");
		await().until(this.freeConnections::hasQueuedThreads);
		this.database.disconnect();
		this.database.promote();
		await().until(() -> leader.problems().contains(Degradation.Reason.LEASE_LAPSED));

		int before = this.handedOut.get();
		this.freeConnections.release(100);
		await().until(() -> this.handedOut.get() > before);
		this.database.reconnect();
		await().until(() -> this.handled.size() == 3);
		assertThat(this.handled).containsExactly("1", "1", "2");
	}

}
