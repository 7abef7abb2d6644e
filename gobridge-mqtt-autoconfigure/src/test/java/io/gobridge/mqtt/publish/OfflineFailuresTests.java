package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests which failures of publishes and requests are attributed to a missing connection.
 */
class OfflineFailuresTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final PublishFixture fixture = new PublishFixture();

	@Test
	void aTimeoutCountsOnlyIfTheConnectionWasMissingMeanwhile() {
		CompletableFuture<?> offline = this.fixture.publish("offline", 1);
		this.fixture.time.advance(TIMEOUT.dividedBy(2));
		CompletableFuture<?> partly = this.fixture.publish("partly", 1);
		this.fixture.time.advance(TIMEOUT.dividedBy(2));
		this.fixture.connect(false, 10);
		CompletableFuture<?> unanswered = this.fixture.publish("unanswered", 1);
		this.fixture.time.advance(TIMEOUT);
		assertThat(Stream.of(offline, partly, unanswered).map(OfflineFailuresTests::isOffline)).containsExactly(true,
				true, false);
	}

	@Test
	void aMissingReplyCountsOnlyIfTheConnectionWasLost() {
		this.fixture.connect(false, 10);
		CompletableFuture<?> unanswered = this.fixture.template().request("a", "x", String.class);
		this.fixture.time.advance(Duration.ZERO);
		this.fixture.requests.subscribed(this.fixture.wanted.get(0));
		this.fixture.pubAck(1);
		this.fixture.time.advance(TIMEOUT);
		CompletableFuture<?> cut = this.fixture.template().request("a", "x", String.class);
		this.fixture.pubAck(2);
		this.fixture.disconnect();
		this.fixture.time.advance(TIMEOUT);
		assertThat(Stream.of(unanswered, cut).map(OfflineFailuresTests::isOffline)).containsExactly(false, true);
	}

	@Test
	void aMessageThatWaitsOfflineKeepsItsPlaceAndTimesOutOnlyWhileConnected() {
		CompletableFuture<?> waiting = this.fixture.messages.send(PublishFixture.message("first", 2), null, null, null,
				(failure) -> true);
		this.fixture.time.advance(TIMEOUT.multipliedBy(10).plusSeconds(1));
		this.fixture.publish("second", 2);
		this.fixture.connect(false, 10);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH first q2 #1", "PUBLISH second q2 #2");
		this.fixture.time.advance(TIMEOUT);
		assertThat(waiting).isNotDone();
		this.fixture.time.advance(TIMEOUT);
		assertThat(isOffline(waiting)).isFalse();
	}

	private static boolean isOffline(CompletableFuture<?> future) {
		assertThat(future).isCompletedExceptionally();
		return OfflineFailures.contains(catchThrowable(future::join).getCause());
	}

}
