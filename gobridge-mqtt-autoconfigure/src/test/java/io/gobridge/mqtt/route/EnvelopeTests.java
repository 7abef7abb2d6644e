package io.gobridge.mqtt.route;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that an envelope around a list does not become an element of that list. */
class EnvelopeTests {

	private static final String ENVELOPE = "{'timestamp':7,'values':[{'timestamp':5,'value':1.5},{'timestamp':6,'value':2.5}]}";

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@ParameterizedTest
	@ValueSource(strings = { ENVELOPE, "{'timestamp':7,'values':[]}", "{'data':{'value':1.5},'Timestamp':7}" })
	void anEnvelopeIsRefused(String json) {
		for (Class<?> type : List.of(Sample[].class, OpenSample[].class)) {
			Ways.anywhere(APPLICATION, type, json).areRefused("neither an array", "nesting");
		}
		Ways.anywhere(APPLICATION, Series.class, "{'samples':" + json + "}").areRefused("samples", "nesting");
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Carrier.generic(List.class, Sample.class), json));
	}

	@ParameterizedTest
	@ValueSource(classes = { Map[].class, JsonNode[].class, Object[].class })
	void anObjectIsNoListOfMapsOrTrees(Class<?> type) {
		Ways.atRoot(APPLICATION, type, ENVELOPE).areRefused("an object is not a valid");
		Ways.atRoot(APPLICATION, type, "{'value':1.5}").areRefused("an object is not a valid");
	}

	@ParameterizedTest
	@ValueSource(strings = { "{'timestamp':7,'value':1.5}", "{'Value':1.5,'linkquality':120}",
			"{'tags':['a'],'value':1.5}", "{'value':1.5,'TAGS':['a']}", "{'value':1.5,'debug':{'heap':1}}" })
	void oneSampleNeedsNoBrackets(String json) {
		Ways.anywhere(APPLICATION, Sample[].class, json)
			.allSatisfy((samples) -> assertThat((Sample[]) samples).extracting("value").containsExactly(1.5));
	}

	@Test
	void aListOfMapsIsNotLostUnderAnInexactName() {
		Ways.anywhere(APPLICATION, Uplink.class, "{'rx_info':{'rssi':-50}}").areRefused("rxInfo");
	}

	@Test
	void anAnnotationCanSayThatAnObjectIsOneElement() {
		Ways.anywhere(APPLICATION, Uplink.class, "{'samples':" + ENVELOPE + "}")
			.allSatisfy((uplink) -> assertThat(((Uplink) uplink).samples()).hasSize(1));
	}

	@Test
	void theRuleHoldsForSubtypes() {
		Ways.anywhere(APPLICATION, Event[].class, "{'tags':['a'],'kind':'tagged'}")
			.allSatisfy((events) -> assertThat((Event[]) events).containsExactly(new Tagged(List.of("a"))));
		Ways.anywhere(APPLICATION, Event[].class, "{'events':[{}],'tags':['a'],'kind':'tagged'}").areRefused("nesting");
	}

	@Test
	void theApplicationCanSayThatAnObjectIsOneElement() {
		try (PayloadApplication application = new PayloadApplication(List.of(),
				"spring.jackson.deserialization.accept-single-value-as-array=true")) {
			for (Class<?> type : List.of(Sample[].class, Map[].class)) {
				Ways.anywhere(application, type, ENVELOPE).allSatisfy((list) -> assertThat((Object[]) list).hasSize(1));
			}
		}
	}

	@JsonIgnoreProperties("debug")
	static class Sample {

		public long timestamp;

		public double value;

		public List<String> tags;

	}

	static class OpenSample extends Sample {

		@JsonAnySetter
		final Map<String, Object> others = new HashMap<>();

	}

	record Uplink(List<Map<String, Object>> rxInfo,
			@JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY) List<Sample> samples) {
	}

	record Series(List<Sample> samples) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
	@JsonSubTypes(@JsonSubTypes.Type(name = "tagged", value = Tagged.class))
	interface Event {

	}

	record Tagged(List<String> tags) implements Event {
	}

}
