package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;

import io.gobridge.mqtt.session.BareConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.TestEpochs;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * At most one recovery in thirty seconds, also over a stop.
 */
class RecoveryReconnectTests {

	private final SteppedClock clock = new SteppedClock();

	private final SteppedLoop loop = new SteppedLoop(this.clock);

	private ConnectionEpoch epoch = epoch(1);

	private int reconnects;

	private final RecoveryReconnect recovery = new RecoveryReconnect(this.loop, this.clock, () -> this.reconnects++);

	private static ConnectionEpoch epoch(long number) {
		ConnAck ack = new ConnAck(ProtocolVersion.MQTT_5, true, 65535, 2, true, null, 0, true, true, true, null, null,
				null, null, null);
		return TestEpochs.of(number, ack, new BareConnection() {
		});
	}

	private void request() {
		request(Duration.ofSeconds(30));
	}

	private void request(Duration spacing) {
		this.recovery.request(this.epoch, spacing);
		this.loop.runReady();
	}

	@Test
	void requestsAreJoinedAndPutOff() {
		request();
		assertThat(this.reconnects).isOne();
		request();
		request();
		this.loop.advance(Duration.ofSeconds(29));
		assertThat(this.reconnects).isOne();
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(this.reconnects).isEqualTo(2);
	}

	@Test
	void aShorterSpacingBringsThePutOffOneForward() {
		request();
		request();
		request(Duration.ofSeconds(1));
		assertThat(this.reconnects).isOne();
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.reconnects).isEqualTo(2);
		this.loop.advance(Duration.ofSeconds(60));
		assertThat(this.reconnects).isEqualTo(2);
	}

	@Test
	void aConnectionThatHasEndedByItselfIsNotEndedAgain() {
		request();
		request();
		this.epoch.retire();
		this.epoch = epoch(2);
		this.loop.advance(Duration.ofSeconds(31));
		assertThat(this.reconnects).isOne();
	}

	@Test
	void aRequestThatAStopCutOffDoesNotKeepLaterOnesAway() {
		request();
		request();
		this.loop.close();
		this.loop.open();
		this.recovery.started();
		request();
		this.loop.advance(Duration.ofSeconds(31));
		assertThat(this.reconnects).isEqualTo(2);
	}

	@Test
	void oneThatIsNotPutOffServesThoseThatAre() {
		request();
		request();
		request(Duration.ZERO);
		assertThat(this.reconnects).isEqualTo(2);
		this.loop.advance(Duration.ofSeconds(31));
		assertThat(this.reconnects).isEqualTo(2);
		request();
		assertThat(this.reconnects).isEqualTo(3);
	}

}
