package io.gobridge.mqtt.test.slice;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.test.MqttRouteTester;
import io.gobridge.mqtt.test.MqttTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.format.Formatter;
import org.springframework.format.Parser;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MqttTest @MqttTest} with the formatters of an application's web forms.
 */
@MqttTest(useDefaultFilters = false)
@Import({ FormatterSliceTests.Routes.class, FormatterSliceTests.GermanDecimals.class, FormatterSliceTests.Beds.class })
@Timeout(120)
class FormatterSliceTests {

	@Test
	void formattersReadOnlyTheTypesOfTheApplication(@Autowired MqttRouteTester mqtt, @Autowired Routes routes) {
		mqtt.send("beds/12/moisture", "21.5");
		assertThat(routes.values).containsExactly(new Bed(12), new BigDecimal("21.5"));
	}

	record Bed(int number) {
	}

	static class Routes {

		private final List<Object> values = new CopyOnWriteArrayList<>();

		@MqttRoute(topic = "beds/{bed}/moisture")
		void moisture(@TopicVariable Bed bed, BigDecimal percent) {
			this.values.addAll(List.of(bed, percent));
		}

	}

	static class GermanDecimals implements Formatter<BigDecimal> {

		@Override
		public BigDecimal parse(String text, Locale locale) {
			return new BigDecimal(text.replace(".", "").replace(',', '.'));
		}

		@Override
		public String print(BigDecimal value, Locale locale) {
			return value.toString().replace('.', ',');
		}

	}

	static class Beds implements Parser<Bed> {

		@Override
		public Bed parse(String text, Locale locale) {
			return new Bed(Integer.parseInt(text));
		}

	}

}
