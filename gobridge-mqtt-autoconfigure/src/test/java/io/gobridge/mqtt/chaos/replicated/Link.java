package io.gobridge.mqtt.chaos.replicated;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;

/**
 * A TCP proxy between one replica and one server, which injects network faults. Faults of
 * one kind may overlap on it. Thread-safe.
 */
final class Link implements AutoCloseable {

	/** Less than half of what a leader needs in either direction. */
	private static final int NARROW_BYTES_PER_SECOND = 2_000;

	private final Map<Direction, Integer> narrowings = new EnumMap<>(Direction.class);

	private final TcpTap tap;

	private final Duration slowness;

	private int refusals;

	private int silences;

	private int delays;

	/**
	 * Creates a link without faults.
	 * @param slowness the delay of each TCP segment while the link is {@link #slow}
	 */
	Link(TcpTap tap, Duration slowness) {
		this.tap = tap;
		this.slowness = slowness;
	}

	int port() {
		return this.tap.port();
	}

	/** Refuses new connections until {@link #welcome()}, and ends the open ones. */
	synchronized void cut(boolean silently) {
		this.refusals++;
		this.tap.refuse();
		if (silently) {
			this.tap.abandonAll();
		}
		else {
			this.tap.cutAll();
		}
	}

	synchronized void welcome() {
		if (--this.refusals == 0) {
			this.tap.welcome();
		}
	}

	void redirect(int port) {
		this.tap.redirect(port);
	}

	synchronized void silence(boolean begins) {
		this.silences += begins ? 1 : -1;
		if (this.silences > 0) {
			this.tap.stall();
		}
		else {
			this.tap.resume();
		}
	}

	synchronized void slow(boolean begins) {
		this.delays += begins ? 1 : -1;
		this.tap.delay((this.delays > 0) ? this.slowness : Duration.ZERO);
	}

	synchronized void narrow(Direction direction, boolean begins) {
		int faults = this.narrowings.merge(direction, begins ? 1 : -1, Integer::sum);
		this.tap.narrow(direction, (faults > 0) ? NARROW_BYTES_PER_SECOND : 0);
	}

	/** Ends the open connections, without refusing new ones. */
	void reset() {
		this.tap.cutAll();
	}

	@Override
	public void close() {
		this.tap.close();
	}

}
