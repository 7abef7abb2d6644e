package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Which version of MQTT a session speaks.
 */
class ProtocolChoiceTests {

	private static final Disconnection OLD_BROKER = ScriptedConnector.refused(0x84);

	private SessionFixture fixture = auto();

	private static SessionFixture auto() {
		return new SessionFixture((settings) -> settings.protocol(SessionProtocol.AUTO));
	}

	@Test
	void triesTheOlderVersionAtOnceWhenTheBrokerRefusesTheNewer() {
		this.fixture.start();
		assertThat(spoken()).containsExactly(ProtocolVersion.MQTT_5);
		this.fixture.end(OLD_BROKER);
		this.fixture.advance(Duration.ZERO);
		assertThat(spoken()).containsExactly(ProtocolVersion.MQTT_5, ProtocolVersion.MQTT_3_1_1);
		this.fixture.accept(false);
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
		assertThat(this.fixture.lastError()).isNull();
		this.fixture.end(ScriptedConnector.lost());
		assertThat(this.fixture.delay()).as("the refusal does not count").isLessThan(Duration.ofSeconds(1));
		this.fixture.advance(this.fixture.delay());
		assertThat(last()).as("decided for the process").isEqualTo(ProtocolVersion.MQTT_3_1_1);
	}

	@Test
	void aConnectionThatOnlyEndsSaysNothingAboutTheVersion() {
		this.fixture.start();
		for (Disconnection reason : List.of(ScriptedConnector.lost(), ScriptedConnector.unreachable(),
				ScriptedConnector.refused(0x88), ScriptedConnector.violation())) {
			this.fixture.end(reason);
			this.fixture.advance(this.fixture.delay());
			assertThat(last()).isEqualTo(ProtocolVersion.MQTT_5);
		}
	}

	@Test
	void aRoundThatFailsInBothBeginsWithTheNewerAgainAndWaits() {
		this.fixture.start();
		for (Disconnection reason : List.of(OLD_BROKER, ScriptedConnector.lost())) {
			this.fixture.end(OLD_BROKER);
			this.fixture.advance(Duration.ZERO);
			assertThat(last()).isEqualTo(ProtocolVersion.MQTT_3_1_1);
			this.fixture.end(reason);
			assertThat(this.fixture.delay()).isPositive();
			this.fixture.advance(this.fixture.delay());
			assertThat(last()).isEqualTo(ProtocolVersion.MQTT_5);
		}
	}

	@Test
	void whatTheFirstConnectionSpokeStaysWhenTheBrokerIsReplaced() {
		this.fixture.connected();
		this.fixture.end(ScriptedConnector.lost());
		Duration before = Duration.ZERO;
		for (int i = 0; i < 3; i++) {
			this.fixture.advance(this.fixture.delay());
			this.fixture.end(OLD_BROKER);
			assertThat(this.fixture.delay()).isGreaterThan(before);
			before = this.fixture.delay();
			assertThat(last()).isEqualTo(ProtocolVersion.MQTT_5);
		}
		assertThat(this.fixture.lastError()).contains("does not speak MQTT 5 any more");
	}

	@Test
	void recordedFiltersDecide() {
		this.fixture.history.protocol = ProtocolVersion.MQTT_3_1_1;
		this.fixture.start();
		assertThat(spoken()).containsExactly(ProtocolVersion.MQTT_3_1_1);
		this.fixture.end(OLD_BROKER);
		assertThat(this.fixture.lastError()).contains("does not speak MQTT 3.1.1 any more");
		this.fixture.advance(this.fixture.delay());
		assertThat(last()).isEqualTo(ProtocolVersion.MQTT_3_1_1);
	}

	@Test
	void aCleanStartIsFreeToChoose() {
		this.fixture = new SessionFixture((settings) -> settings.protocol(SessionProtocol.AUTO).cleanStart(true));
		this.fixture.history.protocol = ProtocolVersion.MQTT_3_1_1;
		this.fixture.start();
		assertThat(spoken()).containsExactly(ProtocolVersion.MQTT_5);
	}

	@Test
	void aConfiguredVersionThatContradictsTheRecordDialsNothing() {
		this.fixture = new SessionFixture();
		this.fixture.history.protocol = ProtocolVersion.MQTT_3_1_1;
		this.fixture.start();
		assertThat(this.fixture.dials()).isZero();
		assertThat(this.fixture.state()).isEqualTo(SessionState.MIGRATION_REQUIRED);
		MigrationRequired migration = this.fixture.session.snapshot().migration();
		assertThat(migration).isNotNull();
		assertThat(migration.reason()).contains("made in MQTT 3.1.1", "gobridge.mqtt.session.protocol is 5");
		assertThat(migration.waysOut()).hasSize(2)
			.anyMatch((way) -> way.contains("gobridge.mqtt.session.protocol=3.1.1"))
			.anyMatch((way) -> way.contains("gobridge.mqtt.session.clean-start=true")
					&& way.contains("replicated session takes another client-id"));
		this.fixture.history.protocol = null;
		this.fixture.session.reconnect();
		this.fixture.loop.runReady();
		assertThat(spoken()).as("the record is empty by now").containsExactly(ProtocolVersion.MQTT_5);
	}

	@Test
	void whatOnlyMqtt5CanDoKeepsItFromTheOlderVersionUntilItIsGone() {
		this.fixture.needOfMqtt5 = "gobridge.mqtt.session.will.delay is 5s";
		this.fixture.start();
		this.fixture.end(OLD_BROKER);
		assertThat(this.fixture.lastError()).contains("does not speak MQTT 5",
				"gobridge.mqtt.session.will.delay is 5s");
		this.fixture.advance(this.fixture.delay());
		assertThat(last()).isEqualTo(ProtocolVersion.MQTT_5);
		this.fixture.needOfMqtt5 = null;
		this.fixture.end(OLD_BROKER);
		this.fixture.advance(Duration.ZERO);
		assertThat(last()).isEqualTo(ProtocolVersion.MQTT_3_1_1);
	}

	@Test
	void aRecordedSessionThatCannotDoWhatIsAskedForDialsNothing() {
		this.fixture.history.protocol = ProtocolVersion.MQTT_3_1_1;
		this.fixture.needOfMqtt5 = "gobridge.mqtt.session.will.delay is 5s";
		this.fixture.start();
		assertThat(this.fixture.dials()).isZero();
		MigrationRequired migration = this.fixture.session.snapshot().migration();
		assertThat(migration).isNotNull();
		assertThat(migration.reason()).contains("made in MQTT 3.1.1", "will.delay is 5s");
		assertThat(migration.waysOut().get(0)).startsWith("change that, and it continues as it was")
			.contains("mqtt/default/purge");
	}

	@Test
	void aRefusedVersionIsExplainedWithTheKey() {
		this.fixture = new SessionFixture().start();
		this.fixture.end(OLD_BROKER);
		assertThat(this.fixture.lastError()).contains("gobridge.mqtt.session.protocol is 5");
		assertThat(this.fixture.session.firstConnection()).isCompletedExceptionally()
			.failsWithin(Duration.ZERO)
			.withThrowableThat()
			.havingCause()
			.isInstanceOfSatisfying(SessionConnectException.class,
					(failure) -> assertThat(failure.remedy()).contains("gobridge.mqtt.session.protocol=3.1.1"));
	}

	private List<ProtocolVersion> spoken() {
		return this.fixture.connector.dials().stream().map((dial) -> dial.request().protocol()).toList();
	}

	private @Nullable ProtocolVersion last() {
		return this.fixture.connector.last().request().protocol();
	}

}
