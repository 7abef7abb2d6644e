package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Provides the threads on which sessions run the application's code. These threads
 * inherit their thread-local values from the thread that starts the application. So a
 * value that one session's code sets, such as a tenant, is not passed on to new threads.
 * Idle threads end, so nothing needs closing.
 * <p>
 * Each executor that this class returns has threads of its own. So a thread-local value
 * that a task leaves behind reaches no other session, not even a later session of the
 * same name.
 */
public final class ApplicationThreads implements SmartInitializingSingleton {

	/**
	 * Lanes, callbacks and other tasks each have their own source of threads, so that all
	 * three get a share when the system is short of threads.
	 */
	private final InheritingThreads source = new InheritingThreads();

	private final InheritingThreads laneSource = new InheritingThreads();

	private final InheritingThreads callerSource = new InheritingThreads();

	/**
	 * The pool for the lanes of all sessions. With separate pools, each session would
	 * keep idle threads for its own peak load.
	 */
	private final ElasticPool lanes = new ElasticPool(this.laneSource, Duration.ofSeconds(10));

	private final ElasticPool callers = new ElasticPool(this.callerSource, Duration.ofSeconds(1));

	/**
	 * Captures the thread-local values again, since the application's beans may have set
	 * some.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		List.of(this.source, this.laneSource, this.callerSource).forEach(InheritingThreads::inherit);
	}

	/** Runs a task on a new thread. */
	public void start(Runnable task) {
		this.source.execute(task);
	}

	/** Runs a task on a new thread with this name and context class loader. */
	public void start(String name, @Nullable ClassLoader loader, Runnable task) {
		start(() -> {
			Thread.currentThread().setName(name);
			Thread.currentThread().setContextClassLoader(loader);
			task.run();
		});
	}

	/** Returns platform threads for a session's lanes, with the caller's class loader. */
	public Executor lanes(String session) {
		return this.lanes.executor(prefix(session, "lane"), Thread.currentThread().getContextClassLoader());
	}

	/** Returns virtual threads for a session's lanes. */
	public Executor virtualLanes(String session) {
		Executor virtual = Threads.virtual(prefix(session, "lane"));
		// A virtual thread inherits the thread-local values of the thread that starts it,
		// so start it from one of the session's platform threads.
		Executor parent = new SerialQueue("gobridge-mqtt-starting", lanes(session));
		return (task) -> parent.execute(() -> virtual.execute(task));
	}

	/** Returns the threads that complete a session's futures. */
	public CallerThreads callers(String session) {
		return new CallerThreads(this.callers, session);
	}

	/**
	 * Like {@link CallerThreads#SINGLE_USE}, but the threads inherit the application's
	 * thread-local values.
	 */
	public Executor singleUseCallers(String threadName) {
		return CallerThreads.singleUse((work) -> start(threadName, CallerThreads.class.getClassLoader(), work));
	}

	/**
	 * Returns an executor that runs its tasks in order, such as event listeners. A task
	 * that hangs delays no other executor.
	 */
	public Executor serial(String threadName) {
		return new SerialQueue(threadName, this.callers.executor("gobridge-mqtt-callers-", null));
	}

	/**
	 * Returns an executor that runs each task at once, and reuses its idle threads. Tasks
	 * of several sessions may use it only if they run none of the application's code.
	 */
	public Executor pooled(String prefix, @Nullable ClassLoader loader) {
		return this.callers.executor(prefix, loader);
	}

	static String prefix(String session, String role) {
		return "gobridge-mqtt-" + session + "-" + role + "-";
	}

}
