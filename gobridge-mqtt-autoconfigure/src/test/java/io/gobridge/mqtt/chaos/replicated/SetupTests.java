package io.gobridge.mqtt.chaos.replicated;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class SetupTests {

	@ParameterizedTest
	@ValueSource(strings = { "sessions=1", "sessions=2", "sessions=2 provided=true guest=true" })
	void overAThirdOfEachSessionsDevicesSendNoBadMessage(String sessions) {
		Setup setup = Setup.parse(
				"platform=postgresql databases=1 replicas=2 handler=single deduplicate=true concurrency=1 " + sessions);
		Set<Integer> unreliable = IntStream.range(1, 100_000)
			.filter(setup::isBad)
			.mapToObj(Setup::device)
			.collect(Collectors.toSet());
		assertThat(IntStream.range(0, Setup.DEVICES).boxed().collect(Collectors.groupingBy(setup::session)))
			.allSatisfy((session, devices) -> assertThat(devices).filteredOn(unreliable::contains)
				.isNotEmpty()
				.hasSizeLessThanOrEqualTo((2 * devices.size() - 1) / 3));
	}

}
