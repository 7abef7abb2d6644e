package io.gobridge.mqtt.router.lane;

import java.time.Duration;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.runtime.ElasticPool;
import io.gobridge.mqtt.runtime.Threads;

/**
 * The threads that the lanes of one session run on, named
 * {@code gobridge-mqtt-<session>-lane-<n>}. There is one per busy lane, and none once all
 * lanes have been idle for a while.
 */
public final class LaneThreads {

	/** Shared, or each session would keep idle threads for its own busiest moment. */
	private static final ElasticPool POOL = new ElasticPool("gobridge-mqtt-lane-", Duration.ofSeconds(10));

	private LaneThreads() {
	}

	/**
	 * Returns an executor of platform threads. They are daemons and end when they have
	 * been idle for a while, so that the executor need not be closed. Its tasks run with
	 * the context class loader of this method's caller.
	 * @param session the name of the session
	 * @return the executor
	 */
	public static Executor platform(String session) {
		return POOL.executor(prefix(session), Thread.currentThread().getContextClassLoader());
	}

	/**
	 * Returns an executor of virtual threads.
	 * @param session the name of the session
	 * @return the executor
	 * @throws UnsupportedOperationException before Java 21
	 */
	public static Executor virtual(String session) {
		return Threads.virtual(prefix(session));
	}

	private static String prefix(String session) {
		return "gobridge-mqtt-" + session + "-lane-";
	}

}
