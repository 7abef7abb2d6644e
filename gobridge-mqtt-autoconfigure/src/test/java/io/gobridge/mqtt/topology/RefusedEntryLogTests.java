package io.gobridge.mqtt.topology;

import org.junit.jupiter.api.Test;

import org.springframework.boot.test.system.CapturedOutput;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a refused entry, which is checked at each poll, does not fill the log. */
class RefusedEntryLogTests extends SiteFixture {

	@Test
	void aLineBreakInThePasswordOfARefusedEntryIsReportedOnceUntilItChanges(CapturedOutput log) {
		site("a", this.broker.url(), "username", "a", "password", "pasted\n", "subscriptions[0].filter", "t/#/x");
		RunningTopology instance = start();
		for (int poll = 0; poll < 3; poll++) {
			assertThat(refused(instance)).containsKey("a");
		}
		assertThat(log).containsOnlyOnce("password ends in a line feed");

		site("a", this.broker.url(), "username", "a", "password", "pasted\r");
		assertThat(refused(instance)).isEmpty();
		assertThat(log).containsOnlyOnce("password ends in a carriage return");
	}

}
