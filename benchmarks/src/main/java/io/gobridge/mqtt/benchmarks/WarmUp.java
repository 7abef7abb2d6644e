package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Runs the measured path of a {@link RateTrack} until the application's JIT compiler has
 * nearly stopped. A fixed time would not do: on two processors, the compiler can take
 * half of the application's time for many seconds.
 */
final class WarmUp {

	/**
	 * A step is quiet if the compiler has less than this share of the application's time.
	 */
	private static final int QUIET_PERCENT = 5;

	/**
	 * One quiet step is not enough. Code that runs once for each batch reaches the
	 * compiler long after code that runs for each message.
	 */
	private static final int QUIET_STEPS = 3;

	private static final int MOST_STEPS = 30;

	/** A step is cold if its rate is below this share of the warm rate. */
	private static final double COLD = 0.9;

	private final List<Step> steps = new ArrayList<>();

	/**
	 * Warms a started track up.
	 * @param step the length of one step; zero for a single short run
	 */
	WarmUp(RateTrack track, Duration step) throws InterruptedException, IOException {
		int most = step.isZero() ? 1 : MOST_STEPS;
		long start = System.nanoTime();
		for (int quiet = 0; quiet < QUIET_STEPS && this.steps.size() < most;) {
			ProcessorMeter meter = new ProcessorMeter(track.processes());
			track.warmUp(step);
			this.steps.add(new Step((System.nanoTime() - start) / 1e9, track.takeAverageRate()));
			// An unknown share counts as quiet.
			quiet = (meter.compilerPercent() >= QUIET_PERCENT) ? 0 : quiet + 1;
		}
	}

	/**
	 * Returns three cells of a Markdown table: the seconds of the warm-up, the share of
	 * the warm rate in its first step, and the seconds for which the rate stayed cold.
	 */
	String cells(double warmRate) {
		double cold = this.steps.stream()
			.takeWhile((step) -> step.rate() < COLD * warmRate)
			.mapToDouble(Step::endSeconds)
			.max()
			.orElse(0);
		return String.format(Locale.ROOT, "%.0f | %.0f %% | %.0f", this.steps.get(this.steps.size() - 1).endSeconds(),
				100 * this.steps.get(0).rate() / warmRate, cold);
	}

	private record Step(double endSeconds, double rate) {
	}

}
