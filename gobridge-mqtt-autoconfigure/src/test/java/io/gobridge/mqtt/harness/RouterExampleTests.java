package io.gobridge.mqtt.harness;

import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RouterExampleTests extends RouterFixture {

	@Test
	void aMessageIsAcknowledgedOnlyAfterThoseBeforeIt() {
		this.router = builder().ackOrder(AckOrder.RECEIVED).build();
		route(manual("orders", "orders/+"));
		InboundFlow.OfEpoch inbound = open(1, false);
		inbound.accept(delivered("orders/a", "first", 1), 1, NONE);
		inbound.accept(delivered("orders/b", "second", 1), 2, NONE);
		runLanes();

		this.acknowledgments.get(1).acknowledge();
		assertThat(this.connection.written).isEmpty();

		this.acknowledgments.get(0).acknowledge();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

}
