package io.gobridge.mqtt.topology;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once that the application changes routes on this instance only, although another
 * instance may take over their session. Internal, thread-safe.
 */
public final class LocalChangeWarning {

	private static final Logger logger = LoggerFactory.getLogger(MqttRouteRegistry.class);

	/**
	 * Set while the current thread runs {@link #exempt}. It is a thread-local rather than
	 * a parameter, since an adapter may know the route registry only by its interface.
	 */
	private static final ThreadLocal<@Nullable Boolean> EXEMPT = new ThreadLocal<>();

	/**
	 * The names of the sessions whose routes were changed before {@link #sharedIf} was
	 * called. That method checks them.
	 */
	private final Set<String> early = new HashSet<>();

	private @Nullable Predicate<String> shared;

	private boolean warned;

	/**
	 * Changes routes without the warning. Meant for adapters that make the same change on
	 * every instance.
	 */
	public static <T> T exempt(Supplier<T> change) {
		EXEMPT.set(true);
		try {
			return change.get();
		}
		finally {
			EXEMPT.remove();
		}
	}

	/**
	 * Sets the predicate that tells, by a session's name, whether another instance may
	 * take that session over.
	 */
	public synchronized void sharedIf(Predicate<String> shared) {
		this.shared = shared;
		this.early.forEach(this::changed);
	}

	/**
	 * Called on the thread that has registered, replaced or unregistered a route of this
	 * session.
	 */
	public synchronized void changed(String session) {
		if (this.warned || EXEMPT.get() != null) {
			return;
		}
		if (this.shared == null) {
			this.early.add(session);
		}
		else if (this.shared.test(session)) {
			this.warned = true;
			logger.warn("Session '{}': register, replace and unregister change only this instance, and may wait "
					+ "until it leads. An instance that takes over without such a route unsubscribes from its topics. "
					+ "Declare routes that change in an MqttTopologyProvider, which every instance asks. "
					+ "See docs/provided-routes.md", session);
		}
	}

}
