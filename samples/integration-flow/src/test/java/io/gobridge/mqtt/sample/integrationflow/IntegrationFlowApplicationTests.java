package io.gobridge.mqtt.sample.integrationflow;

import java.time.Duration;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The whole application as one command starts it, with its broker and its simulator.
 */
@SpringBootTest
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class IntegrationFlowApplicationTests {

	@Test
	void convertsTheReadingsOfItsSimulator(CapturedOutput output) {
		await().atMost(Duration.ofSeconds(30))
			.untilAsserted(
					() -> assertThat(output.getOut()).containsPattern("greenhouse has \\d+\\.\\d degrees Celsius")
						.containsPattern("summit has \\d+\\.\\d degrees Celsius"));
	}

	@Test
	void whatItBringsAlongCanBeSwitchedOff() {
		new ApplicationContextRunner()
			.withUserConfiguration(EmbeddedBrokerConfiguration.class, SimulatorConfiguration.class)
			.withPropertyValues("sample.embedded-broker=false", "sample.simulator=false")
			.run((context) -> assertThat(context).hasNotFailed()
				.doesNotHaveBean(EmbeddedHiveMq.class)
				.doesNotHaveBean(MqttConnectionDetails.class)
				.doesNotHaveBean(Simulator.class));
	}

}
