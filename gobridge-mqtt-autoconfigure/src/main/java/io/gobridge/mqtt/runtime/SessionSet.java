package io.gobridge.mqtt.runtime;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * The application's current sessions, each represented by an object of type {@code T}.
 * Sessions may be added and removed, so callers should keep a reference to this set, and
 * not to its elements. Safe for any thread.
 *
 * @param <T> the type that represents a session
 */
public interface SessionSet<T> {

	/**
	 * Returns a snapshot of the sessions, in the order in which they were first added.
	 */
	List<T> all();

	/** Returns {@code null} if there is no session with this name. */
	@Nullable T find(String name);

	/**
	 * Registers callbacks for added and removed sessions. They run one at a time, and
	 * must not block.
	 * @param entered called at once for each existing session, and later for each new
	 * session before that session has routes or starts
	 * @param left called after a session has stopped, and before {@code entered} is
	 * called for a session that replaces it
	 */
	void watch(Consumer<T> entered, Consumer<T> left);

	/**
	 * Returns a live view of this set, which applies the function to a session each time
	 * that session is accessed.
	 */
	default <R> SessionSet<R> map(Function<T, R> part) {
		SessionSet<T> source = this;
		return new SessionSet<>() {

			@Override
			public List<R> all() {
				return source.all().stream().map(part).toList();
			}

			@Override
			public @Nullable R find(String name) {
				T session = source.find(name);
				return (session != null) ? part.apply(session) : null;
			}

			@Override
			public void watch(Consumer<R> entered, Consumer<R> left) {
				source.watch((session) -> entered.accept(part.apply(session)),
						(session) -> left.accept(part.apply(session)));
			}

		};
	}

}
