package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * The network between an application and PostgreSQL, as the driver's socket factory. It
 * counts requests, and delays each by the time of a round trip. A request is all that the
 * driver sends before it waits for an answer, so a JDBC batch is one.
 * <p>
 * Instances with the same directory share their state, also between processes.
 */
public final class DatabaseLink extends ObservedSockets {

	private final String directory;

	private final SharedCounter requests;

	private final SharedCounter delayNanos;

	public DatabaseLink(String directory) throws IOException {
		this.directory = directory;
		this.requests = new SharedCounter(Path.of(directory, "requests"));
		this.delayNanos = new SharedCounter(Path.of(directory, "delay"));
	}

	/**
	 * Returns a JDBC URL that connects through this link. The given URL must already have
	 * a query string.
	 */
	String through(String url) {
		return url + "&socketFactory=" + getClass().getName() + "&socketFactoryArg="
				+ URLEncoder.encode(this.directory, StandardCharsets.UTF_8);
	}

	/** Sets the delay of each request, also for connections that are already open. */
	void delay(Duration roundTrip) {
		this.delayNanos.set(roundTrip.toNanos());
	}

	long requests() {
		return this.requests.get();
	}

	@Override
	Observer observer() {
		return new Observer() {

			private boolean answered = true;

			@Override
			public void sending(byte[] bytes, int from, int length) {
				if (this.answered) {
					this.answered = false;
					request();
				}
			}

			@Override
			public void received() {
				this.answered = true;
			}

		};
	}

	private void request() {
		this.requests.add(1);
		long end = System.nanoTime() + this.delayNanos.get();
		for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
			LockSupport.parkNanos(left);
		}
	}

}
