package io.gobridge.mqtt.reconcile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Every event in every state of a filter. What may happen, and what comes of it, is the
 * page in the documentation, which is made from this walk.
 */
class ManagedFilterTests {

	private static final Path PAGE = Path.of("../docs/appendix/filters.md");

	private static final Duration RECHECK = Duration.ofHours(1);

	private static final WantedSubscription WANTED = ReconcileFixture.plan("a").subscriptions().iterator().next();

	private static final ManagedFilter.Proof WINDOW = new ManagedFilter.Proof(10, 20L, 0);

	/** What an event is called with in the walk. */
	private static final Map<FilterEvent, UnaryOperator<ManagedFilter>> EVENTS = new EnumMap<>(FilterEvent.class);

	static {
		EVENTS.put(FilterEvent.WANT, (filter) -> filter.wanted(WANTED));
		EVENTS.put(FilterEvent.DROP, ManagedFilter::dropped);
		EVENTS.put(FilterEvent.RESUME, (filter) -> filter.connected(WINDOW));
		EVENTS.put(FilterEvent.BEGIN, (filter) -> filter.connected(null));
		EVENTS.put(FilterEvent.SUBSCRIBE, (filter) -> filter.on(FilterEvent.SUBSCRIBE));
		EVENTS.put(FilterEvent.PROBE, (filter) -> filter.on(FilterEvent.PROBE));
		EVENTS.put(FilterEvent.EXCLUDE,
				(filter) -> filter.on(FilterEvent.EXCLUDE, Answer.Refusal.forConnection(0x95, "too large"), null));
		EVENTS.put(FilterEvent.GRANT, (filter) -> filter.subscribed(1, null, 10, RECHECK));
		EVENTS.put(FilterEvent.REFUSE, (filter) -> filter.subscribed(0x87, null, 10, RECHECK));
		EVENTS.put(FilterEvent.DRAIN, (filter) -> filter.draining(10, 0));
		EVENTS.put(FilterEvent.PASS, (filter) -> filter.on(FilterEvent.PASS));
		EVENTS.put(FilterEvent.UNSUBSCRIBE, (filter) -> filter.on(FilterEvent.UNSUBSCRIBE));
		EVENTS.put(FilterEvent.GONE, (filter) -> filter.gone(true, WINDOW));
		EVENTS.put(FilterEvent.STAY, (filter) -> filter.stayed(0x83, null, 10));
		EVENTS.put(FilterEvent.SILENCE, (filter) -> filter.unanswered(10, RECHECK));
		EVENTS.put(FilterEvent.ABANDON, (filter) -> filter.on(FilterEvent.ABANDON));
		EVENTS.put(FilterEvent.RECORD, ManagedFilter::recording);
		EVENTS.put(FilterEvent.FORGET, (filter) -> filter.on(FilterEvent.FORGET));
		EVENTS.put(FilterEvent.WRITTEN, (filter) -> filter.on(FilterEvent.WRITTEN));
		EVENTS.put(FilterEvent.NOT_WRITTEN, (filter) -> filter.notWritten(10));
		EVENTS.put(FilterEvent.FOUND, (filter) -> filter.read(LedgerEntry.of(filter.filter())));
		EVENTS.put(FilterEvent.MISSED, (filter) -> filter.read(null));
	}

	private static ManagedFilter filter(BrokerState broker, LedgerState ledger, boolean wanted) {
		return new ManagedFilter(new LedgerEntry(TopicFilter.of("a"), 1), wanted ? WANTED : null, ledger, broker,
				wanted ? WANTED : null, null, null);
	}

	private static List<ManagedFilter> allStates() {
		List<ManagedFilter> all = new ArrayList<>();
		for (BrokerState broker : BrokerState.values()) {
			for (LedgerState ledger : LedgerState.values()) {
				all.add(filter(broker, ledger, true));
				all.add(filter(broker, ledger, false));
			}
		}
		return all;
	}

	@ParameterizedTest
	@EnumSource
	void everyEventEndsInEveryStateAsTheTablesHaveItOrIsRefused(FilterEvent event) {
		UnaryOperator<ManagedFilter> happens = Objects.requireNonNull(EVENTS.get(event));
		int legal = 0;
		for (ManagedFilter filter : allStates()) {
			BrokerState broker = filter.broker().after(event);
			LedgerState ledger = filter.ledger().after(event);
			boolean neverForgotten = event == FilterEvent.FORGET && filter.wanted() != null;
			if (broker == null || ledger == null || neverForgotten) {
				assertThatIllegalStateException().as("%s in %s", event, filter).isThrownBy(() -> happens.apply(filter));
				continue;
			}
			legal++;
			ManagedFilter after = happens.apply(filter);
			assertThat(after.broker()).as("%s in %s", event, filter).isEqualTo(broker);
			assertThat(after.ledger()).as("%s in %s", event, filter).isEqualTo(ledger);
			assertThat(after.filter()).isEqualTo(filter.filter());
			if (event != FilterEvent.WANT && event != FilterEvent.DROP) {
				assertThat(after.wanted()).isEqualTo(filter.wanted());
			}
		}
		assertThat(legal).as("an event that may never happen").isPositive();
	}

	@Test
	void whatIsBeingForgottenIsNeverCoveredByThat() {
		for (LedgerState ledger : EnumSet.of(LedgerState.FORGETTING, LedgerState.DOUBTFUL)) {
			assertThat(Covering.of(filter(BrokerState.ABSENT, ledger, false), true)).isEqualTo(Covering.LATE);
			assertThat(Covering.of(filter(BrokerState.CLEARED, ledger, false), false)).isEqualTo(Covering.LATE);
			assertThat(Covering.of(filter(BrokerState.CLEARED, ledger, false), true)).as("of somebody else")
				.isEqualTo(Covering.DISPLACED);
		}
	}

	@Test
	void whatIsWantedIsCoveredInEveryState() {
		assertThat(allStates()).filteredOn((filter) -> filter.wanted() != null)
			.allMatch((filter) -> Covering.of(filter, true) == Covering.WANTED);
	}

	@Test
	void noStateIsLeftAloneForEver() {
		// Nobody wants it: something is sent, written, awaited or due, until it is gone.
		for (BrokerState state : BrokerState.values()) {
			boolean way = EnumSet
				.of(FilterEvent.UNSUBSCRIBE, FilterEvent.DRAIN, FilterEvent.PASS, FilterEvent.SILENCE,
						FilterEvent.FORGET)
				.stream()
				.anyMatch((event) -> state.after(event) != null);
			assertThat(way).as(state.name()).isTrue();
		}
	}

	@Test
	void thePageHasEveryCell() throws IOException {
		String page = page();
		if (Boolean.getBoolean("docs.write")) {
			Files.writeString(PAGE, page);
		}
		assertThat(PAGE).as("run the test with -Ddocs.write=true and commit the page").content().isEqualTo(page);
	}

	private static String page() {
		StringBuilder page = new StringBuilder(
				"""
						# What can happen to a filter

						Made from the code by `ManagedFilterTests`; do not edit. The engine keeps one record for each topic filter. It has a state at the
						broker and a state in the [ledger](../inbox.md#the-store-directory), and each event moves both. In the tables, a row is a state, a column is an event, and a cell is the next state. An empty cell means that the event
						cannot happen in that state. The names are those of `BrokerState`, `LedgerState` and `FilterEvent`, whose comments say what they mean.

						## The broker

						```mermaid
						stateDiagram-v2
						""");
		Map<String, Set<String>> arrows = new TreeMap<>();
		Set<FilterEvent> drawn = EnumSet.range(FilterEvent.SUBSCRIBE, FilterEvent.SILENCE);
		for (BrokerState state : BrokerState.values()) {
			for (FilterEvent event : drawn) {
				BrokerState after = state.after(event);
				if (after != null && after != state) {
					arrows.computeIfAbsent(state + " --> " + after, (any) -> new TreeSet<>())
						.add(event.name().toLowerCase(Locale.ROOT));
				}
			}
		}
		arrows.forEach((arrow, events) -> page.append("    ")
			.append(arrow)
			.append(" : ")
			.append(String.join(", ", events))
			.append('\n'));
		page.append("```\n\nNot drawn: `RESUME`, `BEGIN`, `WANT` and `FOUND`, which are in the table.\n\n");
		table(page, BrokerState.values(), BrokerState::after);
		page.append("\n## The ledger\n\n");
		table(page, LedgerState.values(), LedgerState::after);
		page.append(
				"""

						## What happens to its messages

						While the application wants the filter, its messages are `WANTED`. Otherwise the table below applies. A message that is:

						- `WANTED` waits for its route.
						- `HELD` waits until it is decided whether the filter stays.
						- `LATE` is dropped and counted, since the broker is only completing earlier deliveries. [An edit keeps it](../provided-routes.md#topics-that-an-edit-drops).
						- `DISPLACED` becomes a dead letter, or waits for an operator.
						- `NONE` is not accounted for by this filter.

						| state at the broker | with a dead-letter store | without a dead-letter store |
						|---|---|---|
						""");
		for (BrokerState state : BrokerState.values()) {
			page.append("| `").append(state).append("` | ");
			for (boolean letters : new boolean[] { true, false }) {
				Covering recorded = Covering.of(filter(state, LedgerState.RECORDED, false), letters);
				Covering forgetting = Covering.of(filter(state, LedgerState.FORGETTING, false), letters);
				page.append('`').append(recorded).append('`');
				if (recorded != forgetting) {
					page.append(", `").append(forgetting).append("` while the ledger is forgetting the filter");
				}
				page.append(" | ");
			}
			page.setLength(page.length() - 1);
			page.append('\n');
		}
		return page.toString();
	}

	private static <S extends Enum<S>> void table(StringBuilder page, S[] states, Step<S> step) {
		List<FilterEvent> events = new ArrayList<>();
		for (FilterEvent event : FilterEvent.values()) {
			for (S state : states) {
				if (step.after(state, event) != state) {
					events.add(event);
					break;
				}
			}
		}
		page.append("| state |");
		events.forEach((event) -> page.append(" `").append(event).append("` |"));
		page.append("\n|---|").append("---|".repeat(events.size())).append('\n');
		for (S state : states) {
			page.append("| **").append(state).append("** |");
			for (FilterEvent event : events) {
				S after = step.after(state, event);
				page.append((after != null) ? " " + after + " |" : " |");
			}
			page.append('\n');
		}
	}

	private interface Step<S> {

		@Nullable S after(S state, FilterEvent event);

	}

}
