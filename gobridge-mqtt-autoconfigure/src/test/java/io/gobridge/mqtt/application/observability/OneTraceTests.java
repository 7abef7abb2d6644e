package io.gobridge.mqtt.application.observability;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

import io.gobridge.mqtt.application.Spans;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.sdk.trace.data.SpanData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.boot.web.server.context.ServerPortInfoApplicationContextInitializer;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * From an HTTP request through the broker to whoever gets the reply, an application has
 * one trace, with nothing but Boot's own modules for tracing on its class path.
 */
@Tag("slow")
@Timeout(300)
class OneTraceTests {

	private static final byte[] CORRELATION = "order 7".getBytes(StandardCharsets.UTF_8);

	@Test
	void aRequestIsOneTraceThroughBrokerRouteAndReply() {
		try (HiveMqBroker broker = HiveMqBroker.builder().inMemory().start()) {
			new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
				.withUserConfiguration(Application.class)
				.withInitializer(new ServerPortInfoApplicationContextInitializer())
				.withPropertyValues("server.port=0", "server.address=127.0.0.1", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.client-id=one-trace", "gobridge.mqtt.session.mode=ephemeral",
						"gobridge.mqtt.dead-letter.store=none", "gobridge.mqtt.route.retry.max-retries=0",
						"gobridge.mqtt.route.error-replies=true", "management.tracing.sampling.probability=1.0")
				.run((context) -> {
					awaitActive(context);
					int port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
					Spans spans = context.getBean(Spans.class);
					post(port, "/orders", "7");
					assertOneTrace(spans);
					post(port, "/questions", "8");
					assertOneTraceOfAQuestion(spans, "8");
					post(port, "/questions", "none");
					assertOneTraceOfAQuestion(spans, "none");
				});
		}
	}

	private static void assertOneTrace(Spans spans) {
		SpanData request = spans.await("request", (span) -> span.getKind() == SpanKind.SERVER);
		SpanData publish = spans.published("orders/7");
		SpanData receive = spans.received("orders");
		SpanData reply = spans.published("replies");
		SpanData replied = spans.received("replies");
		assertThat(request.getParentSpanId()).isEqualTo("0000000000000000");
		Spans.assertParent(publish, request);
		Spans.assertParent(receive, publish);
		Spans.assertParent(reply, receive);
		Spans.assertParent(replied, reply);
		assertThat(receive.getKind()).isEqualTo(SpanKind.CONSUMER);
		assertThat(replied.getKind()).isEqualTo(SpanKind.CONSUMER);
		assertThat(publish.getName()).isEqualTo("mqtt publish");
		assertThat(Spans.value(publish, "session")).isEqualTo("default");
		assertThat(Spans.value(publish, "mqtt.reason.code")).isEqualTo("0x00");
		assertThat(Spans.value(receive, "route")).isEqualTo("orders");
		assertThat(Spans.value(receive, "messaging.destination.name")).isEqualTo("orders/7");
		assertThat(Spans.value(receive, "mqtt.attempt")).isEqualTo("1");
		assertThat(spans.all()).extracting(SpanData::getTraceId).containsOnly(request.getTraceId());
	}

	/**
	 * Whether it is answered, or with an error: what the requester does next is in it.
	 */
	private static void assertOneTraceOfAQuestion(Spans spans, String number) {
		SpanData publish = spans.published("orders/" + number);
		SpanData request = spans.await("request " + number,
				(span) -> span.getKind() == SpanKind.SERVER && span.getTraceId().equals(publish.getTraceId()));
		SpanData receive = spans.await("receive " + number,
				(span) -> span.getKind() == SpanKind.CONSUMER && span.getTraceId().equals(publish.getTraceId()));
		SpanData reply = spans.await("reply " + number,
				(span) -> span.getKind() == SpanKind.PRODUCER && span.getParentSpanId().equals(receive.getSpanId()));
		Spans.assertParent(publish, request);
		Spans.assertParent(receive, publish);
		assertThat(Spans.value(reply, "messaging.destination.name")).startsWith("one-trace/replies/");
		Spans.assertParent(spans.published("answered/" + number), request);
	}

	private static void post(int port, String path, String number) throws IOException, InterruptedException {
		HttpResponse<String> response = HttpClient.newHttpClient()
			.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
				.timeout(Duration.ofSeconds(30))
				.POST(BodyPublishers.ofString(number))
				.build(), BodyHandlers.ofString());
		assertThat(response.statusCode()).isEqualTo(200);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(
			exclude = { DataSourceAutoConfiguration.class, TomcatReactiveWebServerAutoConfiguration.class })
	@Import({ Spans.class, Orders.class, Routes.class })
	static class Application {

	}

	@RestController
	static class Orders {

		private final MqttOperations mqtt;

		Orders(MqttOperations mqtt) {
			this.mqtt = mqtt;
		}

		@PostMapping("/orders")
		void order(@RequestBody String number) {
			this.mqtt
				.publish("orders/" + number, "two of them",
						PublishOptions.builder().responseTopic("replies").correlationData(CORRELATION).build())
				.join();
		}

		@PostMapping("/questions")
		void question(@RequestBody String number) {
			this.mqtt.request("orders/" + number, "two of them", String.class)
				.handle((reply, failure) -> this.mqtt.publish("answered/" + number, (failure == null) ? reply : "no"))
				.join()
				.join();
		}

	}

	static class Routes {

		@MqttRoute(id = "orders", topic = "orders/{number}")
		String order(@TopicVariable String number, String order) {
			if (number.equals("none")) {
				throw new IllegalArgumentException("No order");
			}
			return order + ", taken";
		}

		@MqttRoute(id = "replies", topic = "replies")
		void reply(String reply) {
			assertThat(reply).isEqualTo("two of them, taken");
		}

	}

}
