package io.gobridge.mqtt.publish;

import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.WireThreads;
import reactor.core.scheduler.Schedulers;

import org.springframework.util.ClassUtils;

/**
 * Decides which threads may wait for room in the publish buffer. Room is made by the
 * threads that read and write the connection and by that of the session: each of them
 * would wait for itself. A thread on which Reactor forbids blocking serves many others. A
 * virtual thread is none of these, whatever created it.
 */
final class WaitingThreads {

	private static final BooleanSupplier NON_BLOCKING = ClassUtils.isPresent("reactor.core.scheduler.NonBlocking",
			WaitingThreads.class.getClassLoader()) ? Reactor::isNonBlocking : () -> false;

	private final SessionLoop loop;

	WaitingThreads(SessionLoop loop) {
		this.loop = loop;
	}

	boolean mayWait() {
		return !this.loop.inLoop() && !WireThreads.isCurrent() && !NON_BLOCKING.getAsBoolean();
	}

	/**
	 * Only loaded if Reactor is on the classpath.
	 */
	private static final class Reactor {

		static boolean isNonBlocking() {
			return Schedulers.isInNonBlockingThread();
		}

	}

}
