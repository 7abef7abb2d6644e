package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.ArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a replica whose inbox rows have been deleted from the database. */
@Tag("slow")
class ReplicaDamageTests {

	@Test
	void damageIsOneLossHoweverOftenTheReplicaOpensItsInbox(@TempDir Path directory) {
		DataSource database = DatabaseKind.H2.create();
		JdbcTemplate jdbc = new JdbcTemplate(database);
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			new FleetReplica(broker.url(), new DatabaseLink(database), directory, new ArrayList<>()).awaitLeading()
				.close();
			jdbc.update("DELETE FROM GOBRIDGE_INBOX");
			try (FleetReplica replica = new FleetReplica(broker.url(), new DatabaseLink(database), directory,
					new ArrayList<>())) {
				Losses losses = replica.engine().parts().losses();
				await().until(() -> replica.problems().contains(Degradation.Reason.INBOX_DAMAGED));
				assertThat(losses.count(Loss.INBOX_DAMAGED)).isOne();
				await().until(() -> replica.session.state() == SessionState.DEGRADED);

				jdbc.update("UPDATE GOBRIDGE_SESSION_LEASE SET HOLDER = 'another', LEASE_NUMBER = LEASE_NUMBER + 1");
				replica.awaitStandby();
				await().until(() -> replica.session.state() == SessionState.DEGRADED);
				assertThat(replica.problems()).contains(Degradation.Reason.INBOX_DAMAGED);
				assertThat(losses.count(Loss.INBOX_DAMAGED)).isOne();
			}
		}
	}

}
