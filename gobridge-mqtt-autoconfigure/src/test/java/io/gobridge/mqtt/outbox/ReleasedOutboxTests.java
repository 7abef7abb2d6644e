package io.gobridge.mqtt.outbox;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.store.ReleasedData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an outbox written by an earlier release is read completely.
 */
class ReleasedOutboxTests {

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#second")
	void recordsKeepTheirFieldsAndOrder(ReleasedData data) {
		OutboxRecord full = new OutboxRecord("full", ReleasedData.TIME,
				new OutboundPublish("out/ä/😀", new byte[] { 0, -1, 39, 92 }, 2, true, false, 4_294_967_295L,
						"application/json", "replies/x", new byte[] { 9, 0, 8 },
						UserProperties.empty().and("b", "1").and("a", "ä€😀").and("b", "")));
		OutboxRecord bare = new OutboxRecord("bare", ReleasedData.TIME.plusSeconds(1),
				new OutboundPublish("t", new byte[0], 1, false, true, null, null, null, null, UserProperties.empty()));
		OutboxRecord added = new OutboxRecord("added", ReleasedData.TIME.plusSeconds(2), bare.publish());
		Outbox outbox = data.outbox();
		outbox.open();
		assertThat(outbox.size().join()).isEqualTo(new Outbox.Size(2, ReleasedData.TIME));
		outbox.store(added).join();
		assertThat(outbox.read(Set.of(), 10).join()).extracting(Outbox.Entry::record)
			.usingRecursiveFieldByFieldElementComparator()
			.containsExactly(full, bare, added);
		if (outbox.isShared()) {
			Map<String, String> outcomes = outbox.outcomes(List.of("refused", "uncertain")).join();
			MqttPublishException refused = StoredFailure.decode("t", outcomes.get("refused"));
			assertThat(refused.getReasonCode()).isEqualTo(0x87);
			assertThat(refused.getReasonString()).isEqualTo("not for you");
			assertThat(StoredFailure.decode("t", outcomes.get("uncertain")).getKind())
				.isEqualTo(MqttPublishException.Kind.UNCERTAIN);
		}
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#seventhInDatabases")
	@Tag("slow")
	@Tag("promise")
	void aReceiptConfirmsItsMessageOnceAndIsNotSent(ReleasedData data) {
		Outbox outbox = new JdbcOutbox(data.jdbc(), "billing/receipts", 100, "", SessionClock.SYSTEM);
		assertThat(outbox.read(Set.of(), 10).join()).extracting(Outbox.Entry::key).containsExactly("unsent");
		assertThat(outbox.outcomes(List.of("confirmed", "unsent")).join()).isEqualTo(Map.of("confirmed", ""));
		assertThat(outbox.outcomes(List.of("confirmed")).join()).as("a missing row of a sender that leaves receipts")
			.isEqualTo(Map.of("confirmed", StoredFailure.VANISHED));
	}

}
