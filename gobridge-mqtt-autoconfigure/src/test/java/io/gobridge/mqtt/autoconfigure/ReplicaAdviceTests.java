package io.gobridge.mqtt.autoconfigure;

import java.nio.file.Path;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** The warnings and remedies that point to {@code preset=replicated}. */
@ExtendWith(OutputCaptureExtension.class)
class ReplicaAdviceTests {

	@TempDir
	Path directory;

	private ApplicationContextRunner application(String keys) {
		return TestApplication.runner()
			.withInitializer((context) -> RandomValuePropertySource.addToEnvironment(context.getEnvironment()))
			.withPropertyValues("HOSTNAME=fleet-7d4b9.example", "spring.application.name=fleet",
					"gobridge.mqtt.url=tcp://127.0.0.1:" + Ports.free(), "gobridge.mqtt.auto-startup=false",
					"gobridge.mqtt.store.path=" + this.directory)
			.withPropertyValues(Stream.of(keys.split(" ")).map("gobridge.mqtt."::concat).toArray(String[]::new));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			client-id=in-${HOSTNAME}                                        | contains the host name
			client-id=fleet-7d4b9                                           | contains the host name
			preset=resilient session.mode=ephemeral client-id-suffix=random | is random
			preset=resilient client-id=${random.uuid}                       | is random
			preset=resilient client-id=${POD:${random.uuid}}                | is random
			""")
	void anIdentifierThatChangesIsWarnedOf(String keys, String warning, CapturedOutput output) {
		application(keys).run((context) -> assertThat(context).hasNotFailed());

		assertThat(output).contains(warning, "gobridge.mqtt.preset=replicated");
	}

	@ParameterizedTest
	@ValueSource(strings = { "gobridge.mqtt.client-id=service-${random.uuid}", "gobridge.mqtt.client-id=${instance}",
			"spring.application.name=service-${random.int}" })
	void aRandomIdentifierOfReplicasIsWarnedOf(String key, CapturedOutput output) {
		DataSource database = DatabaseKind.H2.create();
		application("preset=replicated").withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withBean(DataSource.class, () -> database)
			.withPropertyValues("instance=${random.uuid}", key)
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("is random").contains("each replica leads", "gobridge.mqtt.client-id");
	}

	@Test
	void aRandomIdentifierOfADurableSessionWithoutAnInboxIsWarnedOf(CapturedOutput output) {
		application("preset=none client-id=${random.uuid}").run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("is random").contains("Set a fixed gobridge.mqtt.client-id");
	}

	@ParameterizedTest
	@EnumSource(names = { "NO_ROOM", "CLOSING" })
	void theRemedyOfALossAdvisesAPreset(Loss loss) {
		assertThat(loss.remedy()).contains("preset=resilient").doesNotContain("inbox.enabled");
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=resilient", "client-id=fleet-7d4b99",
			"client-id=${HOSTNAME} assert-stable-identity=true", "client-id=${HOSTNAME} session.mode=ephemeral",
			"session.mode=ephemeral client-id-suffix=random",
			"preset=resilient client-id=${spring.application.name:${random.uuid}}" })
	void aStableOrEphemeralIdentifierIsNotWarnedOf(String keys, CapturedOutput output) {
		application(keys).run((context) -> assertThat(context).hasNotFailed());

		assertThat(output).doesNotContain("preset=replicated");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			route.on-failure=retry-later dead-letter.store=none | to jdbc
			ledger.store=jdbc                                   | spring.datasource.url
			""")
	void theRefusalOfAnExclusiveSessionAdvisesNothingThatItRefuses(String keys, String remedy) {
		application("session.mode=exclusive " + keys).run((context) -> {
			Throwable failure = context.getStartupFailure();
			while (!(failure instanceof MqttConfigurationException)) {
				failure = failure.getCause();
			}
			assertThat(((MqttConfigurationException) failure).action()).contains(remedy)
				.doesNotContain("inbox.enabled", "embedded");
		});
	}

}
