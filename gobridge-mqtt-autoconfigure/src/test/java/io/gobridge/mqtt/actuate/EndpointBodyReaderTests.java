package io.gobridge.mqtt.actuate;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.http.MediaType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The fields of a JSON body, with their exact text and type.
 */
class EndpointBodyReaderTests {

	@Test
	void keepsTheTextAndTypeOfEachValue() {
		Map<String, String> read = read("""
				\uFEFF { "number": -1.50e+3, "flag" : false, "none": null,
				"list": ["]", {"a": "\\"}"}], "text": "\\/\\u00e4" }
				""");
		assertThat(read).containsEntry("number", "-1.50e+3")
			.containsEntry("flag", "false")
			.containsEntry("none", null)
			.containsEntry("list", "[\"]\", {\"a\": \"\\\"}\"}]")
			.containsEntry("text", "/ä")
			.containsEntry(EndpointBodyReader.TYPE_OF + "number", "VALUE_NUMBER_FLOAT")
			.containsEntry(EndpointBodyReader.TYPE_OF + "list", "START_ARRAY")
			.hasSize(10);
	}

	@Test
	void readsEveryStringThatJacksonWrites() {
		Random random = new Random(1);
		JsonMapper escaping = JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
		for (int i = 0; i < 500; i++) {
			int[] codePoints = random.ints(20, 0, (i % 2 == 0) ? 0x100 : 0x20000)
				.filter((codePoint) -> Character.getType(codePoint) != Character.SURROGATE)
				.toArray();
			Map<String, String> fields = Map.of("payload", new String(codePoints, 0, codePoints.length));
			assertThat(read(JsonMapper.shared().writeValueAsString(fields))).containsAllEntriesOf(fields);
			assertThat(read(escaping.writeValueAsString(fields))).containsAllEntriesOf(fields);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "", " \n", "null", "{}", " { } " })
	void acceptsABodyWithoutFields(String body) {
		assertThat(read(body)).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "[]", "5", "{", "{,}", "{'a'}", "{'a':}", "{'a':1,}", "{'a':01}", "{'a':1.}", "{'a':+1}",
			"{'a':tru}", "{'a':'b}", "{'a':'\n'}", "{'a':'\\x'}", "{'a':'\\u12'}", "{'a':'\\u+123'}", "{'a':[}",
			"{'a':1 'b':2}", "{'a':1}{'a':2}", "{a:1}", "{'a':[b]}", "null 1" })
	void refusesWhatIsNoObject(String body) {
		assertThat(read(body.replace('\'', '"'))).containsOnlyKeys(EndpointBodyReader.INVALID);
	}

	@Test
	void keepsTheTextOfAListThatSpansTheParsersBuffers() {
		String list = "[" + "\"ä/b\", ".repeat(20_000) + "1]";
		byte[] body = ("{\"a\": \"" + "b".repeat(9000) + "\", \"list\": " + list + "}")
			.getBytes(StandardCharsets.UTF_8);
		assertThat(EndpointBodyReader.read(body, body.length, null, Map.of())).containsEntry("list", list);
	}

	@Test
	void namesTheOutermostFieldOfAnErrorWithoutItsValue() {
		assertThat(read("{\"a\": 1, \"route\": [{\"b\": hush}]}").get(EndpointBodyReader.INVALID))
			.contains("field 'route'")
			.doesNotContain("hush");
	}

	@Test
	void decodesWithTheCharsetOfTheRequest() {
		byte[] latin = "{\"a\": \"ä\"}".getBytes(StandardCharsets.ISO_8859_1);
		assertThat(
				EndpointBodyReader.read(latin, 100, MediaType.valueOf("application/json;charset=ISO-8859-1"), Map.of()))
			.containsEntry("a", "ä");
		assertThat(EndpointBodyReader.read(latin, 100, MediaType.APPLICATION_JSON, Map.of()))
			.containsOnlyKeys(EndpointBodyReader.INVALID);
	}

	private static Map<String, String> read(String body) {
		return EndpointBodyReader.read(body.getBytes(StandardCharsets.UTF_8), 1000, MediaType.APPLICATION_JSON,
				Map.of());
	}

}
