package io.gobridge.mqtt.router.inbound;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the warning about queuing messages in a session with an inbox, where a slow disk
 * delays the acknowledgements. No handler runs in these tests.
 */
class InboxQueueCheckTests extends RouterFixture {

	/**
	 * The broker's own limit of unacknowledged messages, far below our Receive Maximum.
	 */
	private static final int BROKER_WINDOW = 20;

	private static final int STEP_MILLIS = 10;

	private final Queue<Runnable> disk = new ArrayDeque<>();

	@TempDir
	Path directory;

	private InboundFlow.OfEpoch epoch;

	private int packetId;

	private int brokerWindow = BROKER_WINDOW;

	private int receiveMaximum = 192;

	@BeforeEach
	void start() {
		start(new RouterSettings.Inbox(true, 1 << 30, false));
	}

	private void start(RouterSettings.Inbox inbox) {
		this.router = builder(192).receiveMaximum(this.receiveMaximum).inbox(inbox).build();
		this.router.watch().brokerQueue().enable();
		this.router.start(new PowerLossDisk(this.directory).directory(), this.disk::add);
		route(automatic("route", "a"));
		this.epoch = open(1, false);
	}

	@AfterEach
	void stop() {
		this.router.closeInbox();
		sync();
	}

	@ParameterizedTest
	@ValueSource(ints = { 20_000, 1000, 300 })
	void diskThatHangsOrIsSlowIsNamedUntilItKeepsUp(int syncMillis) {
		assertThat(warningWithin(4, syncMillis)).isNull();
		assertThat(warningWithin(4, syncMillis).text()).contains("the disk of the inbox " + this.directory)
			.doesNotContain("inbox.enabled");
		sync();
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(problem(ProblemKind.BROKER_QUEUEING)).isNull();
	}

	@Test
	void backlogOfARouteOnABusyDiskIsNoQueueAtTheBroker() {
		assertThat(warningWithin(12, 30)).isNull();
	}

	@Test
	void aWideWindowThatStillTakesMessagesWarnsOnlyOnceItIsHalfUsed() {
		widen(3000, 3000);
		assertThat(warningWithin(14, 60_000)).isNull();
		assertThat(warningWithin(2, 60_000).text()).contains("50 % used", "of 3000").doesNotContain("may be full");
	}

	@Test
	void aBrokerThatGrantsLessThanAWideWindowIsWarnedOfAtOnce() {
		widen(60_000, BROKER_WINDOW);
		assertThat(warningWithin(7, 60_000).text()).contains("0 % used (20 of 60000)", "grants no more");
	}

	private void widen(int ours, int granted) {
		stop();
		this.routes.clear();
		this.receiveMaximum = ours;
		this.brokerWindow = granted;
		start();
	}

	@Test
	void separateHiccupsDoNotAddUp() {
		for (int round = 0; round < 3; round++) {
			assertThat(warningWithin(1, 1000)).isNull();
			assertThat(warningWithin(3, 30)).isNull();
		}
	}

	/**
	 * Sends 100 messages a second, as far as the broker's window allows, while the disk
	 * syncs at the given interval. Returns the first warning, or {@code null}.
	 */
	private Degradation warningWithin(int seconds, int syncMillis) {
		for (int millis = STEP_MILLIS; millis <= 1000 * seconds; millis += STEP_MILLIS) {
			if (millis % syncMillis == 0) {
				sync();
			}
			if (this.router.snapshot().unsettled() < this.brokerWindow) {
				this.epoch.accept(new StoredDelivery("a", new byte[1], 1, false, false, null, null, null, null, false,
						UserProperties.empty(), List.of(), "test", this.clock.now()), ++this.packetId, NONE);
			}
			this.loop.advance(Duration.ofMillis(STEP_MILLIS));
			if (problem(ProblemKind.BROKER_QUEUEING) != null) {
				break;
			}
		}
		return this.degradations.list().warnings().stream().map(Problem::show).findFirst().orElse(null);
	}

	private void sync() {
		while (!this.disk.isEmpty()) {
			this.disk.remove().run();
		}
	}

}
