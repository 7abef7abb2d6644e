package outside;

import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.test.EmbeddedMqttBroker;
import io.gobridge.mqtt.test.MqttTestBroker;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a provided session without Spring JDBC, which the engine's own tests always have
 * on their class path.
 */
@SpringBootTest(properties = { "spring.application.name=sites", "gobridge.mqtt.preset=resilient",
		"gobridge.mqtt.shutdown.drain-timeout=1s" })
@EmbeddedMqttBroker
@ExtendWith(OutputCaptureExtension.class)
class WithoutJdbcTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@Autowired
	private Sites sites;

	@Autowired
	private MqttTopologyManager manager;

	@Test
	void theBacklogOfARemovedSessionIsReported(@Autowired MqttTestBroker broker, CapturedOutput output) {
		assertThat(ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", null)).isFalse();
		this.sites.url = broker.url();
		this.manager.refresh().join();
		broker.awaitSubscriber("meters/1");
		broker.publish("meters/1", "21.5");
		await().atMost(TIMEOUT).untilTrue(this.sites.attempted);

		this.sites.url = null;
		this.manager.refresh().join();

		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(output).contains("holds 1 messages", "Provide the session 'north' again"));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Sites implements MqttTopologyProvider {

		private final AtomicBoolean attempted = new AtomicBoolean();

		private volatile String url;

		@Override
		public void provide(MqttTopology topology) {
			String url = this.url;
			if (url != null) {
				topology.session("north", (keys) -> keys.put("url", url));
				topology.route("readings",
						(route) -> route.session("north").topic("meters/+").handler(String.class, (text, context) -> {
							this.attempted.set(true);
							throw new ConnectException("An outage keeps the message in the inbox");
						}));
			}
		}

	}

}
