package io.gobridge.mqtt.runtime;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link SessionSet} to which sessions can be added, and from which they can be
 * removed. Readers take no lock.
 *
 * @param <T> the type that represents a session
 */
public final class MutableSessionSet<T> implements SessionSet<T> {

	private static final Logger logger = LoggerFactory.getLogger(SessionSet.class);

	private final Mutex lock = new Mutex();

	private final List<Consumer<T>> onEntry = new CopyOnWriteArrayList<>();

	private final List<Consumer<T>> onExit = new CopyOnWriteArrayList<>();

	/**
	 * The sessions by name. The map is copied for each change, so that readers need no
	 * lock.
	 */
	private volatile Map<String, T> sessions = Map.of();

	@Override
	public List<T> all() {
		return List.copyOf(this.sessions.values());
	}

	@Override
	public @Nullable T find(String name) {
		return this.sessions.get(name);
	}

	@Override
	public void watch(Consumer<T> entered, Consumer<T> left) {
		this.lock.run(() -> {
			this.onEntry.add(entered);
			this.onExit.add(left);
			all().forEach(entered);
		});
	}

	/**
	 * Adds, replaces or removes a session. During a replacement, readers find either the
	 * old or the new session.
	 * @param session {@code null} removes the session with this name
	 */
	public void put(String name, @Nullable T session) {
		this.lock.run(() -> {
			Map<String, T> next = new LinkedHashMap<>(this.sessions);
			T previous = (session != null) ? next.put(name, session) : next.remove(name);
			this.sessions = next;
			if (previous != null) {
				tell(this.onExit, name, previous);
			}
			if (session != null) {
				tell(this.onEntry, name, session);
			}
		});
	}

	private void tell(List<Consumer<T>> watchers, String name, T session) {
		for (Consumer<T> watcher : watchers) {
			try {
				watcher.accept(session);
			}
			catch (RuntimeException ex) {
				// A watcher may throw, for example because the application's meter filter
				// does. That must not keep the session from running.
				logger.error("Session '{}' has been added or removed, but an observer of it has failed", name, ex);
			}
		}
	}

}
