package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.integration.MqttSessionClientManager;
import io.gobridge.mqtt.integration.SessionClientHints;
import io.gobridge.mqtt.publish.MqttOperations;
import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.junit.jupiter.api.Test;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.mqtt.core.ClientManager;
import org.springframework.integration.mqtt.core.Mqttv5ClientManager;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The sessions as client managers, without a broker.
 */
@SuppressWarnings("removal")
class MqttIntegrationAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = TestApplication
		.runner(MqttIntegrationAutoConfiguration.class)
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:1", "gobridge.mqtt.session.mode=ephemeral",
				"gobridge.mqtt.client-id=managed");

	@Test
	void theSessionIsAClientManager() {
		this.contextRunner.run((context) -> {
			MqttSessionClientManager manager = context.getBean("mqttClientManager", MqttSessionClientManager.class);
			assertThat(context.getBeanProvider(ClientManager.class).getObject()).isSameAs(manager);
			assertThat(manager.isManualAcks()).isFalse();
			assertThat(manager.isConnected()).isFalse();
			assertThat(manager.getClient()).isNotNull();
			assertThat(manager.getUrl()).isEqualTo("mqtt://127.0.0.1:1");
			assertThat(manager.getClientId()).isEqualTo("managed");
			assertThat(manager.getConnectionInfo().isCleanStart()).isFalse();
			assertThat(manager.getConnectionInfo().getPassword()).isNull();
		});
	}

	@Test
	void eachSessionHasItsOwnAndTheFirstIsPrimary() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.integration.manual-acks=true",
					"gobridge.mqtt.sessions.site.url=mqtts://[::1]:2", "gobridge.mqtt.sessions.site.client-id=on-site",
					"gobridge.mqtt.sessions.site.session.mode=ephemeral",
					"gobridge.mqtt.sessions.site.integration.manual-acks=false")
			.run((context) -> {
				MqttSessionClientManager first = context.getBean("mqttClientManager", MqttSessionClientManager.class);
				MqttSessionClientManager site = context.getBean("siteMqttClientManager",
						MqttSessionClientManager.class);
				assertThat(context.getBean(MqttSessionClientManager.class)).isSameAs(first);
				assertThat(first.isManualAcks()).isTrue();
				assertThat(site.isManualAcks()).isFalse();
				assertThat(site.getClientId()).isEqualTo("on-site");
				assertThat(site.getConnectionInfo().getServerURIs()).containsExactly("ssl://[::1]:2");
			});
	}

	@Test
	void aClientManagerOfTheApplicationComesFirst() {
		this.contextRunner.withUserConfiguration(OwnClientManager.class).run((context) -> {
			assertThat(context.getBean(Injected.class).clientManager()).isSameAs(context.getBean("own"));
			assertThat(context).hasBean("mqttClientManager");
		});
	}

	@Test
	void withoutSpringIntegrationThereIsNone() {
		this.contextRunner.withClassLoader(new FilteredClassLoader("org.springframework.integration"))
			.run((context) -> {
				assertThat(context).hasNotFailed().hasSingleBean(MqttOperations.class);
				assertThat(context).doesNotHaveBean("mqttClientManager");
			});
	}

	@Test
	void withoutSessionsThereIsNone() {
		this.contextRunner.withPropertyValues("gobridge.mqtt.enabled=false")
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(ClientManager.class));
	}

	@Test
	void aNativeImageKnowsTheClient() {
		RuntimeHints hints = new RuntimeHints();
		new SessionClientHints().registerHints(hints, getClass().getClassLoader());
		assertThat(RuntimeHintsPredicates.proxies().forInterfaces(IMqttAsyncClient.class)).accepts(hints);
	}

	@Configuration(proxyBeanMethods = false)
	static class OwnClientManager {

		@Bean
		Mqttv5ClientManager own() {
			MqttConnectionOptions options = new MqttConnectionOptions();
			options.setServerURIs(new String[] { "tcp://127.0.0.1:1" });
			return new Mqttv5ClientManager(options, "own") {

				/** It would wait for a broker that is not there. */
				@Override
				public boolean isAutoStartup() {
					return false;
				}

			};
		}

		@Bean
		Injected injected(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager) {
			return new Injected(clientManager);
		}

	}

	record Injected(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager) {
	}

}
