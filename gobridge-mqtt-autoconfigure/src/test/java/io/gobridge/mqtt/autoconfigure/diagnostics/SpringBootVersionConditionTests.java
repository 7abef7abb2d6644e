package io.gobridge.mqtt.autoconfigure.diagnostics;

import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mockStatic;

class SpringBootVersionConditionTests {

	private final ApplicationContextRunner application = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.client-id=version", "gobridge.mqtt.auto-startup=false");

	@ParameterizedTest
	@CsvSource({ "3.5.16, true", "3.5.16, false", "2.7.18, true" })
	void anOldVersionIsExplained(String version, boolean enabled) {
		try (MockedStatic<SpringBootVersion> boot = mockStatic(SpringBootVersion.class)) {
			boot.when(SpringBootVersion::getVersion).thenReturn(version);
			this.application.withPropertyValues("gobridge.mqtt.enabled=" + enabled).run((context) -> {
				assertThat(context).hasFailed();
				assertThat(new MqttFailureAnalyzer().analyze(context.getStartupFailure()).getDescription())
					.contains("Needs Spring Boot 4; found " + version);
			});
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "4.2.0-M1", "10.0.0" })
	void aNewerVersionStarts(String version) {
		try (MockedStatic<SpringBootVersion> boot = mockStatic(SpringBootVersion.class)) {
			boot.when(SpringBootVersion::getVersion).thenReturn(version);
			this.application.run((context) -> assertThat(context).hasNotFailed());
		}
	}

}
