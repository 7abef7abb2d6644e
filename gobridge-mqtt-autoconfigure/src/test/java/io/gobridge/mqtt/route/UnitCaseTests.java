package io.gobridge.mqtt.route;

import java.util.List;
import java.util.Locale;

import com.fasterxml.jackson.annotation.JsonAlias;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.convert.converter.Converter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that an enum's letter case is ignored only where it cannot change a unit. */
class UnitCaseTests {

	private static final List<Carrier> TEXTS = List.of(Carrier.BARE, Carrier.TOPIC_VARIABLE, Carrier.MAP_KEY);

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@ParameterizedTest
	@ValueSource(strings = { "mW", "MV", "mv", "S" })
	void aWordThatMayBeAnotherUnitIsRefused(String word) {
		Ways.anywhere(APPLICATION, Unit.class, "'" + word + "'").areRefused("letter case", "@JsonAlias");
		for (Carrier carrier : TEXTS) {
			assertThatExceptionOfType(MqttConversionException.class).as("%s", carrier)
				.isThrownBy(() -> carrier.read(APPLICATION, Unit.class, word))
				.withMessageContaining("letter case");
		}
	}

	@ParameterizedTest
	@CsvSource({ "MW,MW", "mV,mV", "s,s", "kWh,KWH", "on,ON", "Online,ONLINE", "manual,MANUAL", "w,W" })
	void anyOtherWordIsReadInAnyCase(String word, Unit expected) throws Exception {
		Ways.anywhere(APPLICATION, Unit.class, "'" + word + "'")
			.allSatisfy((unit) -> assertThat(unit).isEqualTo(expected));
		for (Carrier carrier : TEXTS) {
			assertThat(carrier.read(APPLICATION, Unit.class, word)).as("%s", carrier).isEqualTo(expected);
		}
	}

	@Test
	void anAliasReadsTheWord() throws Exception {
		Ways.anywhere(APPLICATION, Unit.class, "'mA'").allSatisfy((unit) -> assertThat(unit).isEqualTo(Unit.MA));
		assertThat(Carrier.BARE.read(APPLICATION, Unit.class, "mA")).isEqualTo(Unit.MA);
	}

	@Test
	void theApplicationsSettingsWin() throws Exception {
		try (PayloadApplication anyCase = new PayloadApplication(List.of(),
				"spring.jackson.mapper.accept-case-insensitive-enums=true");
				PayloadApplication unknownAsNull = new PayloadApplication(List.of(),
						"spring.jackson.datatype.enum.read-unknown-enum-values-as-null=true")) {
			Ways.anywhere(anyCase, Unit.class, "'mW'").allSatisfy((unit) -> assertThat(unit).isEqualTo(Unit.MW));
			assertThat(Carrier.BARE.read(anyCase, Unit.class, "mW")).isEqualTo(Unit.MW);
			assertThat(Carrier.RECORD.read(unknownAsNull, Unit.class, "'mW'")).isNull();
		}
	}

	@Test
	void aConverterReadsTheWordOfATopic() throws Exception {
		try (PayloadApplication application = new PayloadApplication(List.of(AnyCase.class))) {
			assertThat(Carrier.TOPIC_VARIABLE.read(application, Unit.class, "mW")).isEqualTo(Unit.MW);
		}
	}

	static class AnyCase implements Converter<String, Unit> {

		@Override
		public Unit convert(String word) {
			return Unit.valueOf(word.toUpperCase(Locale.ROOT));
		}

	}

	enum Unit {

		W, MW, KWH, mV, s, @JsonAlias("mA")
		MA, ON, ONLINE, MANUAL

	}

}
