package io.gobridge.mqtt.actuate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Principal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.Resource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link MqttDeadLettersEndpoint}.
 */
@Timeout(300)
class MqttDeadLettersEndpointTests {

	private static final JsonMapper JSON = JsonMapper.builder().build();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path temporary;

	@SuppressWarnings("NullAway.Init")
	private EmbeddedStore embedded;

	@SuppressWarnings("NullAway.Init")
	private EmbeddedStore other;

	@SuppressWarnings("NullAway.Init")
	private DeadLetterStore store;

	@SuppressWarnings("NullAway.Init")
	private DeadLetterStore otherStore;

	@SuppressWarnings("NullAway.Init")
	private MqttDeadLetters deadLetters;

	private final List<String> redriven = new ArrayList<>();

	private CompletableFuture<Void> handling = CompletableFuture.completedFuture(null);

	@BeforeEach
	void open() {
		this.embedded = new EmbeddedStore(this.temporary.resolve("one"));
		this.other = new EmbeddedStore(this.temporary.resolve("other"));
		this.store = new EmbeddedDeadLetterStore(this.embedded, 1000, "gobridge.mqtt.");
		this.otherStore = new EmbeddedDeadLetterStore(this.other, 100, "gobridge.mqtt.");
		this.deadLetters = FixedSessions.deadLetters(List.of(this.store, this.otherStore), Map.of("a", this::redrive),
				(filter) -> TopicFilter.of(filter)::matches, new SimpleAsyncTaskExecutor(), InstantSource.system(),
				System::nanoTime);
	}

	@AfterEach
	void close() {
		this.embedded.close();
		this.other.close();
	}

	@Test
	void listsAllStoresByTheTimeOfTheFailureInPages() {
		for (int second = 0; second < 5; second++) {
			((second % 2 == 0) ? this.store : this.otherStore).write(KeptMessage.deadLetter("a", second)).join();
		}
		JsonNode first = json(list(endpoint(), null, 2));
		assertThat(topics(first)).containsExactly("t/0", "t/1");
		JsonNode second = json(list(endpoint(), first.path("next").asString(), 2));
		assertThat(topics(second)).containsExactly("t/2", "t/3");
		JsonNode last = json(list(endpoint(), second.path("next").asString(), 2));
		assertThat(topics(last)).containsExactly("t/4");
		assertThat(last.path("next").isNull()).isTrue();
		assertThat(topics(json(list(endpoint(), null, null)))).hasSize(5);
		JsonNode entry = last.path("deadLetters").get(0);
		assertThat(entry.path("code").asString()).isEqualTo("HANDLER_FAILED");
		assertThat(entry.path("route").asString()).isEqualTo("route");
		assertThat(entry.path("exceptionClass").asString()).isEqualTo("java.lang.IllegalStateException");
		assertThat(entry.path("failedAt").asString()).isEqualTo("2026-05-01T10:15:34Z");
		assertThat(entry.has("payload")).isFalse();
	}

	@Test
	void refusesALimitThatIsNone() {
		assertThat(list(endpoint(), null, 0).getStatus()).isEqualTo(400);
		assertThat(list(endpoint(), null, 1001).getStatus()).isEqualTo(400);
	}

	@Test
	void showsNoValuesUnlessTheyMayBeShown() {
		DeadLetter deadLetter = write(1);
		JsonNode hidden = json(endpoint().show(SecurityContext.NONE, deadLetter.id()));
		assertThat(hidden.toString()).doesNotContain("hush", "AQID");
		assertThat(hidden.path("payload").asString()).isEqualTo("******");
		assertThat(hidden.path("correlationData").asString()).isEqualTo("******");
		assertThat(hidden.path("userProperties").get(0).path("name").asString()).isEqualTo("password");
		assertThat(hidden.path("userProperties").get(0).path("value").asString()).isEqualTo("******");
		assertThat(hidden.path("contentType").asString()).isEqualTo("text/plain");
		JsonNode shown = json(endpoint(Show.ALWAYS).show(SecurityContext.NONE, deadLetter.id()));
		assertThat(shown.path("payload").asString()).isEqualTo("hush");
		assertThat(shown.path("payloadEncoding").asString()).isEqualTo("utf-8");
		assertThat(shown.path("correlationData").asString()).isEqualTo("AQID");
		assertThat(shown.path("userProperties")).hasSize(3);
		assertThat(shown.path("messageExpiry").asString()).isEqualTo("PT1M30S");
	}

	@Test
	void showsTheFramesOfCausesToEverybodyAndTheirMessagesAsValues() {
		String id = write(DeadLetterCode.CONVERSION_FAILED, ValueFreeText.mark(new IllegalStateException("ours",
				new ArithmeticException("hush").initCause(ValueFreeText.mark(new Error("hush again"))))));
		JsonNode hidden = json(endpoint().show(SecurityContext.NONE, id)).path("causes");
		assertThat(hidden.findValuesAsString("message")).containsExactly("ours", "******", "******");
		assertThat(hidden.get(1).path("exceptionClass").asString()).isEqualTo("java.lang.ArithmeticException");
		assertThat(hidden.get(1).at("/frames/0").asString()).contains("(MqttDeadLettersEndpointTests.java:");
		assertThat(hidden.get(1).path("omittedFrames").asInt()).isPositive();
		JsonNode shown = json(endpoint(Show.ALWAYS).show(SecurityContext.NONE, id));
		assertThat(shown.path("causes").findValuesAsString("message")).containsExactly("ours", "hush", "hush again");
		assertThat(shown.path("masked").asBoolean()).isFalse();
	}

	@Test
	void aRecordIsMaskedIfASanitizerChangesOnlyAnInnerMessage() {
		String id = write(DeadLetterCode.HANDLER_FAILED, new IllegalStateException("outer", new Error("secret")));
		SanitizingFunction function = SanitizingFunction.sanitizeValue()
			.ifMatches((data) -> "exceptionMessage".equals(data.getKey()) && "secret".equals(data.getValue()));
		JsonNode shown = json(new MqttDeadLettersEndpoint(this.deadLetters, Duration.ofSeconds(5), List.of(function),
				Show.ALWAYS, Set.of())
			.show(SecurityContext.NONE, id));
		assertThat(shown.path("causes").findValuesAsString("message")).containsExactly("outer", "******");
		assertThat(shown.path("masked").asBoolean()).isTrue();
	}

	@Test
	void countsTheTopicsOfAllStores() {
		// The largest topic is that of neither store.
		List.of(1, 1, 1, 3, 3).forEach(this::write);
		List.of(2, 2, 2, 3, 3).forEach((second) -> this.otherStore.write(KeptMessage.deadLetter("a", second)).join());
		this.store.write(KeptMessage.deadLetter("b", 3)).join();
		assertThat(json(overview("topics", 1)).toString()).isEqualTo("""
				{"topics":[{"topic":"t/3","count":4}],"matching":10,"others":6}""");
		assertThat(json(overview("topics", null)).findValuesAsString("topic")).containsExactly("t/3", "t/1", "t/2");
		assertThat(overview("topics", 0).getStatus()).isEqualTo(400);
		assertThat(overview("topics", 1001).getStatus()).isEqualTo(400);
		assertThat(overview("summary", 1).getStatus()).isEqualTo(400);
	}

	private WebEndpointResponse<Object> overview(String name, @Nullable Integer limit) {
		return endpoint().show(SecurityContext.NONE, name, "a", null, null, null, null, null, null, null, limit);
	}

	private String write(DeadLetterCode code, Throwable failure) {
		DeadLetter deadLetter = DeadLetter.of(new KeptMessage("t", new byte[0], "a"), code, KeptMessage.AT)
			.exception(failure)
			.build();
		this.store.write(deadLetter).join();
		return deadLetter.id();
	}

	@Test
	void showsWhatIsNoTextInBase64() {
		DeadLetter deadLetter = KeptMessage.deadLetter("a", 1, new byte[] { (byte) 0xFF, 0 });
		this.store.write(deadLetter).join();
		JsonNode shown = json(endpoint(Show.ALWAYS).show(SecurityContext.NONE, deadLetter.id()));
		assertThat(shown.path("payload").asString()).isEqualTo("/wA=");
		assertThat(shown.path("payloadEncoding").asString()).isEqualTo("base64");
	}

	@Test
	void showsValuesToWhoeverHasTheRole() {
		DeadLetter deadLetter = write(1);
		MqttDeadLettersEndpoint endpoint = endpoint(Show.WHEN_AUTHORIZED);
		assertThat(json(endpoint.show(SecurityContext.NONE, deadLetter.id())).path("payload").asString())
			.isEqualTo("******");
		assertThat(json(endpoint.show(new User("operator"), deadLetter.id())).path("payload").asString())
			.isEqualTo("hush");
		assertThat(json(endpoint.show(new User("guest"), deadLetter.id())).path("payload").asString())
			.isEqualTo("******");
	}

	@Test
	void functionsOfTheApplicationSanitizeWhatIsShown() {
		DeadLetter deadLetter = write(1);
		SanitizingFunction function = SanitizingFunction.sanitizeValue().ifKeyContains("password");
		JsonNode shown = json(new MqttDeadLettersEndpoint(this.deadLetters, Duration.ofSeconds(5), List.of(function),
				Show.ALWAYS, Set.of())
			.show(SecurityContext.NONE, deadLetter.id()));
		assertThat(shown.path("userProperties").get(0).path("value").asString()).isEqualTo("******");
		assertThat(shown.path("userProperties").get(1).path("value").asString()).isEqualTo("1");
	}

	@Test
	void deletesWhatWasRedrivenAndHandled() {
		DeadLetter deadLetter = write(1);
		WebEndpointResponse<Object> response = endpoint().act(deadLetter.id(), "redrive");
		assertThat(response.getStatus()).isEqualTo(200);
		assertThat(json(response).path("redrive").asString()).isEqualTo("HANDLED");
		assertThat(this.redriven).containsExactly(deadLetter.id());
		assertThat(this.store.count()).isZero();
		assertThat(endpoint().act(deadLetter.id(), "redrive").getStatus()).isEqualTo(404);
	}

	@Test
	void keepsWhatWasNotHandled() {
		DeadLetter deadLetter = write(1);
		this.handling = CompletableFuture.failedFuture(new IllegalStateException("still broken"));
		WebEndpointResponse<Object> response = endpoint().act(deadLetter.id(), "redrive");
		assertThat(response.getStatus()).isEqualTo(409);
		assertThat(json(response).path("message").asString()).isEqualTo("The handler failed");
		assertThat(json(response).path("exceptionClass").asString()).isEqualTo("java.lang.IllegalStateException");
		assertThat(json(response).path("exceptionMessage").asString()).isEqualTo("******");
		assertThat(json(endpoint(Show.ALWAYS).act(deadLetter.id(), "redrive")).path("exceptionMessage").asString())
			.isEqualTo("still broken");
		assertThat(this.store.count()).isOne();
	}

	@Test
	void hidesWhatExceptionsSayAsItHidesValues() {
		DeadLetter deadLetter = write(1);
		assertThat(json(list(endpoint(), null, null)).toString()).doesNotContain("broken");
		assertThat(json(endpoint().show(SecurityContext.NONE, deadLetter.id())).path("exceptionMessage").asString())
			.isEqualTo("******");
		assertThat(json(list(endpoint(Show.ALWAYS), null, null)).toString()).contains("broken");
	}

	@Test
	void exportsLinesOfJson() throws IOException {
		for (int second = 0; second < 250; second++) {
			this.store.write(KeptMessage.deadLetter("a", second % 60)).join();
		}
		WebEndpointResponse<Object> response = endpoint(Show.ALWAYS).list(SecurityContext.NONE, null, null, null, "t/+",
				null, null, null, null, "lines", null, null, null);
		assertThat(response.getContentType()).hasToString("application/x-ndjson");
		assertThat(response.getBody()).isInstanceOf(Resource.class);
		List<String> lines = ((Resource) response.getBody()).getContentAsString(StandardCharsets.UTF_8)
			.lines()
			.toList();
		assertThat(lines).hasSize(250).allSatisfy((line) -> {
			assertThat(JSON.readTree(line).path("payload").asString()).isEqualTo("hush");
			assertThat(JSON.readTree(line).path("failedAt").asString()).startsWith("2026-05-01T10:");
		});
		assertThat(endpoint()
			.list(SecurityContext.NONE, null, null, null, null, null, null, null, null, "csv", null, null, null)
			.getStatus()).isEqualTo(400);
	}

	@Test
	void goesThroughManyAndSaysHowFarItIs() {
		write(1);
		write(2);
		assertThat(many("redrive", "t/2", null).getStatus()).isEqualTo(202);
		await().until(() -> run().path("state").asString().equals("COMPLETED"));
		assertThat(run().path("succeeded").asInt()).isOne();
		assertThat(run().path("filter").path("topicFilter").asString()).isEqualTo("t/2");
		assertThat(topics(json(list(endpoint(), null, null)))).containsExactly("t/1");
		this.handling = new CompletableFuture<>();
		assertThat(many("redrive", null, 5).getStatus()).isEqualTo(202);
		assertThat(many("delete", null, null).getStatus()).isEqualTo(409);
		this.handling.complete(null);
		assertThat(many("stop", null, null).getStatus()).isEqualTo(202);
		await().until(() -> !run().path("endedAt").isNull());
		for (WebEndpointResponse<Object> refused : List.of(many("delete", "a/#/b", null), many("delete", null, 0),
				many("explode", null, null))) {
			assertThat(refused.getStatus()).isEqualTo(400);
		}
	}

	private WebEndpointResponse<Object> many(String action, @Nullable String topicFilter, @Nullable Integer rate) {
		return endpoint().actOnMany(SecurityContext.NONE, action, null, null, null, topicFilter, null, null, rate, null,
				null, null);
	}

	private JsonNode run() {
		return json(list(endpoint(), null, null)).path("run");
	}

	@Test
	void keepsWhatNoSessionOfThisApplicationHasReceived() {
		DeadLetter deadLetter = KeptMessage.deadLetter("elsewhere", 1);
		this.store.write(deadLetter).join();
		WebEndpointResponse<Object> response = endpoint().act(deadLetter.id(), "redrive");
		assertThat(response.getStatus()).isEqualTo(409);
		assertThat(json(response).path("message").asString()).contains("'elsewhere'");
	}

	@Test
	void doesNotWaitForeverAndDeletesWhatIsHandledInTheEnd() {
		DeadLetter deadLetter = write(1);
		this.handling = new CompletableFuture<>();
		MqttDeadLettersEndpoint endpoint = new MqttDeadLettersEndpoint(this.deadLetters, Duration.ofMillis(20),
				List.of(), Show.NEVER, Set.of());
		assertThat(endpoint.act(deadLetter.id(), "redrive").getStatus()).isEqualTo(202);
		assertThat(endpoint.act(deadLetter.id(), "redrive").getStatus()).as("a second one meanwhile").isEqualTo(409);
		assertThat(this.redriven).hasSize(1);
		assertThat(this.store.count()).isOne();
		this.handling.complete(null);
		await().until(() -> this.store.count() == 0);
	}

	@Test
	void deletes() {
		DeadLetter deadLetter = write(1);
		assertThat(endpoint().delete(deadLetter.id()).getStatus()).isEqualTo(204);
		assertThat(endpoint().delete(deadLetter.id()).getStatus()).isEqualTo(404);
		assertThat(this.store.count()).isZero();
	}

	@Test
	void doesNotKnowOtherActionsAndIdentifiers() {
		DeadLetter deadLetter = write(1);
		assertThat(endpoint().act(deadLetter.id(), "forget").getStatus()).isEqualTo(404);
		assertThat(endpoint().act("unknown", "redrive").getStatus()).isEqualTo(404);
		assertThat(endpoint().show(SecurityContext.NONE, "unknown").getStatus()).isEqualTo(404);
	}

	@Test
	void saysThatAStoreCanNotBeRead() {
		this.embedded.close();
		assertThat(list(endpoint(), null, null).getStatus()).isEqualTo(503);
		assertThat(json(endpoint().show(SecurityContext.NONE, "a")).path("message").asString()).contains("is closed");
		assertThat(endpoint().delete("a").getStatus()).isEqualTo(503);
	}

	@Test
	void doesNotHandAPartOfAPayloadToAHandler() {
		DeadLetter half = KeptMessage.deadLetter("a", 1).smaller();
		assertThat(half).isNotNull();
		this.store.write(half).join();
		assertThat(json(endpoint().show(SecurityContext.NONE, half.id())).path("payloadCut").asBoolean()).isTrue();
		WebEndpointResponse<Object> response = endpoint().act(half.id(), "redrive");
		assertThat(response.getStatus()).isEqualTo(409);
		assertThat(json(response).path("message").asString()).contains("of 4 bytes");
		assertThat(this.redriven).isEmpty();
	}

	private DeadLetter write(int second) {
		DeadLetter deadLetter = KeptMessage.deadLetter("a", second);
		this.store.write(deadLetter).join();
		return deadLetter;
	}

	private CompletableFuture<Void> redrive(DeadLetter deadLetter) {
		this.redriven.add(deadLetter.id());
		return this.handling;
	}

	private MqttDeadLettersEndpoint endpoint() {
		return endpoint(Show.NEVER);
	}

	private MqttDeadLettersEndpoint endpoint(Show showValues) {
		return new MqttDeadLettersEndpoint(this.deadLetters, Duration.ofSeconds(10), List.of(), showValues,
				Set.of("operator"));
	}

	private static WebEndpointResponse<Object> list(MqttDeadLettersEndpoint endpoint, @Nullable String after,
			@Nullable Integer limit) {
		return endpoint.list(SecurityContext.NONE, null, null, null, null, null, null, after, limit, null, null, null,
				null);
	}

	private static JsonNode json(WebEndpointResponse<Object> response) {
		return JSON.valueToTree(Objects.requireNonNull(response.getBody()));
	}

	private static List<String> topics(JsonNode page) {
		return page.path("deadLetters").valueStream().map((entry) -> entry.path("topic").asString()).toList();
	}

	/**
	 * Somebody with a role.
	 *
	 * @param role the role
	 */
	private record User(String role) implements SecurityContext {

		@Override
		public @Nullable Principal getPrincipal() {
			return () -> "somebody";
		}

		@Override
		public boolean isUserInRole(String role) {
			return this.role.equals(role);
		}

	}

}
