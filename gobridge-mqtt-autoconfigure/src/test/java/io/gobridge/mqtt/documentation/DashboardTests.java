package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

class DashboardTests {

	/**
	 * Grafana's stat panels must use instant queries. The last value of a range query
	 * would show an outage long after it has ended.
	 */
	@Test
	void panelsWithoutATimeAxisShowThePresent() {
		JsonNode dashboard = JsonMapper.shared().readTree(Path.of("../docs/operations/dashboard.json"));
		assertThat(dashboard.path("panels")
			.valueStream()
			.filter((panel) -> panel.path("type").asString().equals("stat"))
			.flatMap((panel) -> panel.path("targets").valueStream())).isNotEmpty().allSatisfy((target) -> {
				assertThat(target.path("instant").asBoolean(false)).as("%s", target).isTrue();
				assertThat(target.path("range").asBoolean(true)).as("%s", target).isFalse();
			});
	}

	@Test
	void everyQueryShowsOneService() {
		JsonNode dashboard = JsonMapper.shared().readTree(Path.of("../docs/operations/dashboard.json"));
		List<String> queries = new ArrayList<>(dashboard.findValuesAsString("expr"));
		List<String> single = new ArrayList<>();
		for (JsonNode variable : dashboard.path("templating").path("list")) {
			if (variable.path("multi").asBoolean(false) || variable.path("includeAll").asBoolean(false)) {
				queries.add(variable.path("query").path("query").asString());
			}
			else {
				single.add(variable.path("name").asString());
			}
		}
		assertThat(single).contains("job");
		assertThat(queries).isNotEmpty()
			.allSatisfy((query) -> assertThat(query).contains("job=\"$job\"")
				.doesNotContainPattern("gobridge_\\w++(?!\\{job=\"\\$job\")"));
	}

}
