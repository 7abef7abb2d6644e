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
 * The values that one route has guessed. Logs each kind of guess once for each place, and
 * keeps it for the endpoint. Thread-safe.
 */
public final class RouteWarnings {

	/** For each kind, so that a type with many fractions does not hide a wrong time. */
	private static final int MAX_PLACES = 10;

	private static final Logger logger = LoggerFactory.getLogger(RouteWarnings.class);

	private final String owner;

	private final AtomicReference<List<Warning>> warnings = new AtomicReference<>(List.of());

	/**
	 * Creates an empty list.
	 * @param owner who reads the values, as the subject of a log line
	 */
	public RouteWarnings(String owner) {
		this.owner = owner;
	}

	/** Who reads the values, as the subject of a log line. */
	public String owner() {
		return this.owner;
	}

	/** Whether {@link #announce} would do anything. Spares a route the closer look. */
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
	 * Announces a guess, unless it is known. Neither text may hold anything of a message.
	 * @param problem what was done, without a capital or a full stop
	 * @param remedy sentences without the last full stop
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

	/** A guess that was announced. */
	public record Warning(Guess guess, Place place, String problem, String remedy) {
	}

}
