package io.gobridge.mqtt.application.observability;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.TestDeadLetters;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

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
import org.springframework.context.annotation.Configuration;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

/**
 * Write and delete operations refuse arguments that they would otherwise ignore.
 */
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class EndpointArgumentsTests {

	@TempDir
	Path folder;

	private final List<String> handled = new CopyOnWriteArrayList<>();

	private int port;

	private CapturedOutput output;

	@BeforeEach
	void capture(CapturedOutput output) {
		this.output = output;
	}

	@Test
	void argumentsAreCheckedOnSpringMvc() {
		operate(new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new));
	}

	@Test
	void argumentsAreCheckedOnWebFlux() {
		operate(new ReactiveWebApplicationContextRunner(AnnotationConfigReactiveWebServerApplicationContext::new));
	}

	private void operate(AbstractApplicationContextRunner<?, ?, ?> runner) {
		try (ScriptedBroker broker = ScriptedBroker.run()) {
			runner.withUserConfiguration(Application.class)
				.withInitializer(new ServerPortInfoApplicationContextInitializer())
				.withPropertyValues("server.port=0", "server.address=127.0.0.1",
						"management.endpoints.web.exposure.include=mqtt,mqttdeadletters",
						"gobridge.mqtt.client-id=operated", "gobridge.mqtt.url=" + broker.autoRespond().url(),
						"gobridge.mqtt.store.path=" + this.folder)
				.run((context) -> {
					this.port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
					context.getBean(MqttRouteRegistry.class)
						.register(MqttRouteDefinition.builder("renamed")
							.topic("a/#")
							.handler((delivery) -> this.handled.add(delivery.topic()))
							.build());
					awaitActive(context);
					DeadLetterStore store = context.getBean(SessionStores.class).deadLetters().get(0);
					assertAll(() -> redrivesToATargetRoute(store), () -> boundsPagesInBytes(store),
							this::namesIgnoredFilters, () -> refusesBadArguments(store));
				});
		}
	}

	private void redrivesToATargetRoute(DeadLetterStore store) {
		for (String session : List.of("default", "former")) {
			String path = "mqttdeadletters/" + write(store, session, "a/" + session) + "/redrive";
			HttpAnswer refused = HttpAnswer.to(this.port, "POST", path, null, null);
			assertThat(refused.status()).isEqualTo(409);
			assertThat(refused.body()).contains("targetRoute", "[renamed]");
			assertThat(post(path, "{'targetRoute':'typo'}").body()).contains("FAILED", "typo", "[renamed]");
			assertThat(post(path, "{'targetRoute':'renamed'}").status()).isEqualTo(200);
		}
		write(store, "default", "a/bulk");
		String unmatched = write(store, "default", "b");
		assertThat(post("mqttdeadletters", "{'action':'redrive','route':'old','code':null,'targetRoute':'renamed'}")
			.status()).isEqualTo(202);
		await().until(() -> get("").path("run").path("state").asString().equals("COMPLETED"));
		assertThat(this.handled).containsExactly("a/default", "a/former", "a/bulk");
		assertThat(store.list(null, 10)).extracting(DeadLetterMetadata::id).containsExactly(unmatched);
	}

	private void boundsPagesInBytes(DeadLetterStore store) {
		List<String> written = IntStream.range(0, 110)
			.mapToObj((i) -> write(store, "long", "t".repeat(60_000)))
			.toList();
		List<String> listed = new ArrayList<>();
		String after = "0";
		while (after != null) {
			JsonNode page = get("?session=long&limit=1000&after=" + after);
			assertThat(page.path("deadLetters").size() * 60_000).as("bytes in a page").isLessThan(5_000_000);
			page.path("deadLetters").forEach((letter) -> listed.add(letter.path("id").asString()));
			after = page.path("next").isNull() ? null : page.path("next").asString();
		}
		assertThat(listed).isEqualTo(written);
	}

	private void namesIgnoredFilters() {
		JsonNode page = get("?rout=x&limit=1&code=");
		assertThat(page.path("deadLetters")).hasSize(1);
		assertThat(page.path("warning").asString("")).contains("[code, rout]", "route");
		assertThat(get("?_=1&access_token=t&limit=1").propertyNames()).contains("deadLetters")
			.doesNotContain("warning");
		HttpAnswer export = HttpAnswer.to(this.port, "GET", "mqttdeadletters?format=lines&session=default&no%0Acache=1",
				null, null);
		assertThat(export.status()).isEqualTo(200);
		assertThat(export.body()).contains("topic").doesNotContain("warning");
		assertThat(this.output).contains("[no?cache]");
	}

	private void refusesBadArguments(DeadLetterStore store) {
		String one = "mqttdeadletters/" + write(store, "default", "b");
		long stored = store.count();
		for (String field : List.of("'topic':'a/#'", "'id':'1'", "'before':'2020-01-01T00:00:00Z'", "'code':''",
				"'until':''", "'from':' '", "'route':''", "'route':null", "'Route':'r'", "'code':'NOPE'",
				"'until':'yesterday'", "'rate':''", "'security':'x'", "'targetRoute':'renamed'")) {
			assertRefused(post("mqttdeadletters", "{'action':'delete'," + field + "}"), field.split("'")[1]);
		}
		assertRefused(post("mqttdeadletters?topic=a", "{'action':'delete'}"), "topic");
		assertRefused(post("mqttdeadletters?route=a&route=b", "{'action':'delete'}"), "route");
		assertRefused(post("mqttdeadletters", "{'action':'redrive','topic':'a'}"), "topic");
		assertRefused(post("mqttdeadletters", "{}"), "action");
		assertRefused(post(one + "/redrive", "{'route':'renamed'}"), "route");
		assertRefused(HttpAnswer.to(this.port, "DELETE", one + "?dryRun=true", null, null), "dryRun");
		assertRefused(post("mqtt/default/purge", "{'confirm':'operated','url':'elsewhere'}"), "url");
		assertRefused(post("mqtt/default/purge", "{'confirm':'operated','broker':''}"), "broker");
		assertRefused(post("mqtt/default/reconcile", "{'force':true}"), "force");
		assertRefused(post("mqtt/default/routes/renamed/pause", "{'for':'5m'}"), "for");
		assertRefused(post("mqtt/default/ledger/baseline", "{'filters':'[]','filter':'a'}"), "filter");
		assertThat(store.count()).isEqualTo(stored);
		assertThat(post("mqttdeadletters", "{'action':'delete','route':'none','code':null}").status()).isEqualTo(202);
		// This deletion is refused until the previous bulk deletion has ended.
		await().until(() -> post("mqttdeadletters?_csrf=token", "{'action':'delete'}").status() == 202);
		await().until(() -> store.count() == 0);
	}

	private static void assertRefused(HttpAnswer answer, String field) {
		assertThat(answer.status()).as(field).isEqualTo(400);
		assertThat(answer.body()).contains("'" + field + "'");
	}

	private static String write(DeadLetterStore store, String session, String topic) {
		DeadLetter letter = TestDeadLetters.of(session, "old", topic, 1);
		store.write(letter).join();
		return letter.id();
	}

	private JsonNode get(String query) {
		return HttpAnswer.to(this.port, "GET", "mqttdeadletters" + query, null, null).json();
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
