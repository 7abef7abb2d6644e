package io.gobridge.mqtt.integration;

import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.route.SourcedAcknowledgment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class SettlementTokensTests {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void onlyAMessageFromTheInboxKeepsItsTokenThroughTwoReconnects(boolean fromInbox) {
		SourcedAcknowledgment acknowledgment = mock();
		given(acknowledgment.isOwed()).willReturn(fromInbox);
		SettlementTokens tokens = new SettlementTokens();
		int token = tokens.issue(new DeliveryAcknowledgment(acknowledgment, "flow", true, new AtomicBoolean()));
		tokens.connected();
		assertThat(tokens.find(token)).isNotNull();
		tokens.connected();
		assertThat(tokens.take(token) != null).isEqualTo(fromInbox);
		assertThat(tokens.find(token)).isNull();
	}

}
