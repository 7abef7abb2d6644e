package io.gobridge.mqtt.runtime;

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which topics and logins are taken for garbled ones. */
class GarblingTests {

	@ParameterizedTest
	@ValueSource(strings = { "zähler", "straße", "città", "°C", "żar", "ș", "Иван", "цех/а", "μ", "温度", "온도", "شبكة",
			"דוד", "nhiệt", "€", "🌡" })
	void textInAnyScriptIsGarbledOnlyIfItWasMisread(String text) {
		byte[] file = text.getBytes(StandardCharsets.UTF_8);
		assertThat(Garbling.ofTopic(text)).isNull();
		assertThat(Garbling.ofTopic("küche/" + new String(file, StandardCharsets.ISO_8859_1)))
			.isEqualTo(Garbling.LATIN_1);
		assertThat(Garbling.ofTopic(new String(file, StandardCharsets.US_ASCII))).isEqualTo(Garbling.UNDECODED);
	}

	@ParameterizedTest
	@CsvSource(quoteCharacter = '`',
			value = { "'a/b', QUOTES", "\"plant\"/alarms/#, QUOTES", "a/'north'/b, QUOTES", "“a/b”, QUOTES",
					"\"a/b, QUOTES", "`plant /alarms`, SPACE", "` a`, SPACE", "a/b ; old, COMMENT",
					"a/b // old, COMMENT", "`plant\r/b`, CONTROL", "a/\uFEFFb, INVISIBLE", "a\u00A0b, INVISIBLE",
					"z\\u00e4hler, ESCAPE", "za\u0308hler, DECOMPOSED" })
	void eachGarblingOfATopicIsRecognized(String topic, Garbling expected) {
		assertThat(Garbling.ofTopic(topic)).isEqualTo(expected);
	}

	@ParameterizedTest
	@ValueSource(strings = { "#", "/a//b/", "$SYS/#", "$share/g/{id}/{*rest}", "zigbee2mqtt/Living room/+",
			"home/Hall / stairs", "'s-Hertogenbosch/+", "kids'/tom's", "pipe/3\"", "plc/\"DB1\".\"Temp\"", "ns=2;s=a,b",
			"SÃO PAULO/Ângulo", "Maß²", "NESCAFÉ®", "rør/Ø½", "«café»", "a\\b", "می\u200Cرود", "👨\u200D🔧", "तापमान" })
	void anUnusualButIntendedTopicIsNotGarbled(String topic) {
		assertThat(Garbling.ofTopic(topic)).isNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "CORP\\u1234", "Meter #2", "two words", "\"x9#;", "a/'b'/c", "{\"token\":\"t\"}",
			"hub/device/?api-version=2021-04-12", "binary\u0001" })
	void anUnusualButIntendedLoginIsNotGarbled(String login) {
		assertThat(Garbling.ofLogin(login)).isNull();
	}

}
