package io.gobridge.mqtt.route;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Times in JSON that have a space in place of their {@code T}. */
class SpacedTimeTests {

	private static final LocalDateTime TEN = LocalDateTime.of(2026, 1, 5, 10, 0);

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	private static Object read(Class<?> type, String json) throws Exception {
		return APPLICATION.read(type, TestDelivery.of("dev/1/state", json));
	}

	@ParameterizedTest
	@ValueSource(classes = { Instant.class, OffsetDateTime.class, ZonedDateTime.class, Date.class, Calendar.class })
	void aSpaceMeansTheSameAsT(Class<?> type) throws Exception {
		Class<?> array = ResolvableType.forArrayComponent(ResolvableType.forClass(type)).toClass();
		assertThat(read(array, "[\"2026-01-05 10:00:00.5+01:00\", \"2026-01-05 11:00:00Z\"]"))
			.isEqualTo(read(array, "[\"2026-01-05T10:00:00.5+01:00\", \"2026-01-05T11:00:00Z\"]"));
	}

	@Test
	void textStaysAndKeysAreReadToo() throws Exception {
		assertThat(read(Log.class, """
				{"time": "2026-01-05 10:00:00", "text": "2026-01-05 10:00:00", "values": {"2026-01-05 10:00": 1}}"""))
			.isEqualTo(new Log(TEN, "2026-01-05 10:00:00", Map.of(TEN, 1)));
	}

	@Test
	void aPatternKeepsItsMeaning() throws Exception {
		assertThat(read(DayFirst.class, "{\"time\": \"2026-05-01 10:00\"}")).isEqualTo(new DayFirst(TEN));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> read(DayFirst.class, "{\"time\": \"2026-05-01 10:00:00\"}"));
	}

	@Test
	void noOffsetIsGuessed() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> read(Stamped.class, "{\"time\": \"2026-01-05 10:00:00\"}"))
			.withMessageContainingAll("declare a LocalDateTime", "'time'");
	}

	record Log(LocalDateTime time, String text, Map<LocalDateTime, Integer> values) {
	}

	record DayFirst(@JsonFormat(pattern = "yyyy-dd-MM HH:mm") LocalDateTime time) {
	}

	record Stamped(Instant time) {
	}

}
