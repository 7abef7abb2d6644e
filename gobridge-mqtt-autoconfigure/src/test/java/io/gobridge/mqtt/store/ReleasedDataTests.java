package io.gobridge.mqtt.store;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.StoredRetry;
import io.gobridge.mqtt.engine.inventory.JdbcRecordStore;
import io.gobridge.mqtt.ledger.ClusterLedger;
import io.gobridge.mqtt.ledger.FilterOrigin;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests that the ledgers, dead letters, retries and leases that earlier releases stored
 * are read completely.
 */
@Tag("slow")
@Tag("promise")
class ReleasedDataTests {

	private static final Instant TIME = ReleasedData.TIME;

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#all")
	void releasedLedgersAreReadable(ReleasedData data) {
		SubscriptionLedger ledger = data.ledger();
		assertThat(ledger.read(identity("billing")).join()).contains(new LedgerHistory(
				List.of(entry("plant/ä/#", 268_435_455, null), entry("$share/g/a/+", 0, null)), null, 5));
		assertThat(ledger.read(identity("empty")).join()).contains(new LedgerHistory(List.of(), null, 5));
		assertThat(ledger.read(identity("unknown")).join()).isEmpty();
		String url = "wss://127.0.0.1/mqtt?tenant=a";
		assertThat(ledger.read(LedgerIdentity.of(url, "web"), LedgerIdentity.earlier(url, "web")).join())
			.contains(new LedgerHistory(List.of(entry("web", 7, null)), null, 5));
		if (!data.isFirstRelease()) {
			assertThat(ledger.read(identity("leader")).join()).contains(new LedgerHistory(
					List.of(entry("DECLARED", 5, FilterOrigin.DECLARED),
							entry("REGISTERED", 5, FilterOrigin.REGISTERED), entry("REPLY", 5, FilterOrigin.REPLY)),
					new LastSeen(TIME, 4_294_967_295L), 4));
			assertThat(ledger.read(identity("unseen")).join()).contains(new LedgerHistory(List.of(), null, 4));
		}
		// Removing a filter also checks its stored hash, by which the row is found.
		ledger.forget(identity("billing"), List.of(TopicFilter.of("plant/ä/#"))).join();
		assertThat(ledger.read(identity("billing")).join().orElseThrow().entries())
			.containsExactly(entry("$share/g/a/+", 0, null));
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#all")
	void releasedDeadLettersAreReadable(ReleasedData data) {
		List<String> codes = new ArrayList<>(List.of("HANDLER_FAILED", "CONVERSION_FAILED", "VALIDATION_FAILED",
				"REJECTED", "SUBSCRIPTION_REMOVED", "UNKNOWN"));
		List<DeadLetterMetadata> expected = new ArrayList<>();
		if (!data.isFirstRelease()) {
			codes.addAll(List.of("OVER_LIMIT", "MALFORMED", "PUBLISH_REFUSED", "PUBLISH_UNCERTAIN"));
			expected.add(metadata("outbound", "PUBLISH_REFUSED", 4, DeadLetterDirection.OUT));
			expected.add(metadata("cut", "OVER_LIMIT", 400_000, DeadLetterDirection.IN));
		}
		boolean fromFourth = data.isFourthRelease() || data.isFromFifthRelease();
		if (data.isThirdRelease() || fromFourth) {
			codes.addAll(List.of("ROUTE_MISSING", "KEY_MISSING", "KEY_REUSED"));
		}
		if (fromFourth) {
			codes.addAll(List.of("PROCESS_CRASHED", "SKIPPED"));
		}
		codes.forEach((code) -> expected
			.add(metadata(code.replace("_", "").toLowerCase(Locale.ROOT), code, 4, DeadLetterDirection.IN)));
		DeadLetterStore store = data.deadLetters();
		expected.forEach((metadata) -> assertFull(store.find(metadata.id()).orElseThrow(), metadata));
		assertThat(fields(store.find("bare").orElseThrow().delivery())).containsExactly("t", new byte[0], 1, false,
				false, null, null, null, null, true, UserProperties.empty(), List.of(), "other", TIME);
		expected.add(new DeadLetterMetadata("bare", "other", null, "t", null, 1, false, 0, DeadLetterCode.REJECTED,
				null, null, 0, TIME, TIME.plusSeconds(1), DeadLetterDirection.IN));
		if (fromFourth) {
			// The dead letters of the route "meters" have generated identifiers, so
			// accept them as they are. ReleasedRedrivesTests checks their fields.
			expected
				.addAll(store.list(null, 100).stream().filter((letter) -> "meters".equals(letter.route())).toList());
		}
		if (data.isFromFifthRelease()) {
			expected.add(caused("caused", DeadLetterDirection.IN));
			expected.add(caused("causedoutbound", DeadLetterDirection.OUT));
		}
		assertThat(store.list(null, 100)).containsExactlyInAnyOrderElementsOf(expected);
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#second")
	void releasedRetriesAreReadable(ReleasedData data) {
		RetryStore store = data.retries();
		Instant later = TIME.plusSeconds(3600);
		assertThat(store.take(TIME, later, later, 10).join())
			.isEqualTo(new RetryStore.Taken(List.of(), 2, TIME.plusSeconds(60)));
		RetryStore.Taken first = store.take(TIME.plusSeconds(60), later, later, 10).join();
		assertThat(first.nextDue()).isEqualTo(TIME.plusSeconds(120));
		List<StoredRetry> all = new ArrayList<>(first.messages());
		all.addAll(store.take(TIME.plusSeconds(120), later, later, 10).join().messages());
		assertThat(all).extracting(StoredRetry::id, StoredRetry::retries, StoredRetry::taken)
			.containsExactly(tuple("retried", 1, 3), tuple("waiting", 0, 1));
		all.forEach((retry) -> assertFull(retry.message(),
				metadata(retry.id(), "HANDLER_FAILED", 4, DeadLetterDirection.IN)));
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#secondInDatabases")
	void releasedLeasesAndFencesStillApply(ReleasedData data) {
		assertThat(data.outbox().hold().join()).as("a released lease").isTrue();
		assertThat(data.deadLetters().hold()).as("a held lease").isFalse();
		for (String name : List.of("billing/held", "gobridge:dead-letters", "retired/" + identity("in-use").key())) {
			AtomicLong time = new AtomicLong();
			JdbcLease lease = new JdbcLease(name, time::get);
			assertThat(data.jdbc().submit(lease::hold).join()).as(name).isFalse();
			time.addAndGet(JdbcLease.DURATION.toNanos());
			assertThat(data.jdbc().submit(lease::hold).join()).as(name).isTrue();
		}
		data.ledger().takeOver(identity("leader"), () -> true).join();
		assertThat(
				new JdbcTemplate(data.database()).queryForList("SELECT FENCE FROM GOBRIDGE_LEDGER_FENCE", Long.class))
			.containsExactly(4L);
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#third")
	void releasedClustersAndOwnersAreRecognized(ReleasedData data) {
		assertThat(data.ledger().read(LedgerIdentity.ofCluster("plant", "member")).join().orElseThrow().entries())
			.containsExactly(entry("orders/#", 1, null));
		SubscriptionLedger withoutCluster = new ClusterLedger(data.ledger(), List.of(), "member");
		assertThat(withoutCluster.read(LedgerIdentity.of("mqtt://a", "member"), null).join().orElseThrow().entries())
			.as("the history behind the forward")
			.containsExactly(entry("orders/#", 1, null));
		if (!data.isEmbedded()) {
			assertThat(new JdbcDeadLetterStore(data.jdbc(), () -> 0, "orders", true).list(null, 100)).isEmpty();
			assertThat(new JdbcRecordStore(data.database()).clientIds("billing"))
				.isEqualTo(Map.of(identity("billing"), "billing"));
		}
	}

	private static void assertFull(DeadLetter letter, DeadLetterMetadata metadata) {
		assertThat(letter.metadata()).usingRecursiveComparison().isEqualTo(metadata);
		assertThat(fields(letter.delivery())).containsExactly("plant/ä/😀", new byte[] { 0, -1, 39, 92 }, 2, true, true,
				"application/json", "replies/x", new byte[] { 9, 0, 8 }, Duration.ofSeconds(4_294_967_295L), false,
				UserProperties.empty().and("b", "1").and("a", "ä€😀").and("b", ""), List.of(1, 268_435_455), "default",
				TIME);
	}

	private static Object[] fields(MqttDelivery delivery) {
		return new Object[] { delivery.topic(), delivery.payload(), delivery.qos(), delivery.retained(),
				delivery.duplicate(), delivery.contentType(), delivery.responseTopic(), delivery.correlationData(),
				delivery.messageExpiry(), delivery.payloadIsUtf8(), delivery.userProperties(),
				delivery.subscriptionIdentifiers(), delivery.session(), delivery.receivedAt() };
	}

	private static DeadLetterMetadata metadata(String id, String code, int payloadSize, DeadLetterDirection direction) {
		return new DeadLetterMetadata(id, "default", "plant", "plant/ä/😀", "plant/+/+", 2, true, payloadSize,
				DeadLetterCode.valueOf(code), "java.lang.IllegalStateException", "it's 5 €", 3, TIME,
				TIME.plusSeconds(1), direction);
	}

	private static DeadLetterMetadata caused(String id, DeadLetterDirection direction) {
		return new DeadLetterMetadata(id, "other", null, "t", null, 1, false, 0, DeadLetterCode.REJECTED,
				"io.gobridge.mqtt.route.MqttConversionException", "No valid Zähler", 0, TIME, TIME.plusSeconds(1),
				direction);
	}

	private static LedgerIdentity identity(String clientId) {
		return LedgerIdentity.of(ReleasedData.BROKER, clientId);
	}

	private static LedgerEntry entry(String filter, int identifier, FilterOrigin origin) {
		return new LedgerEntry(TopicFilter.of(filter), identifier, origin);
	}

}
