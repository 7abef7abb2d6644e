package io.gobridge.mqtt.inbox.log;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.inbox.log.LogFixture.Owner;
import io.gobridge.mqtt.store.FrameFile;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class InboxRecordTests {

	private final Owner first = new Owner(1);

	private final Owner second = new Owner(2);

	private final List<InboxRecord<Owner>> records = List.of(new InboxRecord<>(5, 50, List.of(this.second), -1, 3, 7),
			new InboxRecord<>(6, 60, List.of(this.first, this.second), -1, 4, 8));

	@Test
	void listNamesEachOwnerOnceAndThenTheRecords() {
		assertThat(HexFormat.of().formatHex(InboxRecord.encode(this.records))).isEqualTo("""
				00000002 0000000000000002 00000001 a2 0000000000000001 00000001 a1
				0000000000000005 0000000000000032 00000003 00000007 00000001 00000000
				0000000000000006 000000000000003c 00000004 00000008 00000002 00000001 00000000
				""".replaceAll("\\s", ""));
	}

	@Test
	void decodedRecordsKnowWhereTheirValuesAre() {
		assertThat(decode(Map.of(1L, this.first, 2L, this.second)))
			.map((record) -> record.with(record.owners(), List.of()))
			.containsExactly(new InboxRecord<>(5, 50, List.of(this.second), 100, 3, 7),
					new InboxRecord<>(6, 60, List.of(this.first, this.second), 103, 4, 8));
	}

	@Test
	void forgottenOwnerIsLeftOut() {
		assertThat(decode(Map.of(1L, this.first))).extracting(InboxRecord::owners)
			.containsExactly(List.of(), List.of(this.first));
	}

	@Test
	void eachOwnerFinishesARecordOnItsOwn() {
		this.first.finish(6);
		assertThat(this.records.get(1).unfinishedOwners()).containsExactly(this.second);
	}

	private List<InboxRecord<Owner>> decode(Map<Long, Owner> known) {
		return InboxRecord.decode(new FrameFile.Frame(5, InboxRecord.encode(this.records), 100, 107),
				(number, key) -> known.get(number));
	}

}
