package io.gobridge.mqtt.sample.telemetry;

import java.util.stream.IntStream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.chrome.ChromeDriver;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the web console shows a topology provider's last answer and its invalid
 * routes.
 */
@EnabledIfChromium
@Tag("slow")
class ConsoleProvidersTests {

	private final ChromeDriver browser = Chromium.open();

	@AfterEach
	void close() {
		this.browser.quit();
	}

	@Test
	void showsTheLastAnswerAndEachRefusedEntryAsText() throws Exception {
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq()) {
			broker.start();
			try (ConfigurableApplicationContext application = DrillApplication.start(broker.url(),
					"spring.main.sources=" + Panels.class.getName())) {
				ConsolePage page = new ConsolePage(this.browser);
				this.browser.get("http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port")
						+ "/actuator/mqttconsole");
				page.signIn("operator");
				page.awaitText("#sessions", "Degraded", "Providers answered", " ago", "Refused route", "'panel-10'");
				page.press("#sessions .problem", "Refused route", "Show more");
				page.awaitText("#sessions", "'panel-21' is refused", "<img src=x>/#/21", "no previous version");
				page.assertTextOnlyWithinTheScreen();
				assertThat(page.errors()).isEmpty();
			}
		}
	}

	static class Panels implements MqttTopologyProvider {

		@Override
		public void provide(MqttTopology topology) {
			IntStream.range(10, 22)
				.forEach((id) -> topology.route("panel-" + id,
						(route) -> route.topic("<img src=x>/#/" + id).handler(MqttDelivery::topic)));
		}

	}

}
