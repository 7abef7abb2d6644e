package io.gobridge.mqtt.chaos.replicated;

import java.time.Duration;

import io.gobridge.mqtt.broker.TcpTap;

/**
 * A TCP proxy between one replica and one server, which injects network faults. Faults of
 * one kind may overlap on it. Thread-safe.
 */
final class Link implements AutoCloseable {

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

	@Override
	public void close() {
		this.tap.close();
	}

}
