package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Path;

import io.gobridge.mqtt.application.bursts.Bursts.Tally;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests bursts of messages that meet faults, and compares the default Receive Maximum
 * (the wide window) with 192 (the narrow window).
 */
@Tag("slow")
@Timeout(600)
@EnabledIfMosquitto
@EnabledIfPostgreSql
class BurstFaultTests {

	@TempDir
	Path folder;

	/**
	 * The broker's queue limit is raised, since no Receive Maximum prevents losses while
	 * the session is disconnected.
	 */
	@ParameterizedTest
	@EnumSource(names = { "QOS_0_BEHIND_LARGE_PAYLOADS", "QOS_2", "FULL_DISK_WITH_LARGE_PAYLOADS",
			"HANGING_DISK_WITH_LARGE_PAYLOADS", "KILL", "DEPLOYMENT", "CUT_CONNECTION" })
	void aFaultDuringABurstLosesNothingThatTheBrokerCanQueue(BurstEvent event) throws IOException {
		Tally tally = run(event, MosquittoBroker.builder().config("max_queued_messages 1000000").start(), false);
		assertThat(tally.lost()).isZero();
		if (event != BurstEvent.KILL && event != BurstEvent.CUT_CONNECTION) {
			assertThat(tally.doubled()).isZero();
		}
	}

	/** Needs an idle machine, since the number of lost messages depends on timing. */
	@ParameterizedTest
	@EnumSource
	@EnabledIfSystemProperty(named = "burst.compare", matches = "true")
	void theDefaultWindowLosesNoMoreThanANarrowOne(BurstEvent event) throws IOException {
		Tally narrow = run(event, MosquittoBroker.run(), true);
		Tally wide = run(event, MosquittoBroker.run(), false);
		System.out.printf("Compared %s: with 192 %s, by default %s%n", event, narrow, wide);
		// In one documented case, the default may lose more: Mosquitto drops QoS 0
		// messages while 1,000 packets wait for the socket, and a larger Receive Maximum
		// lets more packets wait.
		int allowed = (event == BurstEvent.QOS_0_BEHIND_LARGE_PAYLOADS) ? 1_000 : narrow.lost();
		assertThat(wide.lost()).isLessThanOrEqualTo(allowed);
	}

	private Tally run(BurstEvent event, TestBroker broker, boolean narrow) throws IOException {
		try (Bursts bursts = new Bursts(broker, this.folder, "resilient")) {
			if (narrow) {
				bursts.set("gobridge.mqtt.session.receive-maximum=192");
			}
			event.run(bursts);
			return bursts.tally();
		}
	}

}
