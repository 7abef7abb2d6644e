package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.gobridge.mqtt.store.FieldReader;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SequenceTableTests {

	@Test
	void behavesLikeASortedMap() {
		Random random = new Random(1);
		SequenceTable table = new SequenceTable(1);
		NavigableMap<Long, Long> expected = new TreeMap<>();
		for (long step = 0; step < 20_000; step++) {
			long sequence = (step < 500) ? 2 * step : random.nextInt(2000);
			// Alternate every 5000 steps between mostly adding and mostly removing
			// entries.
			if (random.nextInt(10) < ((step / 5000 % 2 == 0) ? 8 : 1)) {
				table.put(sequence, step);
				expected.put(sequence, step);
			}
			else {
				assertThat(table.remove(sequence)).isEqualTo(expected.remove(sequence) != null);
			}
			assertThat(table.ceiling(sequence))
				.isEqualTo(Objects.requireNonNullElse(expected.ceilingKey(sequence), Long.MAX_VALUE));
		}
		assertThat(sequences(table)).hasSize(table.size()).isEqualTo(List.copyOf(expected.keySet()));
		expected.forEach((sequence, value) -> assertThat(table.get(sequence)).containsExactly(value));
	}

	@Test
	void packedNumbersComeBackWhateverTheirDistance() {
		SequenceTable table = new SequenceTable(0);
		LongStream.of(0, 1, 128, 256, 1L << 40, Long.MAX_VALUE - 1).forEach(table::put);
		SequenceTable restored = new SequenceTable(0);
		restored.addPacked(table.pack());
		assertThat(sequences(restored)).isEqualTo(sequences(table));
	}

	@Test
	void packedProgressOfFormat2IsRead() {
		// The read position (400), the marker of the packed format, and three lists of
		// unsettled messages: returned (2, 3), parked (1, 301) and handed out (302).
		String stored = "0000000000000190" + "ffffffff" + "00000002" + "0201" + "00000003" + "01ac02" + "00000001"
				+ "000000000000012e";
		QueueProgress progress = new QueueProgress(1, QueueFixture.route("route"), 0);
		progress.readProgress(new FieldReader(HexFormat.of().parseHex(stored)));
		assertThat(LongStream.rangeClosed(1, 400).filter(progress::isUnread)).containsExactly(1L, 2L, 3L, 301L, 302L,
				400L);
	}

	private static List<Long> sequences(SequenceTable table) {
		List<Long> sequences = new ArrayList<>();
		table.forEach(sequences::add);
		return sequences;
	}

}
