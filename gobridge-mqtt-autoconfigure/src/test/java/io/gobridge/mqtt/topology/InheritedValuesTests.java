package io.gobridge.mqtt.topology;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests which inheritable thread-local values the application's code sees. */
class InheritedValuesTests extends SiteFixture {

	private final ThreadLocal<String> tenant = new InheritableThreadLocal<>();

	private final Set<String> seen = ConcurrentHashMap.newKeySet();

	@AfterEach
	void clearTenant() {
		this.tenant.remove();
	}

	@ParameterizedTest
	@CsvSource({ "resilient,false", "replicated,true" })
	void applicationCodeSeesTheValuesOfTheThreadThatStartedItsApplication(String preset, boolean virtual) {
		this.answer = (topology) -> topology.route("r",
				(route) -> route.topic("t/#").handler(String.class, (text, context) -> see("handler")));
		this.tenant.set(preset);
		RunningTopology instance = start(with(preset).properties("spring.threads.virtual.enabled=" + virtual)
			.bean(MqttConnectionOptionsCustomizer.class, (session, options) -> see("customizer"))
			.bean(MqttCredentialsProvider.class, () -> {
				see("credentials");
				return MqttCredentials.NONE;
			})
			.customize((builder) -> builder.listeners((event) -> {
				if (event instanceof MqttSessionEvent) {
					see("listener");
				}
			})), "url=" + this.broker.url(), "client-id=inheriting", "publish.own-connection=false");
		subscribed(instance, "default");
		deliver("t/1", "in");
		List<String> expected = List.of("customizer:" + preset, "credentials:" + preset, "listener:" + preset,
				"handler:" + preset);
		await().untilAsserted(() -> assertThat(this.seen).containsExactlyInAnyOrderElementsOf(expected));
	}

	private void see(String code) {
		this.seen.add(code + ":" + this.tenant.get());
	}

}
