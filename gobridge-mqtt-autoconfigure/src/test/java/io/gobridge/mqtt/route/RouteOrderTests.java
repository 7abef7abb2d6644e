package io.gobridge.mqtt.route;

import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.gobridge.mqtt.topic.TopicTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests of {@link RouteOrder}. */
class RouteOrderTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			m/{m}/on m/{m}/off           |     | m/7/off  | 7
			$share/g/m/{m}/on m/{m}/off  |     | m/7/on   | 7
			a/{s}/{m} b/{m}/{s}          |     | a/ulm/7  | ulm/7
			a/{s}/{m} b/{m}/{s}          |     | b/7/ulm  | ulm/7
			a/{*rest} b/{*rest}          |     | b/ulm/7  | ulm/7
			a/{s}/{m} b/{m}/{s}          | {m} | b/7/ulm  | 7
			m/{m}/on                     |     | m/7/on   | m/7/on
			m/on m/off                   |     | m/on     | m/on
			m/{m}/on m/{n}/off           |     | m/7/on   | m/7/on
			m/{m}/on m/{m}/{event}/x     |     | m/7/on   | m/7/on
			m/{m}/on m/{m}/off all/off   |     | m/7/on   | m/7/on
			m/{m}/on m/{m}/+/off         |     | m/7/on   | m/7/on
			m/{m}/on n/{m}/#             |     | m/7/on   | m/7/on
			""")
	void variablesThatAllFiltersShareAreTheDefaultKey(String filters, String orderBy, String topic, String key) {
		assertThat(route(filters).orderBy(orderBy).build().order().key(topic)).isEqualTo(key);
	}

	@Test
	void aDroppedFilterWithOtherVariablesLeavesTheKeyAsItIs() {
		RouteOrder order = route("m/{m}/on m/{m}/off").build().alsoReading(templates("all/+")).order();
		assertThat(Stream.of("m/7/on", "all/off").map(order::key)).containsExactly("7", "all/off");
	}

	@Test
	void theBacklogOfADroppedFilterKeepsItsKey() {
		RouteOrder order = route("m/{m}/on").build().alsoReading(templates("m/{m}/off")).order();
		assertThat(Stream.of("m/7/on", "m/7/off").map(order::key)).containsOnly("7");
	}

	private static MqttRouteDefinitionBuilder route(String filters) {
		return MqttRouteDefinition.builder("jobs").topic(filters.split(" ")).handler((delivery) -> {
		});
	}

	private static List<TopicTemplate> templates(String template) {
		return List.of(TopicTemplate.of(template));
	}

}
