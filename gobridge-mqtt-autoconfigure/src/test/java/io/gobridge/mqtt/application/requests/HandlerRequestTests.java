package io.gobridge.mqtt.application.requests;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Requests that a handler sends and waits for.
 */
@Timeout(120)
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class HandlerRequestTests {

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient client = TestClient.connect(this.broker.port());

	private final AtomicInteger requests = new AtomicInteger();

	private final AtomicInteger replies = new AtomicInteger();

	private volatile Runnable beforeReply = () -> {
	};

	@TempDir
	private Path store;

	@AfterEach
	void close() {
		this.client.close();
		this.broker.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "default", "asking" })
	void replyIsWithheldOnlyFromTheRouteThatAsked(String session) {
		run((context) -> {
			List<String> audited = new CopyOnWriteArrayList<>();
			route(context, "audit", "orders/#", (delivery) -> audited.add(delivery.topic()));
			route(context, "orders", "orders/#", (delivery) -> ask(context, session));
			this.client.publish("orders/1", 1, "order");
			await().until(() -> audited.contains("orders/replies/0") || audited.contains("orders/asking"));
			awaitSettled(context, 1);
			assertThat(this.requests).hasValue(1);
		}, "gobridge.mqtt.sessions.asking.publish.reply-topic=orders/asking");
	}

	@Test
	void requestFromAnExecutorThatPropagatesContextDoesNotLoop() {
		run((context) -> {
			SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor();
			executor.setTaskDecorator(new ContextPropagatingTaskDecorator());
			route(context, "orders", "orders/#",
					(delivery) -> executor.submitCompletable(() -> ask(context, "default")).join());
			this.client.publish("orders/1", 1, "order");
			awaitSettled(context, 1);
			assertThat(this.requests).hasValue(1);
		});
	}

	@Test
	void twoRoutesDoNotFeedEachOtherForever() {
		run((context) -> {
			route(context, "one", "orders/#", (delivery) -> ask(context, "default"));
			route(context, "two", "orders/#", (delivery) -> ask(context, "default"));
			this.client.publish("orders/1", 1, "order");
			awaitSettled(context, 20);
			assertThat(this.requests).hasValueBetween(2, 20);
		});
	}

	@Test
	void firstBlockedRequestNamesCauseAndRemedy(CapturedOutput output) {
		run((context) -> {
			CompletableFuture<Void> sent = new CompletableFuture<>();
			CompletableFuture<Throwable> failure = new CompletableFuture<>();
			PublishOptions options = PublishOptions.builder().timeout(Duration.ofSeconds(3)).build();
			MqttTemplate mqtt = context.getBean(SessionEngines.class).template("default");
			mqtt.request("price", "", String.class).join();
			route(context, "orders", "in/+", (delivery) -> {
				sent.join();
				if (!failure.isDone()) {
					mqtt.request("price", "", String.class, options)
						.handle((reply, thrown) -> failure.complete(thrown))
						.join();
				}
			});
			send(300);
			sent.complete(null);
			assertThat(failure.join()).hasMessageContainingAll("window", "gobridge.mqtt.sessions.");
			assertThat(output.getAll().lines()).filteredOn((line) -> line.contains("route 'orders' has no reply yet"))
				.singleElement()
				.asString()
				.contains("gobridge.mqtt.preset=resilient", "gobridge.mqtt.sessions.asking.url");
		}, "gobridge.mqtt.preset=none");
	}

	@ParameterizedTest
	@CsvSource({ "asking, false", "default, true" })
	void secondSessionOrInboxServesABurstLargerThanTheWindow(String session, boolean inbox, CapturedOutput output) {
		run((context) -> {
			context.getBean(MqttRouteRegistry.class)
				.register(MqttRouteDefinition.builder("orders")
					.topic("in/+")
					.concurrency(16)
					.handler((delivery) -> ask(context, session))
					.build())
				.join();
			send(300);
			await().atMost(Duration.ofMinutes(1)).until(() -> this.replies.get() == 300);
			assertThat(this.requests).hasValue(300);
			assertThat(context.getBean(SessionStores.class).deadLetters()).isNotEmpty()
				.allSatisfy((letters) -> assertThat(letters.count()).isZero());
			assertThat(output).doesNotContain("has no reply yet");
		}, "gobridge.mqtt.inbox.enabled=" + inbox);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void replyReachesAHandlerDuringAReconnect(boolean inbox) {
		run((context) -> {
			CompletableFuture<CompletableFuture<Void>> reconnect = new CompletableFuture<>();
			this.beforeReply = () -> reconnect.complete(engine(context).session().reconnect());
			route(context, "orders", "in/+", (delivery) -> ask(context, "default"));
			send(1);
			reconnect.join().join();
			if (inbox) {
				// The message is acknowledged, so the reconnect has not waited.
				await().until(() -> this.replies.get() > 0);
			}
			assertThat(this.replies).hasValue(1);
			assertThat(this.requests).hasValue(1);
		}, "gobridge.mqtt.inbox.enabled=" + inbox);
	}

	private void run(Consumer<ApplicationContext> test, String... properties) {
		String url = this.broker.url();
		TestApplication.runner(MqttObservationAutoConfiguration.class)
			.withPropertyValues("spring.application.name=orders", "gobridge.mqtt.store.path=" + this.store,
					"gobridge.mqtt.url=" + url, "gobridge.mqtt.sessions.asking.url=" + url,
					"gobridge.mqtt.sessions.prices.url=" + url)
			.withPropertyValues(properties)
			.run((context) -> {
				MqttTemplate prices = context.getBean(SessionEngines.class).template("prices");
				context.getBean(MqttRouteRegistry.class)
					.register(MqttRouteDefinition.builder("prices")
						.session("prices")
						.topic("price")
						.handler((request) -> {
							this.beforeReply.run();
							prices.publish(request.responseTopic(), "7",
									PublishOptions.builder().correlationData(request.correlationData()).build());
						})
						.build())
					.join();
				test.accept(context);
			});
	}

	private static void route(ApplicationContext context, String id, String filter, Consumer<MqttDelivery> handler) {
		context.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder(id)
				.topic(filter)
				.handler((delivery) -> handler.accept(delivery))
				.build())
			.join();
	}

	private void ask(ApplicationContext context, String session) {
		this.requests.incrementAndGet();
		context.getBean(SessionEngines.class).template(session).request("price", "", String.class).join();
		this.replies.incrementAndGet();
	}

	private void send(int count) {
		for (int i = 0; i < count; i++) {
			this.client.publish("in/" + i, 1, "order");
		}
	}

	private void awaitSettled(ApplicationContext context, int maxRequests) {
		await().until(() -> this.requests.get() > maxRequests
				|| this.replies.get() > 0 && engine(context).router().snapshot().unsettled() == 0);
	}

	private static SessionEngine engine(ApplicationContext context) {
		return context.getBean(SessionEngines.class)
			.all()
			.stream()
			.filter((engine) -> engine.session().name().equals("default"))
			.findFirst()
			.orElseThrow();
	}

}
