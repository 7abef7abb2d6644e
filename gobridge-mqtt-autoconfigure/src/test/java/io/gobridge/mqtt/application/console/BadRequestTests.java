package io.gobridge.mqtt.application.console;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.TestDeadLetters;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A bad request to an operation on backlogs or dead letters gets 400 with the field's
 * name, and changes nothing. The endpoints are mapped to custom paths.
 */
@Timeout(300)
@Tag("slow")
@Tag("promise")
@EnabledIfMosquitto
class BadRequestTests {

	private static final String ROUTE = "broker/default/routes/held/";

	private static final List<String> NO_STRINGS = List.of("{}", "{'a':'b'}", "[]", "['a']", "1", "1.5", "true",
			"null");

	private static final int MAX_PAYLOAD_SIZE = 256 * 1024;

	private final SoftAssertions softly = new SoftAssertions();

	private final List<Integer> redrivenSizes = new CopyOnWriteArrayList<>();

	@TempDir
	Path folder;

	private int port;

	@ParameterizedTest
	@EnumSource
	void namesTheFieldAndChangesNothing(WebStack stack) throws Exception {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient peer = TestClient.connect(broker.port())) {
			stack.runnerWithManagementPort(this.folder)
				.withPropertyValues("gobridge.mqtt.auto-startup=true", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.inbox.enabled=true",
						"gobridge.mqtt.session.max-payload-size=" + MAX_PAYLOAD_SIZE,
						"management.endpoints.web.exposure.include=*,mqtt,mqttdeadletters",
						"management.endpoints.web.path-mapping.mqtt=broker",
						"management.endpoints.web.path-mapping.mqttdeadletters=letters",
						"management.endpoint.mqttdeadletters.show-values=always")
				.run((context) -> {
					this.port = WebStack.url(context, "/").getPort();
					MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
					for (String id : List.of("held", "running")) {
						routes.register(MqttRouteDefinition.builder(id)
							.topic(id + "/#")
							.handler((delivery) -> this.redrivenSizes.add(delivery.payload().length))
							.build());
					}
					MqttSession session = context.getBean(MqttSession.class);
					awaitActive(session);
					session.reconcile().join();
					routes.pause("held").join();
					peer.publish("held/1", 1, "waits");
					await().until(() -> backlog() == 1);
					DeadLetterStore store = context.getBean(SessionStores.class).deadLetters().get(0);
					String redrive = redriveOfNewLetter(store);

					badReads();
					badBacklogChanges();
					badCorrectionsAndRuns(redrive);
					this.softly.assertAll();
					assertThat(backlog()).isOne();
					assertThat(store.count()).isOne();
					assertThat(this.redrivenSizes).isEmpty();

					// The JSON escapes make the body six times as large as the payload,
					// far beyond the limit of WebFlux's codecs.
					assertThat(post(redrive, "{'payload':'" + "\\u0001".repeat(MAX_PAYLOAD_SIZE) + "'}").status())
						.isEqualTo(200);
					assertThat(post(redriveOfNewLetter(store), "{'payload':'','targetRoute':null}").status())
						.isEqualTo(200);
					assertThat(this.redrivenSizes).containsExactly(MAX_PAYLOAD_SIZE, 0);
					assertThat(post("letters", "{'action':'delete','route':'5','rate':50}").status()).isEqualTo(202);
					assertThat(get(ROUTE + "backlog?_=1").json().has("warning")).isFalse();
					String id = get(ROUTE + "backlog").json().at("/messages/0/id").asString();
					assertThat(post(ROUTE + "skip", "{'message':" + id + "}").status()).isEqualTo(200);
				});
		}
	}

	private void badReads() {
		for (String query : List.of("limit=many", "limit=0", "limit=99999999999", "limit=1&limit=2", "after=x",
				"olderThan=yesterday", "olderThan=2026-05-01", "olderThan=1700000000", "topicFilter=a/%23/b",
				"topicFilter=a&topicFilter=b", "format=csv", "format=lines&values=all", "format=lines&topic=a",
				"before=1")) {
			assertRefusedRead(ROUTE + "backlog", query);
		}
		for (String query : List.of("code=NOPE", "from=yesterday", "until=1", "topicFilter=a/%23/b", "without=topic",
				"exceptionClass=a&exceptionClass=b", "route=a&route=b")) {
			assertRefusedRead("letters", query);
			assertRefusedRead("letters/summary", query);
		}
		assertRefusedRead("letters/summary", "exception=a");
		assertRefusedRead("letters", "limit=many");
		assertRefusedRead("letters", "format=lines&values=all");
	}

	private void badBacklogChanges() {
		for (String value : NO_STRINGS) {
			// The number 1 is a valid message id, so -1 is sent instead.
			assertRefused(ROUTE + "skip", "'message':" + ("1".equals(value) ? "-1" : value));
			assertRefused(ROUTE + "move", "'targetRoute':" + value);
			assertRefused(ROUTE + "discard", "'topicFilter':" + value);
			assertRefused(ROUTE + "discard", "'olderThan':" + value);
		}
		for (String field : List.of("'topicFilter':''", "'topicFilter':'a/#/b'", "'olderThan':''",
				"'olderThan':'yesterday'", "'topic':'a'", "'message':'1'", "'confirm':['a']", "'topicFilter':a",
				"'topicFilter':'a','topicFilter':'b'", "'session':'other'")) {
			assertRefused(ROUTE + "discard", field);
		}
		for (String field : List.of("'message':''", "'message':'first'", "'id':'1'", "'topicFilter':'a'")) {
			assertRefused(ROUTE + "skip", field);
		}
		assertRefused(ROUTE + "move", "'target':'running'");
		assertRefused(ROUTE + "pause", "'action':'discard'");
		assertNames("message", post(ROUTE + "skip", "{}"), "no message");
		assertNames("targetRoute", post(ROUTE + "move", "{}"), "no target");
	}

	private void badCorrectionsAndRuns(String redrive) {
		for (String value : NO_STRINGS) {
			assertRefused(redrive, "'payload':" + value);
			assertRefused(redrive, "'payloadEncoding':" + value + ",'payload':'a'");
			assertRefused("letters", "'exceptionClass':" + value + ",'action':'delete','route':'running'");
		}
		assertRefused(redrive, "'payloadEncoding':'hex','payload':'a'");
		assertRefused(redrive, "'body':'a'");
		assertRefused(redrive, "'targetRoute':['running']");
		assertRefused("letters", "'route':{},'action':'delete'");
		assertRefused("letters", "'route':5,'action':'delete'");
		assertRefused("letters", "'route':'a','route':null,'session':'s','action':'delete'");
		assertRefused("letters", "'rate':1.5,'action':'delete'");
		assertRefused(redrive, "'payload':'" + "a".repeat(MAX_PAYLOAD_SIZE + 1) + "'");
		assertRefused(redrive, "'payload':'" + "a".repeat(20 * MAX_PAYLOAD_SIZE) + "'");
	}

	/**
	 * Asserts that the GET is refused with a message that names the query's last
	 * parameter.
	 */
	private void assertRefusedRead(String path, String query) {
		assertNames(query.substring(query.lastIndexOf('&') + 1).split("=")[0], get(path + "?" + query),
				path + "?" + query);
	}

	/**
	 * Asserts that the POST is refused with a message that names the body's first field.
	 */
	private void assertRefused(String path, String fields) {
		assertNames(fields.split("'")[1], post(path, "{" + fields + "}"),
				path + " " + fields.substring(0, Math.min(fields.length(), 60)));
	}

	private void assertNames(String field, HttpAnswer answer, String request) {
		this.softly.assertThat(answer.status() + " " + answer.body())
			.as(request)
			.matches("400 \\{\"message\":\"[^\"]*\\b" + field + "\\b.*")
			.doesNotContain("\"count\"");
	}

	private static String redriveOfNewLetter(DeadLetterStore store) {
		DeadLetter letter = TestDeadLetters.of("default", "running", "running/1", 1);
		store.write(letter).join();
		return "letters/" + letter.id() + "/redrive";
	}

	private int backlog() {
		return get(ROUTE + "backlog").json().path("messages").size();
	}

	private HttpAnswer get(String path) {
		return HttpAnswer.to(this.port, "GET", path, null, null);
	}

	private HttpAnswer post(String path, String body) {
		return HttpAnswer.to(this.port, "POST", path, "application/json", body.replace('\'', '"'));
	}

}
