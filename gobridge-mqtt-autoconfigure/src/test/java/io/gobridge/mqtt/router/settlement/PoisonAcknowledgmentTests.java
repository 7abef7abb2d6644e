package io.gobridge.mqtt.router.settlement;

import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a malformed message is acknowledged with success, because Azure Event Grid
 * closes the connection at a PUBACK with a failure code.
 */
class PoisonAcknowledgmentTests extends RouterFixture {

	@Test
	void aMalformedMessageIsAcknowledgedWithSuccess() {
		open(1, false).poison(poison(Poison.MALFORMED, 1, 7));
		this.loop.runReady();
		assertThat(this.connection.written).containsExactly("PUBACK 7");
	}

}
