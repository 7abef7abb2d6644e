package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how one of 200 sessions borrows from the memory that they share for incoming
 * messages, and gives it back.
 */
class CommonMemoryTests extends RouterFixture {

	private final InboundMemory application = new InboundMemory(0, 200);

	private final MemoryBudget.Share other = this.application.unacknowledged().newShare();

	private final long whole;

	private final InboundFlow.OfEpoch epoch;

	CommonMemoryTests() {
		for (int session = 0; session < 200; session++) {
			this.memory = this.application.forSession(true);
			this.memory.enter();
		}
		this.whole = this.other.limit();
		this.router = router(AckOrder.RECEIVED, 60_000);
		route(MqttRouteDefinition.builder("r").topic("a").handler((delivery) -> {
		}).build());
		this.epoch = open(1, false);
	}

	@Test
	void aBurstBeyondAnEvenPartIsTakenAndItsMemoryReturnedOnceItIsHandled() {
		int messages = burst();
		runLanes();
		assertThat(this.connection.written).hasSize(messages);
		assertReturned();
	}

	@Test
	void anEndedConnectionReturnsItsMemory() {
		burst();
		retire(this.epoch);
		assertReturned();
	}

	@Test
	void aStopReturnsTheMemoryWithoutATimer() {
		burst();
		this.router.stop();
		assertThat(this.other.limit()).isEqualTo(this.whole);
	}

	@Test
	void aQuietSessionBorrowsNothing() {
		this.epoch.accept(delivered("a", "small", 1), 1, NONE);
		assertThat(this.other.limit()).isEqualTo(this.whole);
	}

	@Test
	void aSessionStillReceivesWhenOthersHaveBorrowedEverything() {
		this.other.add(Runtime.getRuntime().maxMemory());
		IntStream.rangeClosed(1, 20).forEach((id) -> this.epoch.accept(delivered("a", "small", 1), id, NONE));
		runLanes();
		assertThat(this.connection.written).hasSize(20);
	}

	@Test
	void aSessionThatLeavesReturnsTheMemoryOfItsWaitingQos0Messages() {
		InboundMemory.Account account = this.application.newAccount();
		long free = account.allowance();
		this.epoch.accept(delivered("unrouted", "x".repeat(100_000), 0), 0, NONE);
		this.router.stop();
		assertThat(account.allowance()).isLessThan(free);
		this.memory.leave();
		assertThat(account.allowance()).isEqualTo(free);
	}

	@Test
	void providedSessionsShareAFailoverBufferOfASetSizeAndConfiguredOnesDoNot() {
		assertThat(this.memory.failover(1_000L)).isSameAs(this.application.forSession(true).failover(1_000L))
			.isNotSameAs(this.application.forSession(false).failover(1_000L));
	}

	/**
	 * Sends five times as many bytes as a session's even share of the memory, and returns
	 * the number of messages.
	 */
	private int burst() {
		MqttDelivery large = delivered("a", "x".repeat(100_000), 1);
		int messages = (int) (5 * this.application.unacknowledged().evenPart() / InboundMemory.weight(large));
		IntStream.rangeClosed(1, messages).forEach((id) -> this.epoch.accept(large, id, NONE));
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.other.limit()).isLessThan(this.whole);
		return messages;
	}

	private void assertReturned() {
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.other.limit()).isEqualTo(this.whole);
	}

}
