package io.gobridge.mqtt.baseline;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Evaluates the manual's Prometheus recording rules with promtool. The old and new meter
 * names come from the baselines recorded for two releases.
 */
class RecordingRulesTests {

	private static final Path RULES = Path.of("../docs/operations/recording-rules.yml");

	private static final String LABELS = "{instance=\"a\", session=\"default\"}";

	@Test
	void renamedSeriesKeepTheirFormerNamesLabelsAndValues(@TempDir Path folder) throws Exception {
		assumeTrue(
				Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
					.anyMatch((directory) -> new File(directory, "promtool").canExecute()),
				"promtool is not installed (Debian: apt install prometheus)");
		Surface former = Surface.read(ReleaseBaselineTests.BASELINES.resolve("f8974e9/meters.txt"));
		Surface current = Surface.read(ReleaseBaselineTests.BASELINES.resolve("0fc4182/meters.txt"));
		assertThat(former.subjects()).hasSize(20);
		List<Object> inputs = new ArrayList<>();
		List<Object> queries = new ArrayList<>();
		for (String meter : former.subjects()) {
			int value = inputs.size() + 1;
			inputs.add(Map.of("series", series(current, meter) + LABELS, "values", "0 " + value));
			queries.add(Map.of("expr", series(former, meter), "eval_time", "1m", "exp_samples",
					List.of(Map.of("labels", series(former, meter) + LABELS, "value", value))));
		}
		Path test = folder.resolve("rules.test.yml");
		JsonMapper.shared()
			.writeValue(test, Map.of("rule_files", List.of(RULES.toRealPath().toString()), "tests",
					List.of(Map.of("interval", "1m", "input_series", inputs, "promql_expr_test", queries))));
		Process promtool = new ProcessBuilder("promtool", "test", "rules", test.toString()).redirectErrorStream(true)
			.start();
		String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(promtool.waitFor()).as(output).isZero();
	}

	private static String series(Surface meters, String meter) {
		return meters.traits(meter)
			.stream()
			.filter((trait) -> trait.startsWith(MeterSurface.PROMETHEUS))
			.findFirst()
			.orElseThrow()
			.substring(MeterSurface.PROMETHEUS.length());
	}

}
