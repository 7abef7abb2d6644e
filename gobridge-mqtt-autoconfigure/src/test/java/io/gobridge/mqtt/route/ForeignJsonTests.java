package io.gobridge.mqtt.route;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.alibaba.fastjson2.annotation.JSONField;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.annotations.SerializedName;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.converter.GsonMessageConverter;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.test.util.ReflectionTestUtils;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests sending and receiving payloads that use the tree types or annotations of JSON
 * libraries other than Jackson 3.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ForeignJsonTests {

	private static final String JSON = "{\"open\":[true,null,1.5,\"é\",{\"id\":9007199254740993}]}";

	private static final String WIND = "{\"wind_speed\":12.5,\"site\":\"roof\"}";

	@AutoClose
	private static PayloadApplication application;

	private final ApplicationContextRunner runner = TestApplication.runner(JacksonAutoConfiguration.class)
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:1", "gobridge.mqtt.client-id=trees",
				"gobridge.mqtt.auto-startup=false");

	@BeforeAll
	static void start() {
		application = new PayloadApplication(List.of());
	}

	static List<Object> trees() throws Exception {
		return List.of(new ObjectMapper().readTree(JSON), JsonParser.parseString(JSON), new org.json.JSONObject(JSON),
				com.alibaba.fastjson.JSON.parseObject(JSON), com.alibaba.fastjson2.JSON.parseObject(JSON));
	}

	@ParameterizedTest
	@MethodSource("trees")
	void aTreeIsWrittenAsItsJsonWhereverItStands(Object tree) {
		this.runner.run((context) -> {
			assertThat(write(context, tree)).isEqualTo(JSON);
			assertThat(write(context, new Box<>(Map.of("a", List.of(Optional.of(tree), 1)))))
				.isEqualTo("{\"value\":{\"a\":[" + JSON + ",1]}}");
			assertThat(write(context, JsonMapper.shared().createArrayNode().addPOJO(tree))).isEqualTo("[" + JSON + "]");
		});
	}

	@Test
	void leavesOfATreeAreWrittenAlsoByASubclassOfTheMapper() {
		this.runner.withBean(OwnMapper.class)
			.run((context) -> assertThat(write(context,
					List.of(new TextNode("on"), MissingNode.getInstance(), JsonParser.parseString("1.10"))))
				.isEqualTo("[\"on\",null,1.10]"));
	}

	@Test
	void javaObjectsInATreeOfJackson2AreWrittenByTheApplicationsMapper() {
		ObjectNode tree = JsonNodeFactory.instance.objectNode().put("id", 1).putPOJO("at", Instant.EPOCH);
		tree.putArray("more").addPOJO(new JsonObject()).addPOJO(null).addRawValue(new RawValue("[2]"));
		this.runner.run((context) -> assertThat(write(context, tree))
			.isEqualTo("{\"id\":1,\"at\":\"1970-01-01T00:00:00Z\",\"more\":[{},null,[2]]}"));
	}

	@Test
	void aTreeThatIsNoJsonFailsAndNamesItsLibrary() {
		this.runner.run((context) -> {
			assertThatThrownBy(() -> write(context, new Box<>(new JsonPrimitive(Double.NaN))))
				.hasMessageContaining("tree of Gson");
			assertThatThrownBy(
					() -> write(context, JsonNodeFactory.instance.objectNode().putRawValue("at", new RawValue("noon"))))
				.hasMessageContaining("tree of Jackson 2");
		});
	}

	@Test
	@EnabledIfMosquitto
	void aDeviceGetsTheJsonOfATreeInAPublishADurablePublishAndAReply(@TempDir Path store) {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			device.subscribe("valve/#", 1);
			this.runner.withBean(Responder.class)
				.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.auto-startup=true",
						"gobridge.mqtt.publish.outbox.store=embedded", "gobridge.mqtt.store.path=" + store)
				.run((context) -> {
					awaitActive(context);
					MqttOperations mqtt = context.getBean(MqttOperations.class);
					mqtt.publish("valve/plain", new ObjectMapper().readTree(JSON));
					mqtt.publishDurably("valve/durable", new ObjectMapper().readTree(JSON));
					device.publish("questions", 1, JSON);
					await().until(() -> device.count() == 3);
					assertThat(device.messages()).extracting(TestClient.Received::payload).containsOnly(JSON);
				});
		}
	}

	@Test
	void theApplicationsSerializerOfATreeWins() {
		SimpleModule module = new SimpleModule().addSerializer(JsonElement.class, ToStringSerializer.instance);
		this.runner.withBean(SimpleModule.class, () -> module)
			.run((context) -> assertThat(write(context, new JsonObject())).isEqualTo("\"{}\""));
	}

	@Test
	void theApplicationsConverterWinsWithoutAWarning(CapturedOutput output) throws Exception {
		try (PayloadApplication own = new PayloadApplication(List.of(GsonMessageConverter.class))) {
			assertThat(own.read(JsonObject.class, json(JSON))).isEqualTo(JsonParser.parseString(JSON));
			assertThat(own.read(Gust.class, json(WIND))).isEqualTo(new Gust(12.5));
		}
		this.runner.withBean(GsonMessageConverter.class)
			.run((context) -> assertThat(write(context, new Gust(12.5))).isEqualTo("{\"wind_speed\":12.5}"));
		assertThat(output).doesNotContain("@SerializedName");
	}

	static Stream<Arguments> unreadableTrees() {
		return Stream.of(arguments(JsonNode.class, JSON, "Jackson 2"), arguments(ObjectNode.class, JSON, "Jackson 2"),
				arguments(ArrayNode.class, "[1]", "Jackson 2"), arguments(JsonElement.class, JSON, "Gson"),
				arguments(JsonObject.class, JSON, "Gson"), arguments(JsonArray.class, "[1]", "Gson"),
				arguments(org.json.JSONObject.class, JSON, "org.json"));
	}

	@ParameterizedTest
	@MethodSource("unreadableTrees")
	void receivingATreeFailsAndNamesItsLibrary(Class<?> tree, String payload, String library) {
		assertThatThrownBy(() -> application.read(ResolvableType.forClassWithGenerics(Box.class, tree).getType(),
				json("{\"value\":" + payload + "}")))
			.hasMessageContaining("tree of " + library);
		assertThatThrownBy(() -> application.read(tree, json(payload))).isInstanceOf(MqttConversionException.class)
			.hasMessageContainingAll("tree of " + library, "tools.jackson.databind.JsonNode", "MessageConverter")
			.hasMessageNotContaining("open");
	}

	@Test
	void treesOfFastjsonAreReceivedAsMaps(CapturedOutput output) throws Exception {
		for (Class<?> tree : List.of(com.alibaba.fastjson.JSONObject.class, com.alibaba.fastjson2.JSONObject.class)) {
			assertThat(application.read(tree, json(JSON))).isInstanceOf(tree).hasToString(JSON);
		}
		assertThat(output).doesNotContain("Jackson 3 ignores");
	}

	@Test
	void aTreeThatThePayloadLacksIsNull() throws Exception {
		assertThat(application.read(ResolvableType.forClassWithGenerics(Box.class, JsonObject.class).getType(),
				json("{}")))
			.isEqualTo(new Box<>(null));
	}

	@Test
	void anIgnoredNamingStrategyNeedsNoWarning(CapturedOutput output) {
		assertThat(PayloadShapeTests.warnings(output,
				() -> assertThat(((Wind) application.read(Wind.class, json(WIND))).windSpeed).isEqualTo(12.5)))
			.isEmpty();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			{"gusts":{"value":[{"wind_speed":12.5}]}}  | Gson's @SerializedName on Gust.speed
			{"next":{"h":125}}                         | fastjson's @JSONField on Station.setHeight
			{"event":{"@type":"ForeignJsonTests$Rain","mm":12.5}} | fastjson 2's @JSONField on Rain.level
			""")
	void aMemberThatOnlyAnotherLibraryNamesIsRefused(String payload, String annotation) {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> application.read(Station.class, json(payload)))
			.withMessageContainingAll(annotation, "tools.jackson.databind.annotation")
			.withMessageNotContainingAny("12.5", "125");
	}

	@Test
	void aClassThatIsAnnotatedForBothJacksonsCausesNoWarning(CapturedOutput output) {
		assertThat(PayloadShapeTests.warnings(output,
				() -> assertThat(application.read(Both.class, json(WIND))).isEqualTo(new Both(12.5, "roof"))))
			.isEmpty();
	}

	@Test
	void publishingWarnsOnceOfAnIgnoredAnnotation(CapturedOutput output) {
		this.runner.run((context) -> assertThat(PayloadShapeTests.warnings(output, () -> {
			write(context, List.of(new Gust(1.0)));
			write(context, new Gust(2.0));
		})).singleElement(InstanceOfAssertFactories.STRING).contains("Gson's @SerializedName on Gust.speed"));
	}

	@Test
	void publishingWarnsOfAnIgnoredAnnotationOnAnEnumConstant(CapturedOutput output) {
		this.runner.run((context) -> assertThat(write(context, Power.ON)).isEqualTo("\"ON\""));
		assertThat(output).contains("Gson's @SerializedName on Power.ON");
	}

	private static String write(ApplicationContext context, Object payload) {
		MessageConverter converter = ReflectionTestUtils.invokeMethod(context.getBean("mqttPayloadConverters"),
				"outbound");
		return new String((byte[]) converter.toMessage(payload, null).getPayload(), StandardCharsets.UTF_8);
	}

	private static TestDelivery json(String payload) {
		return TestDelivery.of("dev/7/state", payload).withContentType("application/json");
	}

	static class OwnMapper extends JsonMapper {

	}

	static class Responder {

		@MqttRoute(id = "questions", topic = "questions")
		@SendTo("valve/reply")
		JsonNode answer(String question) throws Exception {
			return new ObjectMapper().readTree(question);
		}

	}

	record Box<T>(T value) {
	}

	record Gust(@SerializedName("wind_speed") Double speed) {
	}

	enum Power {

		@SerializedName("on")
		ON

	}

	@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
	static class Wind {

		public String site;

		public double windSpeed;

	}

	static class Station extends Wind {

		public Box<Gust[]> gusts;

		public Box<Map<String, ? extends Power>> power;

		public Event event;

		@JsonDeserialize(as = Station.class)
		public Station next;

		@com.alibaba.fastjson.annotation.JSONField(name = "h")
		public void setHeight(int height) {
		}

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
	@JsonSubTypes(@JsonSubTypes.Type(Rain.class))
	interface Event {

	}

	record Rain(@JSONField(name = "mm") Double level) implements Event {
	}

	@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
	@tools.jackson.databind.annotation.JsonNaming(tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
	record Both(double windSpeed, @JsonProperty("site") String place) {
	}

}
