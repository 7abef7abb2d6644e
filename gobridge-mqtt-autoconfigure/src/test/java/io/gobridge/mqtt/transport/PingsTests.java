package io.gobridge.mqtt.transport;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Pings}. */
class PingsTests {

	private final PacketQueue queue = new PacketQueue();

	private final Pings pings = new Pings(this.queue);

	@BeforeEach
	void connect() {
		this.queue.open();
	}

	@Test
	void aLateOrUnrequestedAnswerDoesNotCompleteALaterPing() {
		this.pings.answered();
		this.pings.send();
		pass(600);
		CompletableFuture<Void> ping = this.pings.roundTrip();
		this.pings.answered();
		assertThat(ping).isNotDone();
		this.pings.answered();
		assertThat(ping).isDone();
	}

	@Test
	void aPingAfterADiscardedAnswerWaitsForNoTimer() {
		this.pings.send();
		writeRequests();
		CompletableFuture<Void> ping = this.pings.roundTrip();
		for (int i = 0; i < 2; i++) {
			assertThat(writeRequests()).isOne();
			this.pings.answered();
		}
		assertThat(ping).isDone();
	}

	@Test
	void requestsAreRepeatedOnlyWhileACallerWaits() {
		this.pings.roundTrip();
		pass(10);
		assertThat(writeRequests()).isEqualTo(3);
		this.pings.answered();
		this.pings.answered();
		pass(600);
		assertThat(writeRequests()).isZero();
	}

	@Test
	void bytesBetweenThePingsOfASilentLinkAreNoProgress() {
		this.pings.send();
		writeRequests();
		this.queue.sendForeign(new byte[100]);
		this.pings.send();
		assertThat(this.pings.isWritingAhead()).isFalse();
		this.pings.bytesArrived();
		assertThat(this.pings.isWritingAhead()).isTrue();
	}

	private void pass(int seconds) {
		for (int i = 0; i < seconds; i++) {
			this.pings.secondPassed();
		}
	}

	/** Returns how many PINGREQ packets were queued. Each has two bytes. */
	private int writeRequests() {
		int bytes = this.queue.take().size();
		this.queue.written(bytes);
		return bytes / 2;
	}

}
