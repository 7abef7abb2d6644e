package io.gobridge.mqtt.runtime;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * The sessions that an application has now, each as an element of some type. Sessions may
 * come and go, so a reader keeps the set and not its elements. Safe for any thread.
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
	 * @param entered gets the present sessions at once, and each later one before it has
	 * routes or starts
	 * @param left gets a session after it has stopped, and before its successor enters
	 */
	void watch(Consumer<T> entered, Consumer<T> left);

	/** Returns a view that applies a function at each access. */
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
