package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.harness.DataSources;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests when a lease counts as abandoned. */
@EnabledIfMosquitto
@Tag("slow")
class UnreadLeasesTests {

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	@Test
	void leasesAreCheckedNoMoreOftenThanTheyExpire() {
		assertThat(UnclaimedRecordsReporter.WATCH_INTERVAL).isGreaterThanOrEqualTo(Lease.DURATION);
	}

	@Test
	void checksBeforeADatabaseOutageDoNotCountTowardsAnAbandonedLease() {
		this.sites = new Sites("replicated", DatabaseKind.POSTGRESQL, this.store);
		this.sites.start();
		this.sites.connect("a");
		this.sites.rows.clear();
		this.sites.start();
		AtomicBoolean down = new AtomicBoolean();
		DataSource source = DataSources.refusingWhile(this.sites.sql.getDataSource(), down::get);
		UnreadLeases leases = new UnreadLeases(this.sites.bean(StoreInventory.class), new JdbcRecordStore(source),
				(session) -> false, SessionClock.SYSTEM);
		leases.find();
		leases.find();
		down.set(true);
		assertThatThrownBy(leases::find).isInstanceOf(StoreException.class);
		down.set(false);
		leases.find();
		leases.find();
		assertThat(leases.isHeld("a")).isTrue();
		leases.find();
		assertThat(leases.isHeld("a")).isFalse();
	}

}
