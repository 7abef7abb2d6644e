package io.gobridge.mqtt.benchmarks;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

@Tag("slow")
class BaselineComparisonTests {

	@Test
	void measuresBothBuilds() throws Exception {
		Path engine = Path.of(MqttRoute.class.getProtectionDomain().getCodeSource().getLocation().toURI());
		assertThat(compareWith(engine)).containsPattern("gobridge-functional( \\| [1-9][0-9,]*){2} \\| [0-9.]+ ");
	}

	@Test
	void baselineNeverFallsBackToThisBuild(@TempDir Path empty) {
		assertThatIOException().isThrownBy(() -> compareWith(empty)).withMessageContaining("process has ended");
	}

	private static String compareWith(Path baseline) throws IOException {
		Properties properties = new Properties();
		properties.putAll(Map.of("bench.baseline", baseline.toString(), "bench.contenders", "gobridge-functional",
				"bench.qos", "1", "bench.messages", "400", "bench.runs", "2", "bench.forks", "1", "bench.warmup", "0"));
		ByteArrayOutputStream text = new ByteArrayOutputStream();
		new BaselineComparison(properties, new PrintStream(text, true, StandardCharsets.UTF_8)).run();
		return text.toString(StandardCharsets.UTF_8);
	}

}
