package io.gobridge.mqtt.transaction;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RollbackDetector}. */
class RollbackDetectorTests {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void readsTheStackOnlyToTellCallSitesApart(boolean byCallSite) {
		RollbackDetector detector = new RollbackDetector(byCallSite);
		detector.start();
		try {
			long first = RollbackDetector.callSite();
			long second = RollbackDetector.callSite();
			assertThat(first != second).isEqualTo(byCallSite);
		}
		finally {
			detector.stop();
		}
	}

}
