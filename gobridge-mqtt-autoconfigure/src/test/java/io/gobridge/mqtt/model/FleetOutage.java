package io.gobridge.mqtt.model;

import java.util.Arrays;
import java.util.function.Consumer;

import io.gobridge.mqtt.session.SteppedClock;

/**
 * Simulates an outage whose exception the engine does not recognize as one, and checks
 * how many dead letters it causes.
 * <p>
 * Once per interval, the route tests a suspected outage by making a few dead letters and
 * trying the next message. If that call succeeds, the route blames the exception on the
 * messages, which causes more dead letters.
 */
final class FleetOutage {

	/**
	 * The dead letters allowed before the route suspects an outage, which takes five
	 * failing devices.
	 */
	private static final int AT_ITS_BEGINNING = 4;

	private static final int FOR_EACH_KEY_IF_BLAMED = 9;

	private final FleetSetup setup;

	private final SteppedClock clock;

	private final Violations violations;

	private final Consumer<FleetEvent> events;

	private final long begun;

	/**
	 * Which message's first attempt succeeds despite the outage, or 0 for none. Counts
	 * from 1, beginning after the first interval.
	 */
	private final int lucky;

	/**
	 * How often the route may have blamed the exception on the messages: before the
	 * outage, and after the {@link #lucky} call.
	 */
	private int blames;

	/** The number of dead letters of each device. */
	private final int[] letters;

	private int attemptsInTests;

	FleetOutage(FleetSetup setup, SteppedClock clock, Violations violations, Consumer<FleetEvent> events,
			boolean mayBeBlamed, int lucky) {
		this.setup = setup;
		this.clock = clock;
		this.violations = violations;
		this.events = events;
		this.begun = clock.nanoTime();
		this.blames = mayBeBlamed ? 1 : 0;
		this.lucky = lucky;
		this.letters = new int[setup.keys()];
		if (!mayBeBlamed) {
			events.accept(FleetEvent.OUTAGE_OF_UNBLAMED_CAUSE);
		}
	}

	/** Whether a call with only this message succeeds. */
	boolean spares(FleetMessage message) {
		if (message.failed || intervals() == 0 || ++this.attemptsInTests != this.lucky) {
			return false;
		}
		this.blames++;
		this.events.accept(FleetEvent.LUCKY_CALL);
		return true;
	}

	void givenUp(FleetMessage message) {
		this.events.accept(FleetEvent.GIVEN_UP_IN_OUTAGE);
		this.letters[message.key]++;
		int ofEachKey = this.blames * FOR_EACH_KEY_IF_BLAMED;
		int others = Arrays.stream(this.letters).map((ofKey) -> Math.max(0, ofKey - ofEachKey)).sum();
		this.violations.unless(others <= AT_ITS_BEGINNING + WaitRules.RUN * intervals(), "Outage: ", others,
				" dead letters after ", intervals(), " intervals, beside ", ofEachKey, " for each key");
	}

	private long intervals() {
		return (this.clock.nanoTime() - this.begun) / this.setup.interval().toNanos();
	}

}
