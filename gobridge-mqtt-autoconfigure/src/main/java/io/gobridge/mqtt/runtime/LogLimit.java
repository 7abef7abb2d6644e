package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps lines that come with messages from filling the log. The first few lines of a kind
 * in a minute are written and the others counted; the count is written when the minute is
 * over, or the session stops. The number of kinds in a minute is bounded too, as others
 * may choose them. Safe for any thread, and nothing here waits except the log's
 * appenders.
 */
public final class LogLimit {

	/** How many lines of a kind are written in a window. */
	public static final int LINES = 3;

	/** How long a window is. */
	public static final Duration WINDOW = Duration.ofMinutes(1);

	private static final Logger logger = LoggerFactory.getLogger(LogLimit.class);

	private static final int KINDS = 16;

	private static final String OTHERS = "others";

	private final SessionClock clock;

	private final Timer timer;

	private final ConcurrentMap<Object, Window> windows = new ConcurrentHashMap<>();

	/**
	 * Creates a limit.
	 * @param clock the time
	 * @param timer runs what ends a window
	 */
	public LogLimit(SessionClock clock, Timer timer) {
		this.clock = clock;
		this.timer = timer;
	}

	/**
	 * Writes a line, unless enough of its kind have been written.
	 * @param kind what makes lines alike: a route and a cause, for example, but nothing
	 * that is unique to a message. Needs {@code equals}
	 * @param line writes the line; told whether it is the first of its kind for a while,
	 * which may say more
	 * @param rest writes how many lines of the kind were left out, at the end of the
	 * window
	 */
	public void log(Object kind, Consumer<Boolean> line, LongConsumer rest) {
		Window window = window(kind);
		long number = window.count.incrementAndGet();
		if (number <= LINES) {
			line.accept(number == 1);
		}
		else if (number == LINES + 1) {
			this.timer.schedule(() -> end(window, rest), WINDOW.minusNanos(this.clock.nanoTime() - window.begun));
		}
	}

	/** Writes only the first line of a kind in each window, and later the count. */
	public void logFirst(Object kind, Runnable line, LongConsumer rest) {
		log(kind, (first) -> {
			if (first) {
				line.run();
			}
		}, rest);
	}

	/** Writes only the first line of a kind in each window. */
	public void logFirst(Object kind, Runnable line) {
		logFirst(kind, line, (rest) -> {
		});
	}

	private Window window(Object kind) {
		long now = this.clock.nanoTime();
		if (this.windows.size() >= KINDS) {
			this.windows.values().removeIf((window) -> window.isOver(now));
		}
		Object bounded = (this.windows.size() < KINDS || this.windows.containsKey(kind)) ? kind : OTHERS;
		Window window = this.windows.compute(bounded,
				(same, known) -> (known != null && !known.isOver(now)) ? known : new Window(bounded, now));
		return (window != null) ? window : new Window(bounded, now);
	}

	private void end(Window window, LongConsumer rest) {
		this.windows.remove(window.kind, window);
		long left = window.count.get() - LINES;
		if (window.kind != OTHERS) {
			rest.accept(left);
		}
		else {
			logger.warn("{} more lines about other failures were left out in the last {} s", left, WINDOW.toSeconds());
		}
	}

	/**
	 * Runs a task after a while, as {@link SessionLoop#scheduleAtLatestOnClose} does.
	 */
	@FunctionalInterface
	public interface Timer {

		/**
		 * Runs a task later.
		 * @param task the task
		 * @param delay how long from now
		 */
		void schedule(Runnable task, Duration delay);

	}

	/**
	 * Limits a warning to one line for each subject, without a window. Bounded, because
	 * others choose subjects such as topics. Not thread-safe.
	 */
	public static final class OncePerSubject {

		private static final int CAPACITY = 1000;

		private final Set<String> subjects = new HashSet<>();

		/** Whether the line for a subject of bounded length is to be written. */
		public boolean isFirst(String subject) {
			return this.subjects.size() < CAPACITY && this.subjects.add(subject);
		}

	}

	/**
	 * Spaces the lines about a failure that is retried every few seconds, up to two
	 * minutes apart. Not thread-safe.
	 */
	public static final class Thinning {

		private final Backoff pauses = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(2));

		private boolean failing;

		private long next;

		/** Whether the line for a failure at this time is to be written. */
		public boolean isDue(long nanoTime) {
			if (this.failing && nanoTime - this.next < 0) {
				return false;
			}
			this.failing = true;
			this.next = nanoTime + this.pauses.next().toNanos();
			return true;
		}

		/** The failure has passed, so the next one is written at once. */
		public void reset() {
			this.failing = false;
			this.pauses.reset();
		}

	}

	private static final class Window {

		private final Object kind;

		private final long begun;

		private final AtomicLong count = new AtomicLong();

		Window(Object kind, long begun) {
			this.kind = kind;
			this.begun = begun;
		}

		/**
		 * If lines were left out, the timer still reports them after this.
		 */
		boolean isOver(long now) {
			return now - this.begun >= WINDOW.toNanos();
		}

	}

}
