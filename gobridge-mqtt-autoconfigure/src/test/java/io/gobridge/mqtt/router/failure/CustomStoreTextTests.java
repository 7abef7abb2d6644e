package io.gobridge.mqtt.router.failure;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.inbox.InboxRouterFixture;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A custom store of dead letters may quote the record that it fails to write. */
class CustomStoreTextTests extends InboxRouterFixture {

	@Test
	void staysOutOfTheSessionsProblem() {
		this.deadLetters = new HeldDeadLetters() {
			@Override
			public CompletableFuture<Void> write(DeadLetter letter) {
				return CompletableFuture.failedFuture(new IllegalStateException("Failing row contains (sesame)"));
			}
		};
		deploy(running("route", "t").onFailure(OnFailure.DEAD_LETTER)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> acknowledgment.reject("no")));
		publish("t", "sesame");
		settle();
		assertThat(this.degradations.current()).singleElement().satisfies((problem) -> {
			assertThat(problem.text()).contains("IllegalStateException").doesNotContain("sesame");
			assertThat(this.degradations.causeText(problem)).contains("sesame");
		});
	}

}
