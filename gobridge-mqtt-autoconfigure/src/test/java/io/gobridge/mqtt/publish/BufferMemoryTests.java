package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.runtime.MemoryBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The limits in bytes of the publish buffer and of the messages in flight.
 */
class BufferMemoryTests {

	private final PublishFixture fixture = new PublishFixture(
			new PublishSettings(Duration.ofSeconds(30), 1000, OverflowPolicy.REJECT, null, 40_000, 0, Duration.ZERO));

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void roomIsLimitedAndComesBackHoweverMessagesEnd(int qos) {
		this.fixture.connect(false, 1000);
		assertFillsUp(qos);
		this.fixture.disconnect();
		this.fixture.connect(true, 1000);
		assertThat(this.fixture.connection.sent()).filteredOn((packet) -> packet.endsWith("DUP")).hasSize(2);
		for (int id = 1; id <= 6; id++) {
			if (qos == 1) {
				this.fixture.pubAck(id);
			}
			else {
				this.fixture.pubRec(id);
				this.fixture.pubComp(id);
			}
		}
		assertFillsUp(qos);
		this.fixture.disconnect();
		this.fixture.connect(false, 1000);
		this.fixture.time.advance(Duration.ofMinutes(1));
		this.fixture.disconnect();
		this.fixture.connect(false, 1000);
		assertFillsUp(qos);
		this.fixture.messages.stop();
		this.fixture.messages.start();
		this.fixture.connect(true, 1000);
		assertFillsUp(qos);
	}

	@Test
	void messageLargerThanTheBufferIsSent() {
		CompletableFuture<PublishResult> result = this.fixture.template().publish("t", new byte[100_000]);
		this.fixture.connect(false, 10).pubAck(1);
		assertThat(result).isCompleted();
	}

	@Test
	void oneOfManySessionsBuffersMoreThanAnEvenPartUntilItStops() {
		MemoryBudget budget = MemoryBudget.common(800_000, 200, () -> 200);
		long whole = budget.newShare().limit();
		PublishFixture session = new PublishFixture(new PublishSettings(Duration.ofSeconds(30), 1000,
				OverflowPolicy.REJECT, null, budget, 0, Duration.ZERO));
		for (int i = 0; i < 20; i++) {
			session.template().publish("t", new byte[10_000]);
		}
		assertThat(session.messages.statistics().waiting()).isEqualTo(20);
		assertThat(budget.newShare().limit()).isLessThan(whole);
		session.messages.stop();
		assertThat(budget.newShare().limit()).isEqualTo(whole);
	}

	@Test
	void userPropertiesCount() {
		this.fixture.template()
			.publish("t", null, PublishOptions.builder().userProperty("p", "x".repeat(40_000)).build());
		assertThat(PublishFixture.failure(this.fixture.publish("t", 1))).hasMessageContaining("buffer-memory");
	}

	private void assertFillsUp(int qos) {
		long rejected = this.fixture.count(PublishOutcome.BUFFER_FULL);
		for (int i = 0; i < 7; i++) {
			this.fixture.template().publish("t", new byte[10_000], PublishOptions.builder().qos(qos).build());
		}
		assertThat(this.fixture.messages.statistics().inFlight()).isEqualTo(2);
		assertThat(this.fixture.messages.statistics().waiting()).isEqualTo(4);
		assertThat(this.fixture.count(PublishOutcome.BUFFER_FULL)).isEqualTo(rejected + 1);
	}

}
