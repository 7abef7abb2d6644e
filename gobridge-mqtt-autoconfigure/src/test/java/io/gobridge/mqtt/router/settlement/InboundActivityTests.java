package io.gobridge.mqtt.router.settlement;

import java.time.Duration;

import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.settlement.InboundActivity.Load;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class InboundActivityTests extends RouterFixture {

	private InboundFlow.OfEpoch epoch;

	@BeforeEach
	void connect() {
		route(automatic("r", "a/#"));
		this.epoch = open(1, false);
	}

	@Test
	void aSingleUnacknowledgedMessageMayFillTheWindow() {
		assertThat(nextSample()).isEqualTo(Load.IDLE);
		this.epoch.accept(delivered("a/1", "x", 1), 1, NONE);
		assertThat(nextSample()).isEqualTo(Load.BUSY);
		assertThat(nextSample()).isEqualTo(Load.BLOCKED);
		runLanes();
		assertThat(nextSample()).isEqualTo(Load.BUSY);
		assertThat(nextSample()).isEqualTo(Load.IDLE);
	}

	@Test
	void everyPacketThatUsesTheWindowCountsEvenIfItIsAnsweredBetweenSamples() {
		this.epoch.accept(delivered("a/1", "x", 1), 1, NONE);
		runLanes();
		assertThat(nextSample()).isEqualTo(Load.FLOWING);
		this.epoch.poison(poison(Poison.MALFORMED, 1, 2));
		assertThat(nextSample()).isEqualTo(Load.FLOWING);
		this.epoch.released(3);
		assertThat(nextSample()).isEqualTo(Load.FLOWING);
		this.epoch.accept(delivered("a/1", "x", 0), 0, NONE);
		assertThat(nextSample()).isEqualTo(Load.IDLE);
	}

	@Test
	void aConnectionThatRefusesMessagesIsNeverIdle() {
		this.epoch.quiesce();
		nextSample();
		assertThat(nextSample()).isEqualTo(Load.BLOCKED);
	}

	@Test
	void aQos2ExchangeCountsOnlyWhileTheBrokerContinuesIt() {
		this.epoch.accept(delivered("a/1", "x", 2), 1, NONE);
		runLanes();
		assertThat(nextSample()).isEqualTo(Load.BUSY);
		retire(this.epoch);
		InboundFlow.OfEpoch second = open(2, true);
		assertThat(nextSample()).isEqualTo(Load.IDLE);
		second.accept(again("a/1", "x", 2), 1, NONE);
		assertThat(nextSample()).isEqualTo(Load.BUSY);
		second.released(1);
		nextSample();
		assertThat(nextSample()).isEqualTo(Load.IDLE);
	}

	@Test
	void aTrickleIsNoBurst() {
		for (int id = 1; id <= 20; id++) {
			this.epoch.accept(delivered("a/1", "x", 1), id, NONE);
			runLanes();
			assertThat(this.router.activity().burst()).isFalse();
		}
		for (int id = 21; id <= 28; id++) {
			this.epoch.accept(delivered("a/1", "x", 1), id, NONE);
			runLanes();
		}
		assertThat(this.router.activity().burst()).isTrue();
	}

	private Load nextSample() {
		this.clock.advance(Duration.ofSeconds(1));
		return this.router.activity().load();
	}

}
