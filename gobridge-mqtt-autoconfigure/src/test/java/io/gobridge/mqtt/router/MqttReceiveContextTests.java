package io.gobridge.mqtt.router;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;

/** Compares the key values of an observation's context with those of Micrometer's own. */
class MqttReceiveContextTests {

	private final Observation.Context context = new MqttReceiveContext(mock(HandlerAttempt.class, RETURNS_MOCKS));

	@Test
	void keyValuesChangeAsInMicrometersContext() {
		Observation.Context expected = new Observation.Context();
		Random random = new Random(1);
		for (int step = 0; step < 2000; step++) {
			String key = "key" + random.nextInt(5);
			String other = "key" + random.nextInt(5);
			String value = "value" + random.nextInt(3);
			List<Consumer<Observation.Context>> changes = List.of(
					(each) -> each.addLowCardinalityKeyValue(KeyValue.of(key, value)),
					(each) -> each.addHighCardinalityKeyValue(KeyValue.of(key, value)),
					(each) -> each.addLowCardinalityKeyValues(KeyValues.of(key, value, other, value)),
					(each) -> each.addHighCardinalityKeyValues(KeyValues.of(key, value, other, value)),
					(each) -> each.removeLowCardinalityKeyValue(key), (each) -> each.removeHighCardinalityKeyValue(key),
					(each) -> each.removeLowCardinalityKeyValues(key, other),
					(each) -> each.removeHighCardinalityKeyValues(key, other));
			List.of(expected, this.context).forEach(changes.get(random.nextInt(changes.size())));

			assertThat(this.context.toString()).isEqualTo(expected.toString());
			assertThat(this.context.getAllKeyValues()).isEqualTo(expected.getAllKeyValues());
			assertThat(this.context.getLowCardinalityKeyValue(other))
				.isEqualTo(expected.getLowCardinalityKeyValue(other));
			assertThat(this.context.getHighCardinalityKeyValue(other))
				.isEqualTo(expected.getHighCardinalityKeyValue(other));
		}
	}

	/**
	 * A method of a later Micrometer could use the maps that this context leaves empty.
	 */
	@Test
	void micrometerHasNoFurtherMethodForKeyValues() {
		assertThat(Observation.Context.class.getMethods()).extracting(Method::getName)
			.filteredOn((name) -> name.contains("KeyValue"))
			.hasSize(13)
			.allMatch((name) -> name.matches("(add|remove|get)(Low|High)CardinalityKeyValues?|getAllKeyValues"));
	}

}
