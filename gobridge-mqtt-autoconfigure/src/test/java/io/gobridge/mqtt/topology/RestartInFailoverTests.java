package io.gobridge.mqtt.topology;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.replicas.StreamingPostgreSql;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Restarts a leader's session while its database fails over. The restart discards the
 * leader's copies of the messages that the database loses, so it must report them.
 */
@EnabledIfPostgreSql
@Tag("slow")
class RestartInFailoverTests extends SiteFixture {

	@AutoClose
	private final StreamingPostgreSql servers = new StreamingPostgreSql();

	@AutoClose
	private final TcpTap link = TcpTap.to(this.servers.primaryPort());

	@Override
	DataSource createDatabase() {
		return new DriverManagerDataSource("jdbc:postgresql://127.0.0.1:" + this.link.port() + "/postgres", "app", "");
	}

	@ParameterizedTest(name = "new keys: {0}, commits lost: {1}")
	@CsvSource({ "true, true", "false, true", "true, false" })
	void aRestartedLeaderReportsALossOnlyIfCommitsAreLost(boolean newKeys, boolean commitsLost) {
		site("a", this.broker.url());
		RunningTopology instance = subscribed(
				start(with("replicated"), "jdbc.initialize-schema=always", "shutdown.drain-timeout=1s"), "a");
		this.servers.lag();
		this.servers.awaitLeaseRenewals();
		this.link.refuse();
		this.link.cutAll();
		if (newKeys) {
			site("a", this.broker.url(), "session.keep-alive", "17s");
			instance.refresh().join();
		}
		else {
			manager(instance).session("a").stop().join();
			manager(instance).session("a").start().join();
		}
		if (commitsLost) {
			this.servers.promote();
			this.link.redirect(this.servers.primaryPort());
		}
		this.link.welcome();
		subscribed(instance, "a");
		assertThat(instance.bean(SessionEngines.class).get("a").parts().losses().count(Loss.LEASE_WENT_BACK))
			.isEqualTo(commitsLost ? 1 : 0);
	}

}
