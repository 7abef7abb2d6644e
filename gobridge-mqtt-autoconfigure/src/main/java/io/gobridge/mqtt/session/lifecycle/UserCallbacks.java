package io.gobridge.mqtt.session.lifecycle;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps user code off the threads of the session and the wire: event listeners run on one
 * thread per session, in order, and callbacks of futures that we complete run on others,
 * so that a listener may wait for one. Events are bounded, and the oldest is dropped
 * first; completions are not, as each answers one call.
 */
final class UserCallbacks {

	private static final Logger logger = LoggerFactory.getLogger(UserCallbacks.class);

	static final int MAX_EVENTS = 256;

	private final Consumer<MqttSessionEvent> sink;

	private final Executor executor;

	private final Executor callers;

	private final LongAdder dropped;

	private final Mutex lock = new Mutex();

	private final Queue<Runnable> events = new ArrayDeque<>();

	UserCallbacks(Consumer<MqttSessionEvent> sink, Executor executor, Executor callers, LongAdder dropped) {
		this.sink = sink;
		this.executor = executor;
		this.callers = callers;
		this.dropped = dropped;
	}

	void publish(MqttSessionEvent event) {
		publish(event, this.sink);
	}

	/** Gives an event to one listener, in order with all other events. */
	<T> void publish(T event, Consumer<T> listener) {
		boolean replaced = false;
		this.lock.lock();
		try {
			if (this.events.size() >= MAX_EVENTS) {
				this.events.remove();
				replaced = true;
			}
			this.events.add(() -> call(listener, event));
		}
		finally {
			this.lock.unlock();
		}
		if (replaced) {
			// The task that was to deliver the dropped event delivers another one.
			this.dropped.increment();
		}
		else {
			this.executor.execute(this::deliver);
		}
	}

	private void deliver() {
		Runnable call = this.lock.get(this.events::poll);
		if (call != null) {
			call.run();
		}
	}

	private static <T> void call(Consumer<T> listener, T event) {
		try {
			listener.accept(event);
		}
		catch (Throwable ex) {
			logger.error("A listener of {} failed", event, ex);
		}
	}

	/**
	 * Completes a future of the application.
	 * @param completion completes it
	 */
	void complete(Runnable completion) {
		this.callers.execute(completion);
	}

	/**
	 * Runs something after all events published so far.
	 * @param task the task
	 */
	void execute(Runnable task) {
		this.executor.execute(task);
	}

}
