package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.time.Instant;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an operator sees, through a standby replica, which routes of a topology
 * provider the leader has refused.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(180)
class RefusedEntryTests {

	@Test
	void aStandbyShowsTheLeadersRefusedEntriesAndMasksTheirTexts(@TempDir Path directory) {
		DataSource database = DatabaseKind.H2.create();
		try (MosquittoBroker broker = MosquittoBroker.run();
				OperatedReplica leader = new OperatedReplica(broker.url(), database, directory.resolve("leader"),
						"spring.main.sources=" + Panels.class.getName())
					.awaitState("default", SessionState.DEGRADED);
				OperatedReplica standby = new OperatedReplica(broker.url(), database, directory.resolve("standby"))
					.awaitState("default", SessionState.STANDBY)) {
			JsonNode topology = standby.operator.awaitLeader().path("topology");
			assertThat(Instant.parse(topology.path("answeredAt").asString())).isInThePast();
			assertThat(topology.at("/refused/0/route").asString()).isEqualTo("panel-7");
			assertThat(topology.at("/refused/0/reason").asString()).endsWith("IllegalArgumentException: s3cret");
			assertThat(topology.path("refused")).isEqualTo(leader.operator.awaitLeader().at("/topology/refused"));
			assertThat(standby.viewer.awaitLeader().toString()).contains("panel-7").doesNotContain("s3cret");
		}
	}

	static class Panels implements MqttTopologyProvider {

		@Override
		public void provide(MqttTopology topology) {
			topology.route("panel-7", (route) -> {
				throw new IllegalArgumentException("s3cret");
			});
		}

	}

}
