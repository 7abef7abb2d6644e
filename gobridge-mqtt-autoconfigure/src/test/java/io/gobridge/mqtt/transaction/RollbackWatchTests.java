package io.gobridge.mqtt.transaction;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RollbackWatch}. */
class RollbackWatchTests {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void readsTheStackOnlyToTellCallSitesApart(boolean byCallSite) {
		RollbackWatch watch = new RollbackWatch(byCallSite);
		watch.start();
		try {
			long first = RollbackWatch.callSite();
			long second = RollbackWatch.callSite();
			assertThat(first != second).isEqualTo(byCallSite);
		}
		finally {
			watch.stop();
		}
	}

}
