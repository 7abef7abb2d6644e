package io.gobridge.mqtt.route;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.integration.MqttTemplateMessageHandler;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.json.JsonPayloadWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.GenericMessage;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Tests the type ids of the elements of a published collection, array or map. */
class PublishedTypeIdTests {

	private static final List<Command> COMMANDS = List.of(new Open(1), new Close(2));

	private static final String OPEN = "{\"type\":\"open\",\"valve\":1}";

	private static final String BOTH = "[" + OPEN + ",{\"type\":\"close\",\"valve\":2}]";

	static Stream<Arguments> containers() {
		return Stream.of(arguments(COMMANDS, BOTH), arguments(COMMANDS.toArray(), BOTH),
				arguments(Set.of(new Open(1)), "[" + OPEN + "]"),
				arguments(Map.of(7, new Open(1)), "{\"7\":" + OPEN + "}"),
				arguments(Map.of("all", List.of(COMMANDS)), "{\"all\":[" + BOTH + "]}"),
				arguments(Arrays.asList(null, "a", new Open(1), new Box(new Open(1))),
						"[null,\"a\"," + OPEN + ",{\"value\":{\"valve\":1}}]"),
				arguments(List.of(new Repeating(null)), "[{\"type\":\"repeating\"}]"),
				arguments(List.of(new Wrapped(1)), "[{\"wrapped\":{\"valve\":1}}]"),
				arguments(List.of(new External(1)), "[{\"@type\":\"external\",\"valve\":1}]"));
	}

	@ParameterizedTest
	@MethodSource("containers")
	void eachElementHasTheIdThatItsClassDeclares(Object payload, String json) {
		assertThat(write(JsonMapper.shared(), payload)).isEqualTo(json);
	}

	static Stream<Arguments> others() {
		Commands typed = new Commands();
		typed.addAll(COMMANDS);
		Filtered filtered = new Filtered();
		filtered.putAll(Map.of("secret", new Open(1), "shown", 2));
		return Stream
			.of(new Open(1), COMMANDS.toArray(Command[]::new), typed, filtered, new Box(COMMANDS), List.of(),
					List.of(new Box(1), Instant.EPOCH, new int[] { 1 }, new char[] { 'a' }), new String[] { "a" },
					Map.of("a", Map.of("b", 1.5)),
					List.of(new Existing("existing"), new Repeating("repeating"), new Coded(Code.CODED)))
			.map((payload) -> arguments(payload));
	}

	@ParameterizedTest
	@MethodSource("others")
	void otherPayloadsAreWrittenAsJacksonWritesThem(Object payload) {
		assertThat(write(JsonMapper.shared(), payload)).isEqualTo(JsonMapper.shared().writeValueAsString(payload));
	}

	@Test
	void theApplicationsSerializerAndDefaultTypingWin() {
		JsonMapper own = JsonMapper.builder()
			.addModule(new SimpleModule().addSerializer(ArrayList.class, ToStringSerializer.instance))
			.build();
		JsonMapper typing = JsonMapper.builder()
			.activateDefaultTyping(BasicPolymorphicTypeValidator.builder().build(), DefaultTyping.JAVA_LANG_OBJECT)
			.build();
		for (JsonMapper mapper : List.of(own, typing)) {
			assertThat(write(mapper, new ArrayList<>(COMMANDS)))
				.isEqualTo(mapper.writeValueAsString(new ArrayList<>(COMMANDS)));
		}
	}

	@Test
	void aMixInDeclaresAnIdToo() {
		assertThat(write(JsonMapper.builder().addMixIn(Box.class, Wrapped.class).build(), List.of(new Box(1))))
			.isEqualTo("[{\"wrapped\":{\"value\":1}}]");
	}

	@Test
	void aListThatContainsItselfFails() {
		List<Object> list = new ArrayList<>(COMMANDS);
		list.add(list);
		assertThatRuntimeException().isThrownBy(() -> write(JsonMapper.shared(), list)).withMessageContaining("depth");
	}

	@Test
	@Tag("slow")
	@EnabledIfMosquitto
	void aDeviceGetsTheIdsFromEachWayToPublish(@TempDir Path store) {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			device.subscribe("valve/#", 1);
			TestApplication.runner(JacksonAutoConfiguration.class)
				.withBean(Responder.class)
				.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.client-id=commands",
						"gobridge.mqtt.publish.outbox.store=embedded", "gobridge.mqtt.store.path=" + store)
				.run((context) -> {
					awaitActive(context);
					MqttOperations mqtt = context.getBean(MqttOperations.class);
					mqtt.publish("valve/plain", COMMANDS);
					mqtt.publishDurably("valve/durable", COMMANDS);
					MqttTemplateMessageHandler adapter = new MqttTemplateMessageHandler(mqtt, "valve/adapter");
					adapter.setBeanFactory(context);
					adapter.afterPropertiesSet();
					adapter.handleMessage(new GenericMessage<>(COMMANDS));
					device.publish("questions", 1, BOTH);
					await().until(() -> device.count() == 4);
					assertThat(device.messages()).extracting(TestClient.Received::payload).containsOnly(BOTH);

					mqtt.publish("valve/former", context.getBean(JsonMapper.class).writeValueAsBytes(COMMANDS));
					await().until(() -> device.count() == 5);
					assertThat(device.messages().getLast().payload()).isEqualTo("[{\"valve\":1},{\"valve\":2}]");
				});
		}
	}

	private static String write(JsonMapper mapper, Object payload) {
		return new String((byte[]) new JsonPayloadWriter(mapper).toMessage(payload, null).getPayload(),
				StandardCharsets.UTF_8);
	}

	static class Responder {

		@MqttRoute(id = "questions", topic = "questions")
		@SendTo("valve/reply")
		List<Command> answer(List<Command> commands) {
			return commands;
		}

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
	sealed interface Command {

	}

	@JsonTypeName("open")
	record Open(int valve) implements Command {
	}

	@JsonTypeName("close")
	record Close(int valve) implements Command {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
	@JsonTypeName("wrapped")
	record Wrapped(int valve) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY)
	@JsonTypeName("external")
	record External(int valve) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "type")
	record Existing(String type) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
	@JsonTypeName("repeating")
	record Repeating(@JsonInclude(JsonInclude.Include.NON_NULL) String type) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
	@JsonTypeName("coded")
	record Coded(Code type) {
	}

	enum Code {

		@JsonProperty("coded")
		CODED

	}

	record Box(Object value) {
	}

	static class Commands extends ArrayList<Command> {

	}

	@JsonIgnoreProperties("secret")
	static class Filtered extends HashMap<String, Object> {

	}

}
