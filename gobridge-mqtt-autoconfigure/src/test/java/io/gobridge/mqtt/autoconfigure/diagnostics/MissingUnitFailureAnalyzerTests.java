package io.gobridge.mqtt.autoconfigure.diagnostics;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

class MissingUnitFailureAnalyzerTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			textBlock = """
					dead-letter.retention                 | 30          | Write 30d for days.
					inbox.retention                       | 24          | Write 24h for hours.
					dead-letter.retention                 | 1000        | Write 1000d for days.
					sessions.plant.dead-letter.retention  | ${UNSET:30} | Write 30d for days.
					route.retry-later.max-interval        | 2           | Write 2h for hours. The default is 1h.
					route.retry-later.initial-interval    | 5           | Write 5m for minutes. The default is 1m.
					sessions.plant.reconnect.max-delay    | 5           | Write 5ms or 5s. The default is 5s.
					route.retry-later.initial-interval | 30000 | Write 30000m for minutes, or else 30000ms or 30000s. The default is 1m.
					reconnect.initial-delay               | 2           | Write 2ms or 2s. The default is 1s.
					routes.power.retry.initial-interval   | 200         | Write 200ms or 200s. The default is 500ms.
					routes.power.batch-timeout            | 200         | Write 200ms or 200s.
					""")
	void advisesTheUnitOfTheDefault(String key, String value, String action) {
		new ApplicationContextRunner().withUserConfiguration(Binding.class)
			.withBean(SessionInheritance.class)
			.withPropertyValues("gobridge.mqtt." + key + "=" + value)
			.run((context) -> {
				FailureAnalysis analysis = new MissingUnitFailureAnalyzer().analyze(context.getStartupFailure());
				assertThat(analysis.getDescription()).contains("'gobridge.mqtt." + key + "'", "has no unit");
				assertThat(analysis.getAction()).isEqualTo(action);
			});
	}

	@EnableConfigurationProperties(MqttProperties.class)
	static class Binding {

	}

}
