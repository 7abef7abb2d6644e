package io.gobridge.mqtt.integration;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.message.Acknowledgment;
import org.junit.jupiter.api.Test;

import static org.mockito.ArgumentMatchers.contains;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

/**
 * Tests how a message is settled if an error flow throws before the route's call into the
 * Spring Integration flow has returned.
 */
class DeliveryAcknowledgmentTests {

	private final Acknowledgment acknowledgment = mock();

	private final DeliveryAcknowledgment callback = new DeliveryAcknowledgment(this.acknowledgment, "flow", true,
			new AtomicBoolean());

	@Test
	void anErrorFlowThatFailsOnAnotherThreadRejectsTheMessageAtOnce() {
		CompletableFuture
			.runAsync(() -> this.callback.errorFlowFailed(new IllegalStateException()),
					(task) -> new Thread(task).start())
			.join();
		verify(this.acknowledgment).reject(contains("IllegalStateException"));
	}

	@Test
	void aFailureThatReachesTheRouteIsLeftToItsRetries() {
		this.callback.errorFlowFailed(new IllegalStateException());
		this.callback.callEnded(true);
		verifyNoInteractions(this.acknowledgment);
	}

}
