package io.gobridge.mqtt.application.replicas;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests an operator's requests when the leading replica has lost its lease, or a database
 * failover undoes them.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class UndoneRequestTests extends FailoverFixture {

	private OperatedReplica operated(SessionState state) {
		return open(new OperatedReplica(this.broker.url(), dataSource(), this.directory,
				"gobridge.mqtt.jdbc.initialize-schema=always"))
			.awaitState("default", state);
	}

	@Test
	void aDeposedLeaderDoesNotConfirmAResume() {
		OperatedReplica deposed = operated(SessionState.ACTIVE);
		OperatedReplica successor = operated(SessionState.STANDBY);
		deposed.link.cut(true);
		successor.awaitState("default", SessionState.ACTIVE);
		successor.operator.post(Operator.ROUTE + "pause", "{'persist': true}").expect(200);

		assertThat(deposed.operator.post(Operator.ROUTE + "resume", null).unavailable("UNKNOWN"))
			.contains("Send it again");
		assertThat(successor.operator.awaitLeader().at("/routes/0/state").asString()).isEqualTo("PAUSED");
		deposed.link.cut(false);
		deposed.awaitState("default", SessionState.STANDBY).operator.awaitLeader();
		assertThat(deposed.operator.post(Operator.ROUTE + "resume", null).expect(200).path("state").asString())
			.isEqualTo("RUNNING");
	}

	@Test
	void aDeposedLeaderStoresNoPauseBehindItsSuccessorsBack() {
		OperatedReplica deposed = operated(SessionState.ACTIVE);
		OperatedReplica successor = operated(SessionState.STANDBY);
		deposed.link.cutRenewals();
		successor.awaitState("default", SessionState.ACTIVE);
		int status = deposed.operator.post(Operator.ROUTE + "pause", "{'persist': true}").status();
		assertThat(this.sql.queryForList("SELECT FILTER FROM GOBRIDGE_LEDGER_FILTER", String.class))
			.noneMatch((entry) -> entry.contains("/paused/"));
		assertThat(status).isEqualTo(503);
	}

	@Test
	void aDeadLetterThatWasRedrivenDuringTheLagReturns() {
		OperatedReplica leader = operated(SessionState.ACTIVE);
		this.client.publish("readings/1", 1, "bad");
		String id = leader.operator.awaitDeadLetters(1).at("/0/id").asString();
		this.database.lag();
		leader.routes.fixed = true;
		leader.operator.post(Operator.LETTERS + "/" + id + "/redrive", "{}").expect(200);
		leader.operator.awaitDeadLetters(0);
		failOver();
		assertThat(leader.operator.awaitDeadLetters(1).at("/0/id").asString()).isEqualTo(id);
	}

}
