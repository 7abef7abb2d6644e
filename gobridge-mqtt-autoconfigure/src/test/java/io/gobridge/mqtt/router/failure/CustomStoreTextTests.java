package io.gobridge.mqtt.router.failure;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.inbox.InboxRouterFixture;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the exception message of a custom dead-letter store is kept out of the
 * session's problem text, because it may quote the payload.
 */
class CustomStoreTextTests extends InboxRouterFixture {

	@Test
	void theStoresExceptionMessageStaysOutOfTheSessionsProblem() {
		this.deadLetters = DeadLetterStores.writingWith(
				(letter) -> CompletableFuture.failedFuture(new IllegalStateException("Failing row contains (sesame)")));
		deploy(running("route", "t").onFailure(OnFailure.DEAD_LETTER)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> acknowledgment.reject("no")));
		publish("t", "sesame");
		settle();
		assertThat(this.degradations.current()).singleElement().satisfies((problem) -> {
			assertThat(problem.text()).contains("IllegalStateException").doesNotContain("sesame");
			assertThat(problem(ProblemKind.DEAD_LETTERS).exceptionText()).contains("sesame");
		});
	}

}
