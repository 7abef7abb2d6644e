package io.gobridge.mqtt.documentation;

import java.lang.reflect.RecordComponent;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.PayloadApplication;
import io.gobridge.mqtt.route.TestDelivery;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends each payload of the first table on the page "Payloads", and compares the result.
 */
class PayloadTableTests {

	private static final Pattern ROW = Pattern
		.compile("\\| `([^`]+)` \\| `([^`]+)`(.*?) \\| (?:Refused|`([^`]+)`).*\\|");

	@Test
	void theTableIsTrue(@TempDir Path folder) throws Exception {
		List<Row> rows = Snippet.read(Snippet.ROOT.resolve("docs/payloads.md"))
			.lines()
			.dropWhile((line) -> !line.startsWith("|"))
			.takeWhile((line) -> line.startsWith("|"))
			.skip(2)
			.map(Row::of)
			.toList();
		assertThat(rows).hasSizeGreaterThan(20);
		try (URLClassLoader types = Recipe.compile(folder, source(rows));
				PayloadApplication anywhere = new PayloadApplication(List.of());
				PayloadApplication berlin = new PayloadApplication(List.of(),
						"spring.jackson.time-zone=Europe/Berlin")) {
			SoftAssertions softly = new SoftAssertions();
			for (Row row : rows) {
				Class<?> type = types.loadClass(Recipe.PACKAGE + ".Table$Row" + rows.indexOf(row));
				softly.assertThat(row.send(row.inBerlin() ? berlin : anywhere, type))
					.as("%s", row)
					.isEqualTo(row.result());
			}
			softly.assertAll();
		}
	}

	private static String source(List<Row> rows) {
		return rows.stream()
			.map((row) -> "public record Row" + rows.indexOf(row) + "(" + row.type() + (row.isBare() ? " value" : "")
					+ ") {}")
			.collect(Collectors.joining("\n", """
					import java.time.*;
					import java.util.*;

					class Table {
					public enum Power { ON, OFF }
					public enum Unit { W, MW }
					public record Reading(double celsius) {}
					""", "}"));
	}

	private record Row(String payload, String type, boolean inBerlin, String result) {

		static Row of(String line) {
			Matcher row = ROW.matcher(line);
			assertThat(row.matches()).as(line).isTrue();
			return new Row(row.group(1), row.group(2), row.group(3).contains("Berlin"),
					Objects.requireNonNullElse(row.group(4), "Refused"));
		}

		boolean isBare() {
			return !this.type.contains(" ");
		}

		String send(PayloadApplication application, Class<?> holder) throws Exception {
			RecordComponent component = holder.getRecordComponents()[0];
			TestDelivery delivery = TestDelivery.of("dev/7/state", this.payload);
			try {
				Object value = isBare() ? application.convert(component.getType(), delivery)
						: component.getAccessor().invoke(application.convert(holder, delivery));
				if (value instanceof byte[] bytes) {
					return Arrays.toString(bytes);
				}
				return String.valueOf((value instanceof Date date) ? date.toInstant() : value);
			}
			catch (MqttConversionException ex) {
				return "Refused";
			}
		}

	}

}
