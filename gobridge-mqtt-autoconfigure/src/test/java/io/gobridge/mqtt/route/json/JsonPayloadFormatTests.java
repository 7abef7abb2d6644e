package io.gobridge.mqtt.route.json;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.gobridge.mqtt.route.PayloadFormat;
import io.gobridge.mqtt.route.PayloadFormat.Decoder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.io.InputDecorator;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.deser.UnresolvedForwardReference;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.StringDeserializer;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests of {@link JsonPayloadFormat}: whatever comes before a payload, the answer is that
 * of Jackson with a parser for this payload alone.
 */
class JsonPayloadFormatTests {

	private static final List<byte[]> PAYLOADS = payloads();

	@ParameterizedTest
	@EnumSource
	void readsEachPayloadLikeJacksonWhateverCameBefore(Mapper mapper) {
		JsonPayloadFormat format = new JsonPayloadFormat(mapper.mapper);
		Map<Type, Decoder> decoders = new HashMap<>();
		List<byte[]> order = new ArrayList<>(PAYLOADS);
		for (int round = 0; round < 30; round++) {
			Collections.shuffle(order, new Random(round));
			for (byte[] payload : order) {
				for (Class<?> type : List.of(Reading.class, JsonNode.class, Object.class)) {
					Decoder decoder = decoders.computeIfAbsent(type, format::decoder);
					assertThat(result(format, () -> decoder.decode(payload)))
						.as("round %d, %s from %s", round, type.getSimpleName(), new String(payload))
						.isEqualTo(result(format, () -> mapper.mapper.readerFor(type).readValue(payload)));
				}
			}
		}
	}

	private static @Nullable Object result(PayloadFormat format, Callable<@Nullable Object> decoding) {
		try {
			return decoding.call();
		}
		catch (Exception ex) {
			// Jackson alone names no property for a syntax error behind a value.
			return (ex instanceof StreamReadException) ? format.describe(ex).replaceAll(" at property '.*'", "")
					: format.describe(ex);
		}
	}

	private static List<byte[]> payloads() {
		List<byte[]> payloads = new ArrayList<>();
		for (String text : List.of("{\"celsius\":21.5,\"unit\":\"C\"}", "{\"unit\":\"Zoë ☃ \uD83C\uDF21 \\u00e9\"}",
				"{\"celsius\":1}  \r\n\t", " {\"celsius\":1}", "{}", "[]", "[1]", "[1,[2,{\"a\":[]}]]",
				"{\"celsius\":1", "{\"celsius\":{\"a\":1}", "{\"unit\":\"}", "{\"celsius\":\"warm\"}",
				"{\"celsius\":1,\"celsius\":2}", "{'celsius':1}", "{\"celsius\":1 /* } */ }", "{\"celsius\":1} // }",
				"{\"celsius\":NaN}", "{\"Reading\":{\"celsius\":3}}", "{\"unknown\":{\"a\":[1,2,{}]}}", "[1,2}", "{]",
				"}", "{\n\n  \"celsius\": x\n}", "null", "true", "21", "\"}\"", " ",
				"{\"unit\":\"" + "x".repeat(4080) + "\"}", "{\"unit\":\"" + "x".repeat(9000) + "\"}",
				"{\"unit\":\"" + "é".repeat(2000) + "\"}", "[".repeat(600) + "]".repeat(600),
				"[" + "1,".repeat(2000) + "1]", "{\"celsius\":1" + "0".repeat(1100) + "}")) {
			payloads.add(text.getBytes(StandardCharsets.UTF_8));
		}
		payloads.add("{\"unit\":\"é\"}".getBytes(StandardCharsets.ISO_8859_1));
		payloads.add("\uFEFF{\"celsius\":1}".getBytes(StandardCharsets.UTF_8));
		payloads.add(new byte[] { '{', '"', 'u', 'n', 'i', 't', '"', ':', '"', (byte) 0xC3, '"', '}' });

		return payloads;
	}

	@Test
	void deserializersThatAskTheParserForValuesShareNothingWithOtherPayloads() throws Exception {
		JsonMapper mapper = JsonMapper.builder().build();
		Decoder decoder = new JsonPayloadFormat(mapper).decoder(Lenient.class);
		for (int i = 0; i < 3; i++) {
			assertThat(decoder.decode("{\"id\":1,\"next\":null}".getBytes())).isEqualTo(new Lenient("1"));
			// Object 1 is in the payload before.
			assertThatExceptionOfType(UnresolvedForwardReference.class)
				.isThrownBy(() -> decoder.decode("{\"id\":2,\"next\":1}".getBytes()));
		}
	}

	@Test
	void aModifierOfTheApplicationSeesJacksonsOwnDeserializer() throws Exception {
		SimpleModule module = new SimpleModule().setDeserializerModifier(new ValueDeserializerModifier() {

			@Override
			public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
					BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
				return !(deserializer instanceof StringDeserializer) ? deserializer
						: new StdDeserializer<String>(String.class) {

							@Override
							public String deserialize(JsonParser parser, DeserializationContext context) {
								return parser.getString().strip();
							}

						};
			}

		});
		Decoder decoder = new JsonPayloadFormat(JsonMapper.builder().addModule(module).build()).decoder(Reading.class);
		assertThat(decoder.decode("{\"celsius\":1,\"unit\":\" C \"}".getBytes())).isEqualTo(new Reading(1, "C"));
	}

	@Test
	void anErrorIsTheErrorOfOnePayload() throws Exception {
		Decoder decoder = new JsonPayloadFormat(JsonMapper.builder().build()).decoder(Fragile.class);
		for (int i = 0; i < 3; i++) {
			assertThat(decoder.decode("{\"depth\":1}".getBytes())).isEqualTo(new Fragile(1));
			assertThatExceptionOfType(StackOverflowError.class)
				.isThrownBy(() -> decoder.decode("{\"depth\":-1}".getBytes()));
		}
	}

	@Test
	void manyThreadsReadTheirOwnPayloads() throws Exception {
		Decoder decoder = new JsonPayloadFormat(JsonMapper.builder().build()).decoder(Reading.class);
		ExecutorService threads = Executors.newFixedThreadPool(40);
		try {
			List<Future<Integer>> wrong = new ArrayList<>();
			for (int thread = 0; thread < 40; thread++) {
				String unit = "unit " + thread;
				wrong.add(threads.submit(() -> {
					int count = 0;
					for (int i = 0; i < 1000; i++) {
						String payload = "{\"celsius\":" + i + ",\"unit\":\"" + unit + "\"}";
						count += new Reading(i, unit).equals(decoder.decode(payload.getBytes())) ? 0 : 1;
					}
					return count;
				}));
			}
			for (Future<Integer> count : wrong) {
				assertThat(count.get()).isZero();
			}
		}
		finally {
			threads.shutdownNow();
		}
	}

	record Reading(double celsius, @Nullable String unit) {
	}

	record Fragile(int depth) {

		Fragile {
			if (depth < 0) {
				throw new StackOverflowError();
			}
		}

	}

	@JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
	static class Node {

		public int id;

		public @Nullable Node next;

	}

	@JsonDeserialize(using = LenientDeserializer.class)
	record Lenient(String text) {
	}

	static class LenientDeserializer extends StdDeserializer<Lenient> {

		LenientDeserializer() {
			super(Lenient.class);
		}

		@Override
		public Lenient deserialize(JsonParser parser, DeserializationContext context) {
			try {
				return new Lenient(String.valueOf(parser.readValueAs(Node.class).id));
			}
			catch (RuntimeException ex) {
				return new Lenient("unreadable");
			}
		}

	}

	/**
	 * What applications do to their mapper.
	 */
	enum Mapper {

		DEFAULTS(JsonMapper.builder()),

		LENIENT(JsonMapper.builder()
			.disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
			.enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_SINGLE_QUOTES,
					JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)),

		STRICT(JsonMapper.builder()
			.enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
			.enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)),

		ROOT_NAME(JsonMapper.builder().enable(DeserializationFeature.UNWRAP_ROOT_VALUE)),

		LIMITED(JsonMapper.builder(JsonFactory.builder()
			.streamReadConstraints(StreamReadConstraints.builder().maxDocumentLength(5000).maxTokenCount(100).build())
			.build())),

		WITHOUT_CANONICAL_NAMES(JsonMapper
			.builder(JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build())),

		DECORATED(JsonMapper.builder(JsonFactory.builder().inputDecorator(new Prefix()).build()));

		private final JsonMapper mapper;

		Mapper(JsonMapper.Builder builder) {
			this.mapper = builder.build();
		}

	}

	/**
	 * Puts a space before each input.
	 */
	private static final class Prefix extends InputDecorator {

		@Override
		public InputStream decorate(IOContext context, InputStream in) {
			throw new AssertionError("A payload is no stream");
		}

		@Override
		public InputStream decorate(IOContext context, byte[] source, int offset, int length) {
			return new ByteArrayInputStream((" " + new String(source, offset, length, StandardCharsets.UTF_8))
				.getBytes(StandardCharsets.UTF_8));
		}

		@Override
		public Reader decorate(IOContext context, Reader reader) {
			return reader;
		}

	}

}
