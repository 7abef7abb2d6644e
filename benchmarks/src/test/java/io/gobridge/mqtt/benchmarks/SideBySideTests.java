package io.gobridge.mqtt.benchmarks;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assumptions.assumeThatCode;

/**
 * Tests for {@link SideBySide}: every contender gets all its messages at every QoS.
 */
@Tag("slow")
class SideBySideTests {

	@Test
	void everyContenderCompletesEveryQos() throws Exception {
		String table = run("in");
		for (Contender contender : Contenders.all()) {
			assertThat(rows(table, contender.id())).hasSize(3);
		}
	}

	@Test
	void everyPublisherCompletesEveryQosAndNumberOfThreads() throws Exception {
		String table = run("out");
		assertThat(table).contains("Publishing at QoS 1, 8 thread(s), 128 bytes");
		for (Publisher publisher : Publishers.all()) {
			// With one thread and with eight.
			int tables = 2 * (int) IntStream.of(0, 1).filter(publisher::publishesAt).count();
			assertThat(rows(table, publisher.id())).hasSize(tables)
				.allSatisfy((row) -> assertThat(row).contains("| 400 a run"));
		}
	}

	@Test
	void everyContenderIsTimedAtEveryRate() throws Exception {
		assumeThatCode(Mosquitto::command).doesNotThrowAnyException();
		String table = run("latency");
		for (String rate : List.of("(20 %)", "(50 %)", "(80 %)")) {
			for (Contender contender : Contenders.timed()) {
				assertThat(table).containsPattern(Pattern.quote(rate + " | " + contender.id() + " | ") + "[0-9,]+ ");
			}
		}
	}

	private static String run(String direction) throws InterruptedException {
		Properties properties = new Properties();
		properties.setProperty("bench.direction", direction);
		properties.setProperty("bench.messages", "400");
		properties.setProperty("bench.runs", "1");
		properties.setProperty("bench.warmup", "0");
		properties.setProperty("bench.topics", "3");
		ByteArrayOutputStream text = new ByteArrayOutputStream();
		try (PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
				PrintStream progress = new PrintStream(OutputStream.nullOutputStream())) {
			assertThat(new SideBySide(Options.from(properties), out, progress).run())
				.as(() -> text.toString(StandardCharsets.UTF_8))
				.isTrue();
		}
		String table = text.toString(StandardCharsets.UTF_8);
		assertThat(table).doesNotContain("failed");
		return table;
	}

	private static List<String> rows(String table, String id) {
		return table.lines().filter((line) -> line.startsWith("| " + id + " ")).toList();
	}

	@Test
	void contendersAreChosenByNameOrPrefix() {
		Properties properties = new Properties();
		properties.setProperty("bench.contenders", "hivemq*,paho");
		assertThat(Options.from(properties).choose(Contenders.all(), Contender::id)).extracting(Contender::id)
			.containsExactly("hivemq", "hivemq-manual", "paho");
		properties.setProperty("bench.contenders", "nobody");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> Options.from(properties).choose(Contenders.all(), Contender::id))
			.withMessageContaining("nobody")
			.withMessageContaining("spring-integration-manual");
	}

}
