package io.gobridge.mqtt.application.routes;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.integration.MqttRouteMessageProducer;
import io.gobridge.mqtt.integration.MqttSessionClientManager;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.channel.FixedSubscriberChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Which routes {@code max-busy-lanes} limits. Each handler hangs until the test ends. */
@EnabledIfMosquitto
@SuppressWarnings("removal")
class MaxBusyLanesTests extends PanelFixture {

	private final CompletableFuture<Void> release = new CompletableFuture<>();

	private final List<String> begun = handled("all");

	@Test
	void providedAndRegisteredRoutesShareTheLimitWhileAnotherSessionContinues() {
		MqttTopologyProvider provider = (topology) -> {
			topology.route("provided", (route) -> hanging(route, "provided"));
			topology.session("customer", (keys) -> {
				keys.put("url", this.broker.url());
				keys.put("client-id", "customer");
			});
			topology.route("other", (route) -> hanging(route, "other").session("customer"));
		};
		this.device.publishRetained("other", 1, "retained");
		application("resilient", "max-busy-lanes=1").withBean(MqttTopologyProvider.class, () -> provider)
			.run((context) -> {
				await().until(() -> this.begun.contains("other"));
				register(context, "registered");
				sendAndAwaitCalls(context, "provided");
				publish("registered", "1");
				await().until(() -> engine(context).router().watch().activities().get("registered").queued() == 1);
				assertThat(this.begun).containsExactly("other", "provided");
				this.release.complete(null);
				await().until(() -> this.begun.contains("registered"));
			});
	}

	@ParameterizedTest
	@CsvSource({ "registered annotated adapter client", "annotated adapter client registered" })
	void annotatedRoutesAndAdaptersNeitherWaitNorCount(String order) {
		application("resilient", "max-busy-lanes=1")
			.withConfiguration(AutoConfigurations.of(MqttIntegrationAutoConfiguration.class))
			.withBean(Annotated.class, () -> new Annotated(this::hang))
			.withUserConfiguration(Adapters.class)
			.run((context) -> {
				register(context, "registered");
				sendAndAwaitCalls(context, order.split(" "));
				this.release.complete(null);
			});
	}

	@ParameterizedTest
	@CsvSource({ "none, 1", "resilient, 0" })
	void lanesAreNotLimitedWithoutAnInboxOrWithZero(String preset, int limit) {
		application(preset, "max-busy-lanes=" + limit).run((context) -> {
			register(context, "a", "b", "c");
			sendAndAwaitCalls(context, "a", "b", "c");
			this.release.complete(null);
		});
	}

	@Test
	void aNegativeLimitFailsTheStartAndNamesTheKey() {
		application("resilient", "max-busy-lanes=-1").run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll("gobridge.mqtt.max-busy-lanes", "is -1"));
	}

	@Test
	void theSuspectsOfACrashLeaveTurnsToOtherRoutes(@TempDir Path crashed) {
		int suspects = 40;
		MqttTopologyProvider provider = (topology) -> {
			IntStream.range(0, suspects)
				.forEach((number) -> topology.route("suspect-" + number,
						(route) -> route.topic("suspect")
							.awaitCompletion(true)
							.asyncHandler((delivery, acknowledgment) -> {
								this.begun.add("suspect");
								return this.release;
							})));
			topology.route("healthy", (route) -> collecting(route.topic("healthy"), "healthy"));
		};
		application("resilient", "shutdown.drain-timeout=100ms").withBean(MqttTopologyProvider.class, () -> provider)
			.run((context) -> {
				sendAndAwaitCalls(context, "suspect");
				await().until(() -> this.begun.size() == suspects);
				// The inbox may replace a file while it is copied.
				await().ignoreExceptions().untilAsserted(() -> {
					FileSystemUtils.deleteRecursively(crashed);
					FileSystemUtils.copyRecursively(this.store, crashed);
				});
			});
		this.store = crashed;
		this.begun.clear();
		application("resilient", "max-busy-lanes=2").withBean(MqttTopologyProvider.class, () -> provider)
			.run((context) -> {
				await().until(() -> !this.begun.isEmpty());
				awaitSubscribed(context, "healthy");
				assertThat(handledUntilNow("healthy", "healthy")).isEmpty();
				assertThat(this.begun).hasSizeLessThan(suspects / 2);
				this.release.complete(null);
				await().until(() -> this.begun.size() >= suspects);
			});
	}

	@Test
	void aLaneThatAwaitsItsReplyHoldsNoTurnAndKeepsItsOrder() {
		this.device.subscribe("replies", 1);
		application("resilient", "max-busy-lanes=1").run((context) -> {
			routes(context).register(MqttRouteDefinition.builder("requests")
				.topic("requests")
				.awaitCompletion(true)
				.handler(new Replier(this.begun, this.release), "reply")
				.build());
			routes(context).register(route("other", "other").build());
			awaitSubscribed(context, "other");
			sendAndAwaitCalls(context, "requests");
			publish("requests", "2");
			assertThat(handledUntilNow("other", "other")).isEmpty();
			assertThat(this.begun).hasSize(1);
			this.release.complete(null);
			await().untilAsserted(() -> assertThat(this.device.messages()).extracting(TestClient.Received::payload)
				.containsExactly("1", "2"));
		});
	}

	private void sendAndAwaitCalls(ApplicationContext context, String... topics) {
		for (String topic : topics) {
			awaitSubscribed(context, topic);
			publish(topic, "1");
			await().untilAsserted(() -> assertThat(this.begun).contains(topic));
		}
	}

	private void register(ApplicationContext context, String... ids) {
		for (String id : ids) {
			routes(context).register(hanging(MqttRouteDefinition.builder(id), id).build());
			awaitSubscribed(context, id);
		}
	}

	private MqttRouteDefinitionBuilder hanging(MqttRouteDefinitionBuilder route, String topic) {
		return route.topic(topic).handler((delivery) -> hang(topic));
	}

	private void hang(String name) {
		this.begun.add(name);
		this.release.join();
	}

	record Replier(List<String> begun, CompletableFuture<Void> release) {

		@SendTo("replies")
		CompletableFuture<String> reply(String request) {
			this.begun.add("requests");
			return this.release.thenApply((none) -> request);
		}

	}

	record Annotated(Consumer<String> hang) {

		@MqttRoute(id = "annotated", topic = "annotated")
		void handle(String text) {
			this.hang.accept("annotated");
		}

	}

	@EnableIntegration
	static class Adapters {

		@Bean
		MqttRouteMessageProducer adapter(MqttRouteRegistry registry, Annotated handlers) {
			MqttRouteMessageProducer adapter = new MqttRouteMessageProducer(registry, "adapter");
			adapter.setOutputChannel(new FixedSubscriberChannel((message) -> handlers.hang().accept("adapter")));
			return adapter;
		}

		@Bean
		Mqttv5PahoMessageDrivenChannelAdapter client(MqttSessionClientManager manager, Annotated handlers) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(manager,
					"client");
			adapter.setOutputChannel(new FixedSubscriberChannel((message) -> handlers.hang().accept("client")));
			return adapter;
		}

	}

}
