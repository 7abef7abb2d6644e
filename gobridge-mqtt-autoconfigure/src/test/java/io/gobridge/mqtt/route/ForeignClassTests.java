package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.std.DateDeserializers;
import com.fasterxml.jackson.databind.deser.std.NullifyingDeserializer;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.datatype.jsr310.deser.DurationDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.LocalDateDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.LocalDateTimeDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.LocalTimeDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.key.LocalDateKeyDeserializer;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import jakarta.json.bind.adapter.JsonbAdapter;
import jakarta.json.bind.annotation.JsonbProperty;
import jakarta.json.bind.annotation.JsonbTypeAdapter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.StdConverter;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.convert.converter.Converter;
import org.springframework.messaging.converter.ProtobufMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests payload classes that were written or generated for another library. */
class ForeignClassTests {

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@AutoClose
	private static final PayloadApplication PREPARED = new PayloadApplication(
			List.of(OwnModule.class, CountConverter.class));

	@Test
	void jackson2sOwnDeserializersAreNotNeeded() {
		assertRead(APPLICATION, Standard.class, """
				{'at':'2026-07-01T16:15:00','day':'01.07.2026','hours':{'2026-07-01':'16:15'},'took':'PT2S',
				'seen':'1970-01-01T00:00:01Z','price':1.5}""",
				new Standard(LocalDateTime.of(2026, 7, 1, 16, 15), LocalDate.of(2026, 7, 1),
						Map.of(LocalDate.of(2026, 7, 1), LocalTime.of(16, 15)), Duration.ofSeconds(2), new Date(1000),
						new BigDecimal("1.5")));
	}

	@ParameterizedTest
	@ValueSource(
			classes = { Subclassed.class, Untyped.class, Nullified.class, Adapted.class, Priced.class, Scaled.class })
	void anotherDeserializerFailsTheStart(Class<?> type) {
		assertStartFails(APPLICATION, type, "ignores the deserializer", type.getSimpleName() + ".value",
				"MessageConverter");
	}

	@Test
	void aModuleOrMixInReplacesADeserializer() {
		assertRead(PREPARED, Priced.class, "{'value':150}", new Priced(new Money(150)));
		assertRead(PREPARED, Scaled.class, "{'value':215}", new Scaled(21.5));
	}

	@Test
	void aModuleForAllValuesOfAJdkTypeReplacesNoDeserializer() {
		assertStartFails(PREPARED, Nullified.class, "Nullified.value");
	}

	@Test
	void aMemberThatOnlyJsonbNamesIsRefused() {
		assertRefused(Gust.class, "{'wind_speed':12.5}", "JSON-B's @JsonbProperty on Gust.speed", "MessageConverter");
		assertRefused(Mast.class, "{'h':12.5}", "JSON-B's @JsonbProperty on Mast.setHeight");
	}

	@Test
	void jsonbDoesNotHarmAMemberThatJacksonKnows() {
		assertRead(APPLICATION, Gust.class, "{'speed':12.5,'site':'roof'}", new Gust(12.5));
		assertRead(APPLICATION, Shared.class, "{'wind_speed':12.5,'site':'roof','h':3}",
				new Shared(12.5, "roof", null));
	}

	@ParameterizedTest
	@ValueSource(classes = { Timestamp.class, Struct.class, Stamped.class, Event.class })
	void protocolBuffersWithoutAConverterFailTheStart(Class<?> type) {
		assertStartFails(APPLICATION, type, "Protocol Buffers", "MessageConverter");
	}

	@Test
	void aMessageConverterReadsProtocolBuffers() throws Exception {
		Timestamp sent = Timestamp.newBuilder().setSeconds(7).build();
		try (PayloadApplication application = new PayloadApplication(List.of(ProtobufMessageConverter.class))) {
			assertThat(application.convert(Timestamp.class,
					TestDelivery.of("dev/7/state", sent.toByteArray()).withContentType("application/x-protobuf")))
				.isEqualTo(sent);
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> application.convert(Timestamp.class, Carrier.cbor("{'seconds':7}")))
				.withMessageContainingAll("Protocol Buffers", "MessageConverter");
		}
	}

	@Test
	void aModuleMixInOrConverterReadsProtocolBuffers() throws Exception {
		assertRead(PREPARED, Stamped.class, "{'at':7}", new Stamped(Timestamp.newBuilder().setSeconds(7).build()));
		assertRead(PREPARED, com.google.protobuf.Duration.class, "{'seconds':7}",
				com.google.protobuf.Duration.newBuilder().setSeconds(7).build());
		assertThat(PREPARED.convert(Int32Value.class, "{'value':7}")).isEqualTo(Int32Value.of(7));
	}

	@Test
	void aClassThatJacksonDoesNotReadFailsNoStart() {
		assertRead(APPLICATION, Cached.class, "{'name':'hall','at':{'seconds':7},'day':1}",
				new Cached("hall", null, null, null, null));
	}

	@Test
	void anAbstractClassThatOnlyJackson2CanCreateFailsTheStart() {
		assertStartFails(APPLICATION, Immutable.class, "cannot create Immutable", "tools.jackson.databind.annotation");
	}

	@Test
	@Tag("slow")
	void lomboksBuilderForJackson2FailsTheStartIfItIsNeeded(@TempDir Path directory) throws Exception {
		try (URLClassLoader classes = compileWithLombok(directory, 2)) {
			for (String name : List.of("Built", "Forced")) {
				assertStartFails(APPLICATION, classes.loadClass(name), "cannot create " + name,
						"lombok.jacksonized.jacksonVersion += 3");
			}
			for (String name : List.of("Single", "Mutable", "Open", "Component")) {
				assertReadsRoom(classes.loadClass(name));
			}
			assertThat(APPLICATION.convert(classes.loadClass("Ping"), "{}")).hasToString("Ping()");
			assertThat(APPLICATION.convert(classes.loadClass("Named"), "'hall'")).asString().contains("room=hall");
		}
	}

	@Test
	@Tag("slow")
	void lomboksBuilderForJackson3IsUsed(@TempDir Path directory) throws Exception {
		try (URLClassLoader classes = compileWithLombok(directory, 2, 3)) {
			for (String name : List.of("Built", "Forced")) {
				assertReadsRoom(classes.loadClass(name));
			}
		}
	}

	@Test
	void theRefusalOfJsonInAStringSaysThatAStringWasSent() {
		String twice = "'{\\\"speed\\\":22.9}'";
		for (Class<?> type : List.of(Gust.class, Mast.class, Map.class, Gust[].class, Command.class)) {
			assertRefused(type, twice, "a string is not a valid", "encoded it twice");
		}
		assertRefused(Gust.class, "22.9", "a number is not a valid Gust");
		assertRefused(Command.class, "{'kind':'other'}", "type id is missing or unknown");
		assertRefused(Command.class, "{'by':'me'}", "type id is missing or unknown");
	}

	private static URLClassLoader compileWithLombok(Path directory, int... versions) throws Exception {
		Path source = Files.writeString(directory.resolve("Built.java"),
				"""
						import lombok.*;
						import lombok.extern.jackson.Jacksonized;

						@Value @Builder @Jacksonized class Built { String room; Integer floor; }
						@Value @Builder @Jacksonized class Single { String room; }
						@Value @Builder @Jacksonized class Ping { }
						@Value @Builder @Jacksonized @AllArgsConstructor class Open { String room; Integer floor; }
						@Value @Builder @Jacksonized @NoArgsConstructor(force = true)
						@AllArgsConstructor(access = AccessLevel.PRIVATE) class Forced { String room; Integer floor; }
						@Data @Builder @Jacksonized @NoArgsConstructor @AllArgsConstructor(access = AccessLevel.PRIVATE)
						class Mutable { String room; }
						@Value @Builder @Jacksonized class Named {
							String room; Integer floor;
							@com.fasterxml.jackson.annotation.JsonCreator static Named of(String text) { return new Named(text, 0); }
						}
						@Builder @Jacksonized record Component(String room) { }
						""",
				StandardCharsets.UTF_8);
		return Lombok.compile(source, versions);
	}

	private static void assertReadsRoom(Class<?> type) {
		Ways.atRoot(APPLICATION, type, "{'room':'hall'}")
			.allSatisfy((read) -> assertThat(read).asString().contains("room=hall"));
	}

	private static void assertRead(PayloadApplication application, Class<?> type, String json, Object expected) {
		Ways.atRoot(application, type, json).allSatisfy((read) -> assertThat(read).isEqualTo(expected));
	}

	private static void assertRefused(Class<?> type, String json, String... words) {
		Ways.atRoot(APPLICATION, type, json).areRefused(words).hide("12.5", "22.9");
	}

	static void assertStartFails(PayloadApplication application, Class<?> type, String... words) {
		Type list = Carrier.generic(List.class, type);
		assertThatThrownBy(() -> application.route((route) -> route.handler(type, (value, context) -> {
		}))).hasMessageContainingAll(words);
		assertThatThrownBy(() -> application.route((route) -> route.batchHandler(type, (values, contexts) -> {
		}))).hasMessageContainingAll(words);
		assertThatThrownBy(() -> application.route((route) -> route.contentType("application/cbor")
			.handler(ParameterizedTypeReference.forType(list), (value, context) -> {
			}))).hasMessageContainingAll(words);
	}

	record Standard(@JsonDeserialize(using = LocalDateTimeDeserializer.class) LocalDateTime at,
			@JsonDeserialize(using = LocalDateDeserializer.class) @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
			@JsonDeserialize(keyUsing = LocalDateKeyDeserializer.class,
					contentUsing = LocalTimeDeserializer.class) Map<LocalDate, LocalTime> hours,
			@JsonDeserialize(using = DurationDeserializer.class) Duration took,
			@JsonDeserialize(using = DateDeserializers.DateDeserializer.class) Date seen,
			@JsonDeserialize(using = NumberDeserializers.BigDecimalDeserializer.class) BigDecimal price) {
	}

	static class Custom extends LocalDateDeserializer {

	}

	record Subclassed(@JsonDeserialize(using = Custom.class) LocalDate value) {
	}

	record Untyped(@JsonDeserialize(using = LocalDateDeserializer.class) Object value) {
	}

	record Nullified(@JsonDeserialize(using = NullifyingDeserializer.class) String value) {
	}

	interface Tenths extends JsonbAdapter<Double, Integer> {

	}

	record Adapted(@JsonbTypeAdapter(Tenths.class) Double value) {
	}

	record Money(long cents) {
	}

	record Priced(@JsonDeserialize(using = Custom.class) Money value) {
	}

	record Scaled(@JsonDeserialize(using = Custom.class) Double value) {
	}

	interface ScaledMixIn {

		@tools.jackson.databind.annotation.JsonDeserialize(converter = FromTenths.class)
		Double value();

	}

	static class FromTenths extends StdConverter<Integer, Double> {

		@Override
		public Double convert(Integer tenths) {
			return tenths / 10.0;
		}

	}

	record Gust(@JsonbProperty("wind_speed") Double speed) {
	}

	static class Mast {

		double height;

		@JsonbProperty("h")
		public void setHeight(double height) {
			this.height = height;
		}

	}

	@JsonIgnoreProperties("h")
	record Shared(@JsonbProperty("wind_speed") @JsonProperty("wind_speed") double speed,
			@JsonbProperty("site") String site, @JsonbProperty("h") Double height) {
	}

	record Stamped(Timestamp at) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
	sealed interface Event {

	}

	record Started(List<Timestamp> at) implements Event {
	}

	@JsonIgnoreProperties("day")
	record Cached(String name, @JsonIgnore Event last,
			@JsonProperty(access = JsonProperty.Access.READ_ONLY) Timestamp at,
			@JsonDeserialize(using = Custom.class) LocalDate day,
			@JsonIgnore @JsonDeserialize(using = Custom.class) LocalDate next) {
	}

	@JsonDeserialize(as = Generated.class)
	interface Immutable {

	}

	record Generated(String room) implements Immutable {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
	@JsonSubTypes(@JsonSubTypes.Type(name = "stop", value = Stop.class))
	interface Command {

	}

	record Stop() implements Command {
	}

	@tools.jackson.databind.annotation.JsonDeserialize(builder = com.google.protobuf.Duration.Builder.class)
	interface DurationMixIn {

	}

	@tools.jackson.databind.annotation.JsonPOJOBuilder(withPrefix = "set")
	@JsonIgnoreProperties("unknownFields")
	interface DurationBuilderMixIn {

	}

	static class OwnModule extends SimpleModule {

		OwnModule() {
			add(Money.class, (parser) -> new Money(parser.getLongValue()));
			add(String.class, (parser) -> parser.getString().strip());
			add(Timestamp.class, (parser) -> Timestamp.newBuilder().setSeconds(parser.getLongValue()).build());
			setMixInAnnotation(Scaled.class, ScaledMixIn.class);
			setMixInAnnotation(com.google.protobuf.Duration.class, DurationMixIn.class);
			setMixInAnnotation(com.google.protobuf.Duration.Builder.class, DurationBuilderMixIn.class);
		}

		private <T> void add(Class<T> type, Function<JsonParser, T> reader) {
			addDeserializer(type, new ValueDeserializer<T>() {

				@Override
				public T deserialize(JsonParser parser, DeserializationContext context) {
					return reader.apply(parser);
				}

			});
		}

	}

	static class CountConverter implements Converter<String, Int32Value> {

		@Override
		public Int32Value convert(String json) {
			return Int32Value.of(JsonMapper.shared().readTree(json).get("value").asInt());
		}

	}

}
