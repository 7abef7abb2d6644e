package io.gobridge.mqtt.route.payload;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.runtime.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects a route's warnings about guessed values. A value is guessed if it was
 * converted leniently, so that the publisher may have meant something else. Logs each
 * kind of {@link Guess} once for each {@link Place}, and keeps the warning for the
 * actuator endpoint. Thread-safe.
 * <p>
 * A warning stays until the process ends or the route is registered again. There is no
 * warning for a {@code Duration} in the wrong unit, or for a guess by a
 * {@code MessageConverter} or the application's own deserializer.
 */
public final class RouteWarnings {

	/**
	 * The maximum number of warnings for each kind of guess. The limit is per kind, so
	 * that many warnings about fractions do not hide a warning about a time.
	 */
	private static final int MAX_PLACES = 10;

	private static final Logger logger = LoggerFactory.getLogger(RouteWarnings.class);

	private final String owner;

	private final AtomicReference<List<Warning>> warnings = new AtomicReference<>(List.of());

	/**
	 * Creates an empty list.
	 * @param owner names the route or other reader of the values in log messages
	 */
	public RouteWarnings(String owner) {
		this.owner = owner;
	}

	/**
	 * Returns the name with which the warnings begin, usually that of a route.
	 */
	public String owner() {
		return this.owner;
	}

	/**
	 * Whether {@link #announce} would add a warning. If not, callers can skip their more
	 * expensive checks.
	 */
	public boolean isNew(Guess guess, Place place) {
		return isNew(all(), guess, place);
	}

	private static boolean isNew(List<Warning> known, Guess guess, Place place) {
		int places = 0;
		for (Warning warning : known) {
			if (warning.guess == guess && (warning.place.equals(place) || ++places == MAX_PLACES)) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Logs and keeps a warning, unless it was already issued or the limit for its kind of
	 * guess is reached. Neither {@code problem} nor {@code remedy} may contain data from
	 * a message.
	 * @param problem says how the value was read, in a clause without an initial capital
	 * or a full stop
	 * @param remedy says what to change, in sentences without the last full stop
	 */
	public void announce(Guess guess, Place place, String problem, String remedy) {
		for (List<Warning> known = all(); isNew(known, guess, place); known = all()) {
			Warning warning = new Warning(guess, place, "For " + place + ", " + problem,
					LogText.sentences(remedy, Runbook.GUESSED_VALUE));
			if (this.warnings.compareAndSet(known, Stream.concat(known.stream(), Stream.of(warning)).toList())) {
				logger.warn("{} guessed a value, which is logged once. {}", LogText.escaped(this.owner),
						LogText.sentences(warning.problem, warning.remedy));
				return;
			}
		}
	}

	/** The warnings, oldest first. */
	public List<Warning> all() {
		return Objects.requireNonNull(this.warnings.get());
	}

	/** A warning about a guessed value that has been logged. */
	public record Warning(Guess guess, Place place, String problem, String remedy) {
	}

}
