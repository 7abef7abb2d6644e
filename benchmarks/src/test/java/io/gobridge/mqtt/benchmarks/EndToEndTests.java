package io.gobridge.mqtt.benchmarks;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assumptions.assumeThatCode;

/**
 * Runs parts of the {@link EndToEnd} benchmark at a tiny scale, and checks their result
 * tables.
 */
@Tag("slow")
class EndToEndTests {

	@Test
	void aPauseBeyondTheBrokersQueueLosesRowsOnlyWithoutTheInbox() throws Exception {
		String tables = run("parts=pause", "scale=0.3", "contenders=gobridge-inbox,hivemq");
		assertThat(tables).contains("| `gobridge-inbox` | default | 1,200 | 0 | 0 | 0 | 60 of 60 |",
				"| `hivemq` | raised | 1,200 | 0 | 0 | 0 | 60 of 60 |");
		assertThat(tables).containsPattern("\\| `hivemq` \\| default \\| 1,200 \\| [1-9]");
	}

	@Test
	void hiveMqLosesRowsOfABurstUnlessItsReceiveMaximumIsLarge() throws Exception {
		assertThat(run("parts=at-once", "scale=0.1", "patience=1", "contenders=hivemq"))
			.contains("| `hivemq` | default | 300 | 0 | 0 | 0 |", "| `hivemq` | 60,000 (best) | 3,000 | 0 | 0 | 0 |")
			.containsPattern("\\| `hivemq` \\| default \\| 3,000 \\| [1-9]");
	}

	@Test
	void ratesAreMeasuredWithTheDefaultsOfThePresets() {
		assertThat(Setup.PRESET.forRates()).isEqualTo(Setup.PRESET.withRaisedQueue());
		assertThat(Setup.REPLICATED.forRates()).isEqualTo(Setup.REPLICATED.withRaisedQueue());
		assertThat(Setup.HIVEMQ.forRates().properties()).containsExactly("peer.receive-maximum=10000");
	}

	@Test
	void ratesAndBacklogAreMeasured() throws Exception {
		String tables = run("parts=rates,backlog", "runs=1", "seconds=0", "warmup=0", "backlog.seconds=0.4",
				"contenders=spring-integration,gobridge-inbox*,jdbc*");
		for (String name : List.of("spring-integration", "gobridge-inbox-dedup", "jdbc-dedup", "jdbc", "bare-synced")) {
			assertThat(tables.lines().filter((line) -> line.startsWith("| `" + name + "` |"))).hasSize(2);
		}
		assertThat(tables).contains("| Batches of 100 | `gobridge-inbox-dedup` | `jdbc-dedup` |",
				"| Rows missing, rows doubled, dead letters | 0, 0, 0 |");
		assertThat(tables).containsPattern("\\| gobridge-inbox-dedup \\| [1-9][\\d.]+( \\| [\\d.]+){3} \\|");
	}

	@Test
	void aDistantDatabaseIsMeasuredWithItsRequests() throws Exception {
		String tables = run("parts=distant", "runs=1", "seconds=0", "warmup=0", "delay=0.1", "intake.delay=2",
				"contenders=hivemq-x8,gobridge-preset,gobridge-replicated,gobridge-preset-tx-x8");

		assertThat(tables).contains("| Single rows at 0.1 ms | `gobridge-preset-tx-x8` |",
				"**Batches of 100 at 0.1 ms**",
				"| Acknowledgements at 2 ms | `gobridge-replicated` | `gobridge-preset` |");
		// Expects slightly more than one request per row, since the connection pool adds
		// a few.
		assertThat(tables).containsPattern("\\| hivemq-x8( \\| [\\d.]+){5} \\| 1\\.0\\d\\d \\|");
	}

	@Test
	void aPeerKeepsARefusedRowAsADeadLetterAndStoresTheOthers() throws Exception {
		assertThat(run("parts=meters", "scale=0.05", "patience=120", "contenders=hivemq"))
			.contains("| `hivemq` | 2 of 2 | 0 | 2 of 2 |");
	}

	@Test
	void consolesAndRequestsThroughAStandbyAreMeasured() throws Exception {
		assertThat(run("parts=consoles", "runs=1", "seconds=0", "warmup=0", "requests=1")).contains(
				"| Consoles and single rows | `ten consoles` | `no console` |",
				"| Consoles and batches | `no console, again` | `no console` |", "?view=leader` | idle |",
				"/resume` | single rows, at full speed |");
	}

	@Test
	void aReplayIsComparedWithABacklog() throws Exception {
		assertThat(run("parts=retention", "runs=1", "seconds=0", "warmup=0", "kept=1000", "kills=1",
				"contenders=gobridge-preset-keeping"))
			.contains("| Replay against a backlog, % | `gobridge-preset-keeping` |", "| Takeover after a kill, s |");
	}

	@Test
	void anUnknownPartIsRefusedWithTheKnownOnes() {
		assertThatIllegalArgumentException().isThrownBy(() -> options("parts=storm"))
			.withMessageContainingAll("storm", "bench.parts", "outage");
	}

	private static String run(String... settings) throws Exception {
		assumeThatCode(Mosquitto::command).doesNotThrowAnyException();
		assumeThatCode(PostgreSql::programs).doesNotThrowAnyException();
		ByteArrayOutputStream text = new ByteArrayOutputStream();
		EndToEnd.run(options(settings), new PrintStream(text, true, StandardCharsets.UTF_8),
				new PrintStream(OutputStream.nullOutputStream()));
		return text.toString(StandardCharsets.UTF_8);
	}

	private static EndToEndOptions options(String... settings) {
		Properties properties = new Properties();
		// Starting JVMs is most of the time, and no rate is checked.
		properties.setProperty("bench.app.args", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=128m");
		for (String setting : settings) {
			String[] pair = setting.split("=", 2);
			properties.setProperty("bench." + pair[0], pair[1]);
		}
		return EndToEndOptions.from(properties);
	}

}
