package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.inbox.queue.QueueKey.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class QueueKeyTests {

	@ParameterizedTest
	@CsvSource({ "ROUTE, 0", "COVERED, 1", "UNMATCHED, 2", "GIVEN_UP, 3", "DEAD_LETTER, 4" })
	void eachKindHasItsStoredCode(Kind kind, byte code) {
		byte[] encoded = QueueKey.of(kind, List.of("a/#")).encode();
		assertThat(encoded[0]).isEqualTo(code);
		assertThat(QueueKey.decode(encoded, new ArrayList<>()))
			.extracting(QueueKey::kind, QueueKey::route, QueueKey::filters)
			.containsExactly(kind, "", List.of("a/#"));
	}

	@Test
	void unknownCodeIsRefused() {
		assertThatIllegalArgumentException().isThrownBy(() -> QueueKey.decode(new byte[] { 99 }, new ArrayList<>()))
			.withMessageContaining("99");
	}

	@Test
	void routeOfFormat1IsReadWithItsFiltersInOrderAndItsPeers() {
		byte[] encoded = HexFormat.of()
			.parseHex(
					"00 0000000172 01 00000002 0000000162 0000000161 00000002 0000000170 0000000171".replace(" ", ""));
		List<String> peers = new ArrayList<>();

		assertThat(QueueKey.decode(encoded, peers))
			.extracting(QueueKey::route, QueueKey::isDeclared, QueueKey::filters, QueueKey::since)
			.containsExactly("r", true, List.of("b", "a"), 0L);
		assertThat(peers).containsExactly("p", "q");
	}

	@Test
	void routeIsStoredWithItsTicksAndEarlierOwners() {
		QueueKey key = QueueKey.registered("r", List.of("a"), true, 7, (older) -> false)
			.inheriting(QueueKey.registered("q", List.of("a"), true, 3, (older) -> false), List.of("p"));

		assertThat(HexFormat.of().formatHex(key.encode()))
			.isEqualTo(("00 0000000172 01 00000001 0000000161 ffffffff 0000000000000007 0000000000000003 "
					+ "00000002 0000000170 0000000171")
				.replace(" ", ""));
		assertThat(QueueKey.decode(key.encode(), new ArrayList<>()))
			.extracting(QueueKey::route, QueueKey::registeredAt, QueueKey::since, QueueKey::earlierOwners)
			.containsExactly("r", 7L, 3L, Set.of("p", "q"));
	}

	@Test
	void registrationsOfARouteDifferButShareTheirRecipient() {
		QueueKey key = QueueFixture.route("route", "a");
		assertThat(key).isNotEqualTo(QueueFixture.route("route", "a"));
		assertThat(key.recipient()).isEqualTo(QueueFixture.route("route", "b").recipient())
			.isNotEqualTo(QueueFixture.route("other", "a").recipient())
			.isNotEqualTo(QueueKey.givingUp("route").recipient());
	}

	@Test
	void deadLettersShareTheRecipientOfWhatIsGivenUp() {
		assertThat(QueueKey.of(Kind.DEAD_LETTER, List.of()).recipient())
			.isEqualTo(QueueKey.of(Kind.GIVEN_UP, List.of("a")).recipient());
	}

}
