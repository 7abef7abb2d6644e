package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.core.io.ClassPathResource;

import io.gobridge.mqtt.route.key.MessageKeys.Key;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the order and the stored bytes of sorted de-duplication keys. */
class SortedKeyFormatTests {

	private static final long NEW_YEAR = 1_767_225_600_000L;

	private final SortedKeyFormat format = new SortedKeyFormat("meters");

	static Stream<Named<LongFunction<String>>> series() {
		Random random = new Random(1);
		return Stream.of(series(Long::toString), series((n) -> "message-" + n), series("%040d"::formatted),
				series((n) -> Long.toString(Long.MAX_VALUE - 2000 + n)),
				series((n) -> "123456789012345678901234%06d".formatted(n)), series((n) -> "x".repeat(500) + n),
				series((n) -> Instant.ofEpochMilli(NEW_YEAR - 250_000 + n * 250).toString()),
				series((n) -> "2026-03-01 %02d:%02d+01:00/".formatted(n / 60, n % 60)),
				series((n) -> Double.toString(NEW_YEAR / 1000 + n / 4.0)),
				series((n) -> "7/%d.%03d/".formatted(NEW_YEAR / 1000 + n / 4, n % 4 * 250)),
				series((n) -> "123e4567-e89b-12d3-a456-426614174000/" + n + "/"), series((n) -> "356938035643809/" + n),
				series((n) -> (NEW_YEAR + n) + "-" + random.nextInt(1000)),
				series((n) -> new UUID((NEW_YEAR + n) << 16 | 0x7000 | random.nextInt(4096), random.nextLong())
					.toString()),
				series((n) -> "01KDVD%04dZ%015d".formatted(n, random.nextInt(1000))));
	}

	private static Named<LongFunction<String>> series(LongFunction<String> value) {
		String example = value.apply(10);
		return Named.of(example.substring(Math.max(0, example.length() - 50)), value);
	}

	@ParameterizedTest
	@MethodSource("series")
	void valuesThatCountUpwardsAscend(LongFunction<String> series) {
		assertThat(LongStream.range(0, 1400).mapToObj(series).map(this::key).toList()).doesNotHaveDuplicates()
			.isSorted();
	}

	@Test
	void valuesWithTheSameNumbersStayDistinct() {
		List<String> texts = List.of("1", "01", "-1", "a1", "b1", "1a", "1/2/3", "1/9/3", "a", "b",
				"9".repeat(99) + "1" + "9".repeat(99), "9".repeat(99) + "2" + "9".repeat(99));
		assertThat(texts.stream().map(this::key)).doesNotHaveDuplicates();
	}

	@Test
	void anyTextLeavesTwelveBytesOfTheDigest() {
		Random random = new Random(2);
		List<String> pieces = List.of("9", "0", "9999999999", "9999-99-99T99:99", ":99", ".", "E", "+", "-", "\u0663",
				"01KDVDNA00ZZZZZZZZZZZZZZZZ", "ffffffff-ffff-7fff-ffff-ffffffffffff", "9.9E99", "/");
		byte[] digest = Key.digest();
		for (int i = 0; i < 5000; i++) {
			String text = String.join("", random.ints(6, 0, pieces.size()).mapToObj(pieces::get).toList());
			byte[] key = this.format.key(digest, -1, KeyNumbers.in(text));
			assertThat(Arrays.copyOfRange(key, 20, 32)).as(text).isEqualTo(Arrays.copyOfRange(digest, 20, 32));
			assertThat(this.format.range().contains(key)).as(text).isTrue();
		}
	}

	@Test
	void eachKindOfNumberKeepsItsStoredBytes() throws Exception {
		assertThat(new ClassPathResource("released-data/deduplication-3/numbers.csv")
			.getContentAsString(StandardCharsets.US_ASCII)
			.lines()
			.map((line) -> line.split(","))).hasSize(15).allSatisfy((row) -> assertThat(key(row[1])).isEqualTo(row[0]));
	}

	private String key(String text) {
		byte[] digest = Key.digest(text.getBytes(StandardCharsets.UTF_8));
		return HexFormat.of().formatHex(this.format.key(digest, 1, KeyNumbers.in(text)));
	}

}
