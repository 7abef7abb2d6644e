package io.gobridge.mqtt.message;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The route and delivery that a thread is working on, so that every log line shows them:
 * the diagnostic context (MDC) has the {@linkplain #SESSION session}, the
 * {@linkplain #ROUTE route} and, for a single delivery, the {@linkplain #TOPIC topic}.
 * Never a payload.
 * <p>
 * Immutable. Contexts are closed on the thread that opened them, in reverse order.
 * Closing one restores the previous values, including those set by other code.
 */
public final class DeliveryContext {

	/** The key of the name of the session. */
	public static final String SESSION = "mqtt.session";

	/** The key of the id of the route. */
	public static final String ROUTE = "mqtt.route";

	/** The key of the topic of the delivery. */
	public static final String TOPIC = "mqtt.topic";

	private static final ThreadLocal<@Nullable Opened> OPENED = new ThreadLocal<>();

	private final String session;

	private final String route;

	private final @Nullable String topic;

	private DeliveryContext(String session, String route, @Nullable String topic) {
		this.session = session;
		this.route = route;
		this.topic = topic;
	}

	/**
	 * The context for everything a route does.
	 * @param session the name of the session
	 * @param route the id of the route
	 * @return the context, without a topic
	 */
	public static DeliveryContext of(String session, String route) {
		return new DeliveryContext(session, route, null);
	}

	/**
	 * The context of one delivery of the route.
	 * @param topic the topic of the delivery
	 * @return a context with the topic
	 */
	public DeliveryContext on(String topic) {
		return new DeliveryContext(this.session, this.route, topic);
	}

	/**
	 * The session that the work belongs to.
	 * @return the name of the session
	 */
	public String session() {
		return this.session;
	}

	/**
	 * The route that the work belongs to.
	 * @return the id of the route
	 */
	public String route() {
		return this.route;
	}

	/**
	 * The topic of the delivery.
	 * @return the topic, or {@code null} if the work is not for a single delivery
	 */
	public @Nullable String topic() {
		return this.topic;
	}

	/**
	 * What this thread is working on.
	 * @return the context that was opened last, or {@code null}
	 */
	public static @Nullable DeliveryContext current() {
		Opened opened = OPENED.get();
		return (opened != null) ? opened.context : null;
	}

	/**
	 * Puts a context on this thread, or none, until {@link #close()}.
	 * @param context the context, or {@code null} if the thread turns to other work
	 */
	public static void open(@Nullable DeliveryContext context) {
		Opened opened = new Opened(context, OPENED.get());
		OPENED.set(opened);
		change(SESSION, opened.session, (context != null) ? context.session : null);
		change(ROUTE, opened.route, (context != null) ? context.route : null);
		put(TOPIC, (context != null) ? context.loggedTopic() : null);
	}

	/**
	 * Removes the context that was opened last on this thread, and restores the previous
	 * one.
	 */
	public static void close() {
		Opened opened = OPENED.get();
		if (opened == null) {
			return;
		}
		change(SESSION, MDC.get(SESSION), opened.session);
		change(ROUTE, MDC.get(ROUTE), opened.route);
		put(TOPIC, opened.topic);
		if (opened.outer != null) {
			OPENED.set(opened.outer);
		}
		else {
			OPENED.remove();
		}
	}

	private @Nullable String loggedTopic() {
		return (this.topic != null) ? LogText.escaped(this.topic) : null;
	}

	/** Saves a write for each message, since a lane's session and route stay the same. */
	private static void change(String key, @Nullable String current, @Nullable String value) {
		if (!Objects.equals(current, value)) {
			put(key, value);
		}
	}

	private static void put(String key, @Nullable String value) {
		if (value != null) {
			MDC.put(key, value);
		}
		else {
			MDC.remove(key);
		}
	}

	/**
	 * Runs a task in this context.
	 * @param task the task
	 */
	public void run(Runnable task) {
		open(this);
		try {
			task.run();
		}
		finally {
			close();
		}
	}

	/**
	 * Wraps an executor so that its tasks run in this context. Whatever a task leaves in
	 * the diagnostic context is removed after it: the next task of the thread may belong
	 * to another route.
	 * @param executor runs the tasks
	 * @return an executor that runs them in this context
	 */
	public Executor on(Executor executor) {
		return (task) -> executor.execute(() -> {
			@Nullable Map<String, String> before = MDC.getCopyOfContextMap();
			open(this);
			try {
				task.run();
			}
			finally {
				close();
				if (before != null) {
					MDC.setContextMap(before);
				}
				else {
					MDC.clear();
				}
			}
		});
	}

	/**
	 * Adds the values of this context to a diagnostic context.
	 * @param base the other values, or {@code null}
	 * @return a new map
	 */
	public Map<String, String> with(@Nullable Map<String, String> base) {
		Map<String, String> all = new HashMap<>((base != null) ? base : Map.of());
		all.put(SESSION, this.session);
		all.put(ROUTE, this.route);
		if (this.topic != null) {
			all.put(TOPIC, LogText.escaped(this.topic));
		}
		return all;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof DeliveryContext that && this.session.equals(that.session)
				&& this.route.equals(that.route) && Objects.equals(this.topic, that.topic);
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.session, this.route, this.topic);
	}

	@Override
	public String toString() {
		return this.session + "/" + this.route + ((this.topic != null) ? " on " + loggedTopic() : "");
	}

	/**
	 * One context on one thread, with the diagnostic values that it replaced.
	 */
	private static final class Opened {

		private final @Nullable DeliveryContext context;

		private final @Nullable Opened outer;

		private final @Nullable String session = MDC.get(SESSION);

		private final @Nullable String route = MDC.get(ROUTE);

		private final @Nullable String topic = MDC.get(TOPIC);

		Opened(@Nullable DeliveryContext context, @Nullable Opened outer) {
			this.context = context;
			this.outer = outer;
		}

	}

}
