package io.gobridge.mqtt.comparison;

/**
 * A time in which the application's code ran for a message.
 *
 * @param from its beginning, by {@link System#nanoTime()}
 */
record Activity(String code, int message, Thread thread, long from, long until) {

	static final String LISTENER = "a listener";

	static Activity since(long from, String code, int message) {
		return new Activity(code, message, Thread.currentThread(), from, System.nanoTime());
	}

	boolean beginsDuring(Activity other) {
		return this.thread != other.thread && this.from - other.from > 0 && other.until - this.from > 0;
	}

	@Override
	public String toString() {
		return this.code + " of message " + this.message;
	}

}
