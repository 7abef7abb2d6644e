package io.gobridge.mqtt.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import org.junit.jupiter.api.Test;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.core.io.support.SpringFactoriesLoader.ArgumentResolver;

import static io.gobridge.mqtt.autoconfigure.Sources.application;
import static io.gobridge.mqtt.autoconfigure.Sources.file;
import static io.gobridge.mqtt.autoconfigure.Sources.variables;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the failure analysis for a mistyped session name, which defines an extra session
 * without a URL.
 */
class MistypedSessionTests {

	private final PropertySource<?> plant = file("base", "sessions.plant-a.url=mqtt://127.0.0.1:1");

	@Test
	void theFailureNamesTheVariableAndTheOtherSessions() {
		FailureAnalysis analysis = analysis(variables("SESSIONS_PLNT_A_PASSWORD=hush"), this.plant);
		assertThat(analysis.getDescription())
			.contains("'gobridge.mqtt.sessions.plnt-a.url'", "GOBRIDGE_MQTT_SESSIONS_PLNT_A_PASSWORD")
			.doesNotContain("hush", "plant-a");
		assertThat(analysis.getAction()).contains("[plant-a]");
	}

	@Test
	void anAddressThatIsSetToNothingIsNoTypo() {
		assertThat(analysis(variables("SESSIONS_OTHER_URL="), this.plant).getAction()).doesNotContain("plant-a");
	}

	private static FailureAnalysis analysis(PropertySource<?>... sources) {
		List<Throwable> failures = new ArrayList<>();
		application(sources).run((context) -> failures.add(context.getStartupFailure()));
		StandardEnvironment environment = new StandardEnvironment();
		List.of(sources).forEach(environment.getPropertySources()::addLast);
		ConfigurationPropertySources.attach(environment);
		return SpringFactoriesLoader.forDefaultResourceLocation()
			.load(FailureAnalyzer.class, ArgumentResolver.of(Environment.class, environment), (type, name, ex) -> {
			})
			.stream()
			.map((analyzer) -> analyzer.analyze(failures.get(0)))
			.filter(Objects::nonNull)
			.findFirst()
			.orElseThrow();
	}

}
