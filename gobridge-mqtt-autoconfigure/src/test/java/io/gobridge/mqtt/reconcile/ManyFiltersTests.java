package io.gobridge.mqtt.reconcile;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.gobridge.mqtt.reconcile.ReconcileFixture.GRACE;
import static io.gobridge.mqtt.reconcile.ReconcileFixture.plan;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Thousands of filters: what has to be done for each of them must not look at all others.
 */
class ManyFiltersTests {

	private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void provingARemovalCostsTheSameForEachOfThem(boolean letters) {
		prove(100, letters);
		assertThat(prove(1_000, letters) / 1_000).isLessThan(2 * prove(100, letters) / 100);
	}

	/**
	 * Removes what an older installation has subscribed.
	 * @return how many bytes were allocated while the broker confirmed it for the second
	 * time
	 */
	private static long prove(int count, boolean letters) {
		ScriptedLedger ledger = ScriptedLedger.of(filters(count));
		ReconcileFixture fixture = new ReconcileFixture(ledger, UnknownHistory.FAIL);
		fixture.displaced.kept = letters;
		Objects.requireNonNull(fixture.history).load();
		fixture.loop.runReady();
		fixture.epoch = fixture.connection.epoch(1, true);
		fixture.start(plan());
		fixture.loop.advance(ManagedFilter.LOOK_AGAIN);
		answer(fixture);
		fixture.loop.advance(GRACE);
		assertThat(fixture.reconnects).isOne();
		fixture.reconnect(true);
		fixture.loop.advance(GRACE);
		assertThat(fixture.connection.answers).isNotEmpty();
		long before = THREADS.getCurrentThreadAllocatedBytes();
		answer(fixture);
		long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
		fixture.loop.advance(GRACE);
		assertThat(ledger.filters()).isEmpty();
		return allocated;
	}

	/** Answers arrive faster than they are handled. */
	private static void answer(ReconcileFixture fixture) {
		while (!fixture.connection.answers.isEmpty()) {
			while (!fixture.connection.answers.isEmpty()) {
				fixture.connection.answerAsAsked();
			}
			fixture.loop.runReady();
		}
	}

	@Test
	void theCoverageIsBuiltOnceForANewFilter() {
		ReconcileFixture fixture = new ReconcileFixture(new ScriptedLedger(), UnknownHistory.FAIL);
		Objects.requireNonNull(fixture.history).load();
		fixture.loop.runReady();
		fixture.start(plan("a"));
		fixture.answerAll();
		fixture.coverages.clear();
		fixture.change(plan("a", "b"));
		fixture.answerAll();
		assertThat(fixture.coverages).hasSize(1);
	}

	@Test
	void announcingRemovalsReadsTheWantedFiltersOnceForEachPlan() {
		ReconcileFixture fixture = new ReconcileFixture(true, Duration.ZERO);
		FilterNotices notices = new FilterNotices(new ReconcilePorts(
				new ReconcileSettings(KeyPrefix.ofConfigured("test"), true, GRACE, 8, GRACE, GRACE, Duration.ZERO,
						false, BrokerType.AUTO),
				fixture.loop, fixture.clock, fixture.coverages::add, null, fixture.displaced, fixture));
		ManagedFilter unknown = ManagedFilter.of(TopicFilter.of("new"));
		ManagedFilter wanted = unknown.wanted(plan("new").get("new"));
		AtomicInteger reads = new AtomicInteger();
		List<ManagedFilter> all = new AbstractList<>() {

			@Override
			public ManagedFilter get(int index) {
				reads.incrementAndGet();
				return wanted;
			}

			@Override
			public int size() {
				return 1;
			}

		};
		for (int plans = 1; plans <= 2; plans++) {
			notices.changed(unknown, wanted, all);
			for (String filter : filters(10)) {
				ManagedFilter inherited = new ManagedFilter(LedgerEntry.of(TopicFilter.of(filter)), null,
						LedgerState.RECORDED, BrokerState.INHERITED, null, null, null);
				notices.changed(inherited, inherited.draining(0, 0), all);
			}
			assertThat(reads).hasValue(plans);
		}
	}

	private static String[] filters(int count) {
		return IntStream.range(0, count).mapToObj((number) -> "old/" + number).toArray(String[]::new);
	}

}
