package io.gobridge.mqtt.router.failure;

import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.InboundFlow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests calling {@link Acknowledgment#fail} after the handler has returned, in a session
 * without an inbox, where failed messages wait in memory.
 */
@Tag("slow")
class ReportedFailureWithoutInboxTests extends RouterFixture {

	private final AtomicInteger calls = new AtomicInteger();

	/** The numbers of the attempts that the failure handler was asked about. */
	private final List<Integer> asked = new CopyOnWriteArrayList<>();

	private volatile @Nullable Exception failure = new ConnectException();

	/**
	 * If set, the test settles each attempt itself. Otherwise a background thread does so
	 * after 50 ms.
	 */
	private volatile boolean silent;

	@AfterEach
	void stop() {
		this.router.stop();
	}

	@Test
	void theRetriesAreUsedUp() {
		this.failure = new IllegalStateException();
		receive(1);

		awaitAcknowledged(1);
		assertThat(this.asked).containsExactly(1, 2, 3);
	}

	@Test
	void onlyTheOldestMessageProbes() {
		receive(8);

		await().until(() -> this.asked.contains(4));
		assertThat(this.degradations.current()).hasSize(1);
		assertThat(this.asked).filteredOn((attempt) -> attempt > 1).doesNotHaveDuplicates();
		assertThat(this.connection.written).isEmpty();

		this.failure = null;
		awaitAcknowledged(8);
		assertThat(this.routes.get(0).snapshot().handled()).isEqualTo(8);
		await().until(() -> this.degradations.current().isEmpty());
	}

	@Test
	void anOutageIsReportedAndTimesOutAlthoughNoProbeIsAnsweredInTime() {
		this.silent = true;
		receive(1);
		failAfterReturn(0);
		failAfterReturn(1);
		await().until(() -> !this.degradations.current().isEmpty());

		this.silent = false;
		this.clock.advance(Duration.ofHours(1));
		awaitAcknowledged(1);
	}

	@Test
	void anEarlierAttemptCannotFailTheNext() {
		this.failure = new IllegalStateException();
		this.silent = true;
		receive(1);
		failAfterReturn(0);
		await().until(() -> this.calls.get() == 2);

		this.acknowledgments.get(0).fail(this.failure);
		this.acknowledgments.get(1).acknowledge();
		awaitAcknowledged(1);
		assertThat(this.asked).containsExactly(1);
	}

	@Test
	void duringAStopTheMessageIsLeftToTheBroker() {
		this.failure = new IllegalStateException();
		this.silent = true;
		receive(1);
		await().until(() -> this.calls.get() == 1);
		dispatches().get(0).life().beginStop();

		failAfterReturn(0);
		await().until(dispatches().get(0)::isIdle);
		assertThat(this.calls).hasValue(1);
		assertThat(this.connection.written).isEmpty();
	}

	private void failAfterReturn(int attempt) {
		await().until(() -> this.calls.get() > attempt && dispatches().get(0).isIdle());
		this.acknowledgments.get(attempt).fail(this.failure);
	}

	private void awaitAcknowledged(int messages) {
		await().pollInSameThread().untilAsserted(() -> {
			this.loop.runReady();
			assertThat(this.connection.written).hasSize(messages);
		});
	}

	private void receive(int messages) {
		this.executor = (task) -> new Thread(task).start();
		route(MqttRouteDefinition.builder("uplink")
			.topic("#")
			.ackMode(AckMode.MANUAL)
			.onOutage(OnOutage.WAIT)
			.failureHandler((failed) -> {
				this.asked.add(failed.attempt());
				return MqttFailureDecision.DEFAULT;
			})
			.handler((delivery, acknowledgment) -> {
				this.acknowledgments.add(acknowledgment);
				if (!this.silent) {
					CompletableFuture.delayedExecutor(50, MILLISECONDS).execute(() -> answer(acknowledgment));
				}
				this.calls.incrementAndGet();
			})
			.build());
		InboundFlow.OfEpoch epoch = open(1, true);
		IntStream.rangeClosed(1, messages).forEach((id) -> epoch.accept(delivered("a", "m" + id, 1), id, NONE));
	}

	private void answer(Acknowledgment acknowledgment) {
		Exception answer = this.failure;
		if (answer != null) {
			acknowledgment.fail(answer);
		}
		else {
			acknowledgment.acknowledge();
		}
	}

}
