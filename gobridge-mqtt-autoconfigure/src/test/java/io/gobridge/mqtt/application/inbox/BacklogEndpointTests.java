package io.gobridge.mqtt.application.inbox;

import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.boot.web.server.context.ServerPortInfoApplicationContextInitializer;
import org.springframework.boot.web.server.reactive.context.AnnotationConfigReactiveWebServerApplicationContext;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the actuator requests that list, export, discard and move the messages that wait
 * in the inbox for a route.
 */
@EnabledIfMosquitto
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Tag("promise")
class BacklogEndpointTests {

	private static final String ODD_ID = "meters #2 \u00e4+%.json";

	private static final String ROUTES = "mqtt/default/routes/";

	private static final String ROUTE = ROUTES + URLEncoder.encode(ODD_ID, StandardCharsets.UTF_8).replace("+", "%20")
			+ "/";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private final List<String> handled = new CopyOnWriteArrayList<>();

	@TempDir
	Path folder;

	private ApplicationContext context;

	private int port;

	private volatile boolean outage;

	@Test
	void springMvcWithValues(CapturedOutput log) {
		run(new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new), "always", () -> {
			assertThat(get("mqtt").json().at("/values/shown").asBoolean()).isTrue();
			listsInPages("0");
			assertThat(get(ROUTE + "backlog?format=lines&values=required").body().lines()).hasSize(10);
			refusesBadFields();
			discardsOnlyWhatWasCounted();
			movesAStrandedBacklog();
			boundsPagesInBytes();
			refusesAnExportThatASanitizerChanges();
			namesTheKeyOfTheInbox();
			discardsDuringAnOutage();
		});
		assertThat(log).contains("an operator has asked for discarding 5 messages of route '" + ODD_ID + "' on a/1",
				"were moved to route 'heir'");
	}

	@Test
	void webFluxWithoutValues(CapturedOutput log) {
		run(new ReactiveWebApplicationContextRunner(AnnotationConfigReactiveWebServerApplicationContext::new), "never",
				() -> {
					assertThat(get("mqtt").json().at("/values/remedy").asString())
						.contains("management.endpoint.mqtt.show-values");
					listsInPages("******");
					assertThat(get(ROUTE + "backlog?format=lines&values=required").status()).isEqualTo(403);
					assertThat(get(ROUTE + "backlog?format=lines").body().lines()).hasSize(10)
						.allMatch((line) -> line.contains("\"payload\":\"******\""));
					refusesBadFields();
					discardsOnlyWhatWasCounted();
					movesAStrandedBacklog();
				});
		assertThat(log).contains("is exported with masked values");
	}

	private void listsInPages(String firstPayload) {
		JsonNode first = get(ROUTE + "backlog?limit=6").json();
		assertThat(first.path("backlog").asInt()).isEqualTo(10);
		assertThat(first.path("missing").asBoolean()).isFalse();
		assertThat(first.at("/messages/0/id").isString()).isTrue();
		assertThat(first.at("/messages/0/payload").asString()).isEqualTo(firstPayload);
		assertThat(first.at("/messages/0/runningSince").isNull()).isTrue();
		JsonNode second = get(ROUTE + "backlog?limit=4&after=" + first.path("next").asString()).json();
		assertThat(second.path("messages")).hasSize(4);
		assertThat(second.path("next").isNull()).isTrue();
		assertThat(get(ROUTE + "backlog?topicFilter=%2B/1").json().path("messages")).hasSize(5);
		assertThat(get(ROUTE + "backlog?olderThan=2001-01-01T00:00:00Z").json().path("messages")).isEmpty();
	}

	private void refusesBadFields() {
		for (String query : List.of("limit=0", "limit=1001", "after=x", "after=-1", "format=csv", "values=yes",
				"topicFilter=a/%23/b", "topicFilter=", "route=other", "limit=many", "olderThan=yesterday")) {
			assertRefused(get(ROUTE + "backlog?" + query), query.substring(0, query.indexOf('=')));
		}
		for (String field : List.of("'topicFilter':'a/#/b'", "'topicFilter':''", "'olderThan':'yesterday'",
				"'olderThan':''", "'topic':'a/1'", "'targetRoute':'heir'", "'message':'1'", "'confirm':'yes'")) {
			assertRefused(post(ROUTE + "discard", "{" + field + "}"), field.substring(1, field.indexOf(':') - 1));
		}
		assertRefused(post(ROUTE + "move", "{}"), "targetRoute");
		assertThat(get(ROUTES + "unknown/backlog").status()).isEqualTo(404);
		assertThat(post(ROUTES + "unknown/discard", "{}").status()).isEqualTo(404);
		assertThat(post(ROUTE + "pause", "{}").status()).isEqualTo(200);
		assertThat(inbox().path("operations")).isEmpty();
	}

	private void discardsOnlyWhatWasCounted() {
		HttpAnswer all = HttpAnswer.to(this.port, "POST", ROUTE + "discard", null, null);
		assertThat(all.status()).isEqualTo(400);
		assertThat(all.json().path("count").asInt()).isEqualTo(10);
		JsonNode part = post(ROUTE + "discard", "{'topicFilter':'a/1'}").json();
		assertThat(part.path("message").asString()).startsWith("Nothing was done");
		assertThat(part.path("count").asInt()).isEqualTo(5);
		publish(11, 12, 11);
		assertRefused(post(ROUTE + "discard", "{'confirm':" + part.path("confirm") + "}"), "confirm");
		assertThat(post(ROUTE + "discard", "{'topicFilter':'a/1','confirm':" + part.path("confirm") + "}").status())
			.isEqualTo(202);
		await().until(() -> inbox().at("/operations/0/state").asString().equals("COMPLETED"));
		assertThat(inbox().at("/operations/0/done").asInt()).isEqualTo(5);
		assertThat(get(ROUTE + "backlog").json().path("messages")).hasSize(6);
		assertThat(this.context.getBean(MeterRegistry.class)
			.get("gobridge.mqtt.inbox.discarded")
			.tag("session", "default")
			.functionCounter()
			.count()).isEqualTo(5);
	}

	private void movesAStrandedBacklog() {
		register("elsewhere", "b", true);
		assertThat(post(ROUTE + "move", "{'targetRoute':'elsewhere'}").status()).isEqualTo(409);
		this.context.getBean(MqttRouteRegistry.class).unregister(ODD_ID).join();
		register("heir", "a/+", true);
		await().until(() -> get(ROUTE + "backlog").json().path("missing").asBoolean());
		assertThat(inbox().at("/routes/2/candidates").toString()).isEqualTo("[\"heir\"]");
		assertRefused(post(ROUTE + "move", "{'targetRoute':'elsewhere'}"), "targetRoute");
		assertRefused(post(ROUTE + "move", "{'targetRoute':'unknown'}"), "targetRoute");
		assertThat(post(ROUTE + "move", "{'targetRoute':'heir'}").status()).isEqualTo(202);
		await().until(() -> this.handled.size() == 6);
		assertThat(this.handled).containsExactlyInAnyOrder("0", "2", "4", "6", "8", "11");
		await().until(() -> inbox().at("/operations/1/state").asString().equals("COMPLETED"));
	}

	private void boundsPagesInBytes() {
		register("with/slash", "large", false);
		IntStream.range(0, 8).forEach((i) -> this.device.publish("large", 1, new byte[200_000]));
		String path = ROUTES + "-/backlog?route=with/slash";
		JsonNode page = await().until(() -> get(path).json(), (read) -> read.path("backlog").asInt() == 8);
		assertThat(page.path("messages")).hasSize(6);
		assertThat(post(ROUTES + "-/skip", "{'route':'with/slash','message':" + page.path("next") + "}").status())
			.isEqualTo(200);
		assertThat(get(path + "&after=" + page.path("next").asString()).json().path("messages")).hasSize(2);
	}

	private void refusesAnExportThatASanitizerChanges() {
		this.device.publish("large", 1, "secret");
		String export = ROUTES + "-/backlog?route=with/slash&format=lines";
		HttpAnswer refused = await().until(() -> get(export + "&values=required"), (answer) -> answer.status() == 403);
		assertThat(refused.body()).contains("SanitizingFunction");
		assertThat(get(export).body().lines()).hasSize(8).noneMatch((line) -> line.contains("secret"));
	}

	private void discardsDuringAnOutage() {
		this.outage = true;
		this.handled.clear();
		register("waiting", "waiting", true);
		IntStream.range(0, 500).forEach((i) -> this.device.publish("waiting", 1, "old"));
		String discard = ROUTES + "waiting/discard";
		await().until(() -> get("mqtt/default").body().contains("OUTAGE"));
		JsonNode counted = await().until(() -> post(discard, "{}").json(),
				(answer) -> answer.path("count").asInt() == 500);
		this.device.publish("waiting", 1, "later");
		assertThat(post(discard, "{'confirm':" + counted.path("confirm") + "}").status()).isEqualTo(202);
		this.outage = false;
		await().atMost(Duration.ofMinutes(1)).until(() -> this.handled.contains("later"));
		// The first old message escapes the discard if the route was just retrying it.
		assertThat(this.handled).hasSizeLessThanOrEqualTo(2);
		await().until(() -> !get("mqtt/default").json().path("degraded").toString().contains("OUTAGE"));
	}

	private void namesTheKeyOfTheInbox() {
		this.context.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder("plain").session("plain").topic("c").handler((delivery) -> {
			}).build());
		for (HttpAnswer answer : List.of(get("mqtt/plain/routes/plain/backlog"),
				post("mqtt/plain/routes/plain/discard", "{}"))) {
			assertThat(answer.status()).isEqualTo(409);
			assertThat(answer.body()).contains("gobridge.mqtt.sessions.plain.preset=resilient");
		}
	}

	private void run(AbstractApplicationContextRunner<?, ?, ?> runner, String showValues, Runnable test) {
		runner.withUserConfiguration(Application.class)
			.withBean(SanitizingFunction.class,
					() -> (data) -> "secret".equals(data.getValue()) ? data.withSanitizedValue() : data)
			.withInitializer(new ServerPortInfoApplicationContextInitializer())
			.withPropertyValues("server.port=0", "server.address=127.0.0.1",
					"management.endpoints.web.exposure.include=mqtt",
					"management.endpoint.mqtt.show-values=" + showValues, "gobridge.mqtt.client-id=operated",
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.inbox.enabled=true",
					"gobridge.mqtt.store.path=" + this.folder, "gobridge.mqtt.sessions.plain.client-id=plain",
					"gobridge.mqtt.sessions.plain.url=" + this.broker.url(),
					"gobridge.mqtt.sessions.plain.inbox.enabled=false")
			.run((context) -> {
				this.context = context;
				this.port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
				register(ODD_ID, "a/#", false);
				publish(0, 10, 10);
				test.run();
			});
	}

	private void register(String id, String topic, boolean running) {
		this.context.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder(id).topic(topic).autoStartup(running).handler(this::handle).build());
		await().until(() -> get("mqtt/default").json()
			.at("/reconcile/subscriptions")
			.valueStream()
			.anyMatch((known) -> known.path("filter").asString().equals(topic) && known.path("grantedQos").isNumber()));
	}

	private void handle(MqttDelivery delivery) throws ConnectException {
		if (this.outage) {
			throw new ConnectException("Connection refused");
		}
		this.handled.add(new String(delivery.payload(), StandardCharsets.UTF_8));
	}

	private void publish(int from, int to, int backlog) {
		IntStream.range(from, to).forEach((i) -> this.device.publish("a/" + i % 2, 1, Integer.toString(i)));
		await().until(() -> get(ROUTE + "backlog").json().path("backlog").asInt() == backlog);
	}

	private static void assertRefused(HttpAnswer answer, String field) {
		assertThat(answer.status()).as(field).isEqualTo(400);
		assertThat(answer.body()).contains("'" + field + "'");
	}

	private JsonNode inbox() {
		return get("mqtt/default").json().path("inbox");
	}

	private HttpAnswer get(String path) {
		return HttpAnswer.to(this.port, "GET", path, null, null);
	}

	private HttpAnswer post(String path, String body) {
		return HttpAnswer.to(this.port, "POST", path, "application/json", body.replace('\'', '"'));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(
			exclude = { DataSourceAutoConfiguration.class, TomcatReactiveWebServerAutoConfiguration.class })
	static class Application {

	}

}
