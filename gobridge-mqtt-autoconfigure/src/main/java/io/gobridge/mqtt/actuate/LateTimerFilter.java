package io.gobridge.mqtt.actuate;

import java.util.LinkedHashSet;
import java.util.Set;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.config.MeterFilterReply;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Micrometer from registering timers for sessions that have been removed. A handler
 * or publish may end after its session's removal. It would then register its timer again,
 * and nothing would ever remove that timer. Thread-safe.
 */
public final class LateTimerFilter implements MeterFilter {

	/**
	 * How many removed sessions are remembered. Without a limit, an application that
	 * keeps using new session names would fill the heap.
	 */
	private static final int REMEMBERED = 1000;

	private final Set<String> departed = new LinkedHashSet<>();

	synchronized void entered(String session) {
		this.departed.remove(session);
	}

	synchronized void left(String session) {
		if (this.departed.add(session) && this.departed.size() > REMEMBERED) {
			this.departed.remove(this.departed.iterator().next());
		}
	}

	synchronized boolean hasLeft(@Nullable String session) {
		return this.departed.contains(session);
	}

	@Override
	public MeterFilterReply accept(Meter.Id id) {
		boolean timer = id.getType() == Meter.Type.TIMER || id.getType() == Meter.Type.LONG_TASK_TIMER;
		return (timer && hasLeft(MetersByRoute.session(id))) ? MeterFilterReply.DENY : MeterFilterReply.NEUTRAL;
	}

}
