package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Path;

import io.gobridge.mqtt.application.bursts.Bursts.Tally;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an application that sets only a preset loses no message of a burst, on a
 * Mosquitto with its default settings.
 */
@Tag("slow")
@Timeout(300)
@EnabledIfMosquitto
@EnabledIfPostgreSql
class BurstTests {

	@TempDir
	Path folder;

	@Test
	@Tag("promise")
	void aHundredDevicesThatSendThirtyMessagesAtOnceLoseNone() throws IOException {
		everyMessageOfABurstBecomesOneRow("resilient", 3_000);
	}

	@ParameterizedTest
	@CsvSource({ "resilient, 30000", "replicated, 3000", "replicated, 30000" })
	void everyMessageOfABurstBecomesOneRow(String preset, int messages) throws IOException {
		try (Bursts bursts = new Bursts(MosquittoBroker.run(), this.folder, preset)) {
			bursts.start("ACTIVE");
			bursts.burst(messages).join();
			bursts.awaitAllRows();
			assertThat(bursts.tally()).isEqualTo(Tally.EXACT);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void everyRetainedMessageOfAFirstSubscriptionBecomesOneRow(String preset) throws IOException {
		try (Bursts bursts = new Bursts(MosquittoBroker.run(), this.folder, preset)) {
			bursts.burst(20_000, 128, (id) -> 1, true).join();
			bursts.start("ACTIVE");
			bursts.awaitAllRows();
			assertThat(bursts.tally()).isEqualTo(Tally.EXACT);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "auto", "mosquitto" })
	void aBurstThatOutrunsTheNetworkIsFetchedAndNotReportedAsDropped(String brokerType) throws IOException {
		try (Bursts bursts = new Bursts(MosquittoBroker.run(), this.folder, "resilient")) {
			bursts.set("gobridge.mqtt.session.broker-type=" + brokerType);
			TcpTap tap = bursts.tap();
			bursts.start("ACTIVE");
			tap.hold(Direction.TO_CLIENT);
			bursts.burst(4_000, 10_000, (id) -> 1, false).join();
			tap.release(Direction.TO_CLIENT);
			bursts.awaitAllRows();
			assertThat(bursts.tally()).isEqualTo(Tally.EXACT);
			assertThat(bursts.log()).contains("reconnects to fetch").doesNotContain("#broker-dropped");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aBurstThatIsLargerThanTheHeapCostsNoReconnect(String preset) throws IOException {
		try (Bursts bursts = new Bursts(MosquittoBroker.run(), this.folder, preset)) {
			BurstEvent.LARGE_PAYLOADS.run(bursts);
			assertThat(bursts.tally()).isEqualTo(Tally.EXACT);
			assertThat(bursts.log()).doesNotContain("no more is taken on this connection");
		}
	}

}
