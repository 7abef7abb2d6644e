package io.gobridge.mqtt.benchmarks;

import java.nio.file.Path;

import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.core.ClientManager;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;

/**
 * The same adapter of Spring Integration, with a session of this project as its client
 * manager and nothing else changed.
 */
@SuppressWarnings("removal")
final class SpringIntegrationOverSessionContender implements Contender {

	private final SpringIntegrationContender.Acknowledging acknowledging;

	private SpringIntegrationOverSessionContender(SpringIntegrationContender.Acknowledging acknowledging) {
		this.acknowledging = acknowledging;
	}

	static Contender automatic() {
		return new SpringIntegrationOverSessionContender(SpringIntegrationContender.Acknowledging.AUTOMATIC);
	}

	static Contender manual() {
		return new SpringIntegrationOverSessionContender(SpringIntegrationContender.Acknowledging.MANUAL);
	}

	@Override
	public String id() {
		return this.acknowledging.id() + "-over-gobridge";
	}

	@Override
	public Connection start(Broker broker, Tally tally) {
		DirectChannel channel = new DirectChannel();
		channel.subscribe(this.acknowledging.handler(tally));
		ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.initializers((created) -> ((GenericApplicationContext) created).registerBean("channel",
					DirectChannel.class, () -> channel))
			.run("--gobridge.mqtt.url=" + broker.url(), "--gobridge.mqtt.client-id=bench-" + id(),
					"--gobridge.mqtt.session.receive-maximum=" + broker.receiveMaximum(),
					"--gobridge.mqtt.integration.manual-acks="
							+ (this.acknowledging == SpringIntegrationContender.Acknowledging.MANUAL),
					"--gobridge.mqtt.preset=none", "--bench.qos=" + broker.qos(),
					// No broker outlives a run.
					"--gobridge.mqtt.store.path=" + Path.of(System.getProperty("java.io.tmpdir"),
							"gobridge-benchmarks-" + ProcessHandle.current().pid()));
		return context::close;
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@EnableIntegration
	static class Application {

		@Bean
		Mqttv5PahoMessageDrivenChannelAdapter adapter(
				ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager, DirectChannel channel,
				@Value("${bench.qos}") int qos) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(clientManager,
					Workload.FILTER);
			adapter.setQos(qos);
			adapter.setOutputChannel(channel);
			return adapter;
		}

	}

}
