package io.gobridge.mqtt.router.traffic;

import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Records for operators the messages that arrive for a session's routes, while the
 * session is active on this instance. A stop clears the records. Another instance may get
 * the next messages, and the old records would then make every topic look silent. The
 * monitor guards the changes of {@link #period} and {@link #routes}.
 */
public final class Traffic {

	private final SessionClock clock;

	private final InboundMemory memory;

	private final Map<String, RouteTraffic> routes = new ConcurrentHashMap<>();

	private Recording recording = Recording.OFF;

	/** The current recording period, or {@code null} while the session is not active. */
	private @Nullable Period period;

	public Traffic(SessionClock clock, InboundMemory memory) {
		this.memory = memory;
		this.clock = clock;
	}

	/**
	 * Sets what is recorded from the next start on. By default, neither messages nor
	 * topics are recorded.
	 */
	public synchronized void record(Recording recording) {
		this.recording = recording;
	}

	public synchronized void start() {
		stop();
		// The application's total is the limit of one session times the number of
		// configured sessions. Sessions that are added at run time share that total, and
		// do not raise it.
		long messageBytes = this.recording.messageBytes() * this.memory.configuredSessions();
		long topicBytes = this.recording.topicBytes() * this.memory.configuredSessions();
		this.period = new Period(this.recording, this.clock.now(), () -> this.memory.perSession(messageBytes),
				(topicBytes > 0) ? this.memory.budget(InboundMemory.Purpose.RECORDED_TOPICS, topicBytes)
						: MemoryBudget.fixed(0));
	}

	public synchronized void stop() {
		if (this.period != null) {
			this.period.topicRoom().close();
		}
		this.period = null;
		this.routes.values().forEach(RouteTraffic::close);
		this.routes.clear();
	}

	/**
	 * Begins the record of a route. While the session is not active, returns a record
	 * that keeps no messages and is not listed.
	 */
	public synchronized RouteTraffic add(String route) {
		Instant now = this.clock.now();
		if (this.period == null) {
			return new RouteTraffic(new Period(Recording.OFF, now, () -> 0, MemoryBudget.fixed(0)), now);
		}
		RouteTraffic traffic = new RouteTraffic(this.period, now);
		this.routes.put(route, traffic);
		return traffic;
	}

	/** Deletes the record of a removed route, which frees its memory for other routes. */
	public synchronized void remove(String route) {
		RouteTraffic traffic = this.routes.remove(route);
		if (traffic != null) {
			traffic.close();
		}
	}

	/**
	 * The record of a route, or {@code null} unless the session is active and has the
	 * route.
	 */
	public @Nullable RouteTraffic of(String route) {
		return this.routes.get(route);
	}

	/**
	 * The state that the routes' records share from a start of the session to the next
	 * stop.
	 *
	 * @param topicRoom the bytes that the routes' lists of topics may still take
	 * @param ids supplies the ids of the routes' recent messages
	 */
	record Period(Recording recording, Instant start, MessagePool messages, MemoryBudget.Share topicRoom,
			AtomicLong ids) {

		Period(Recording recording, Instant start, LongSupplier messageBytes, MemoryBudget topics) {
			this(recording, start, new MessagePool(messageBytes), topics.newShare(), new AtomicLong());
		}

	}

}
