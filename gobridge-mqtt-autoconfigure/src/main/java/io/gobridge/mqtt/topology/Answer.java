package io.gobridge.mqtt.topology;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the routes and sessions that the topology providers declare in one poll. */
final class Answer {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	/**
	 * How many times a session had become active on this instance before the providers
	 * were asked. If a session becomes active later, this answer may be too old for that
	 * session.
	 */
	final long mark;

	final Entries<MqttRouteDefinitionBuilder> routes = new Entries<>("route", "id");

	final Entries<Map<String, String>> sessions = new Entries<>("session", "name");

	Answer(long mark) {
		this.mark = mark;
	}

	/**
	 * Asks a provider, and adds its entries. If this throws, the answer is incomplete.
	 */
	void ask(MqttTopologyProvider provider) throws Exception {
		try (Call call = new Call(ClassNames.ofInstance(provider))) {
			provider.provide(call);
		}
	}

	/**
	 * Lets the application's callback fill a map with a session's property keys, and
	 * returns that map with the values converted to text.
	 */
	static Map<String, String> textOf(Consumer<Map<String, @Nullable Object>> keys) {
		Map<String, @Nullable Object> values = new LinkedHashMap<>();
		keys.accept(values);
		Map<String, String> text = new TreeMap<>();
		values.forEach((key, value) -> putText(text, key, value));
		return text;
	}

	/** Copies values as text, so that two answers compare by content. */
	private static void putText(Map<String, String> keys, String key, @Nullable Object value) {
		if (value instanceof Optional<?> optional) {
			putText(keys, key, optional.orElse(null));
		}
		else if (value instanceof Collection<?> list) {
			putText(keys, key, list.toArray());
		}
		else if (value instanceof Object[] elements) {
			for (int i = 0; i < elements.length; i++) {
				putText(keys, key + "[" + i + "]", elements[i]);
			}
		}
		else if (value instanceof char[] characters) {
			keys.put(key, new String(characters));
		}
		else if (value != null) {
			String text = value.toString();
			// Refuse a value with Object's toString(). Its text would differ in each
			// answer, and so restart the session each time.
			if (text.startsWith(value.getClass().getName() + "@")) {
				throw ValueFreeText.mark(new IllegalArgumentException(
						"The value of " + key + " is a " + value.getClass().getTypeName() + ". Put a String"));
			}
			keys.put(key, text);
		}
	}

	/** The declared routes or the declared sessions, by id or name. */
	static final class Entries<T> {

		final Map<String, T> valid = new LinkedHashMap<>();

		final Map<String, Cause> invalid = new LinkedHashMap<>();

		/**
		 * The invalid entries whose callback has thrown, with the settings that it had
		 * made until then.
		 */
		final Map<String, T> unfinished = new LinkedHashMap<>();

		private final String kind;

		/** The word for an entry's key in error messages: "id" or "name". */
		private final String key;

		private Entries(String kind, String key) {
			this.kind = kind;
			this.key = key;
		}

		int size() {
			return this.valid.size() + this.invalid.size();
		}

		private void add(String id, T entry, @Nullable Cause failure) {
			if (id.isBlank()) {
				this.invalid.put(id, Cause.own("it has no " + this.key));
			}
			else if (this.valid.remove(id) != null || this.invalid.containsKey(id)) {
				this.unfinished.remove(id);
				// Refuse both duplicates. Keeping the first could give each instance a
				// different entry, since a provider may read its rows in any order.
				this.invalid.put(id, Cause.own("the providers declare its " + this.key + " more than once"));
			}
			else if (failure != null) {
				this.invalid.put(id, failure);
				this.unfinished.put(id, entry);
			}
			else {
				this.valid.put(id, entry);
			}
		}

	}

	private final class Call implements MqttTopology, AutoCloseable {

		private final String provider;

		private boolean returned;

		private boolean warned;

		Call(String provider) {
			this.provider = provider;
		}

		@Override
		public void route(@Nullable String id, Consumer<MqttRouteDefinitionBuilder> route) {
			String key = Objects.requireNonNullElse(id, "");
			MqttRouteDefinitionBuilder builder = MqttRouteDefinition.builder(key);
			add(Answer.this.routes, key, builder, attempt(() -> route.accept(builder)));
		}

		@Override
		public void session(@Nullable String name, Consumer<Map<String, @Nullable Object>> keys) {
			Map<String, String> text = new TreeMap<>();
			add(Answer.this.sessions, Objects.requireNonNullElse(name, ""), text,
					attempt(() -> text.putAll(textOf(keys))));
		}

		private static @Nullable Cause attempt(Runnable callback) {
			try {
				callback.run();
				return null;
			}
			catch (Throwable ex) {
				logger.debug("The callback of a provider's entry has failed", ex);
				return Cause.of("its callback threw", ex);
			}
		}

		private synchronized <T> void add(Entries<T> entries, String id, T entry, @Nullable Cause failure) {
			if (this.returned) {
				throw tooLate(entries.kind);
			}
			entries.add(id, entry, failure);
		}

		private IllegalStateException tooLate(String kind) {
			String text = "The provider " + this.provider + " declares a " + kind + " after its call has returned, so "
					+ "the " + kind + " is not in the answer. Wait for the data inside provide()";
			if (!this.warned) {
				// Log it too, since an asynchronous caller may swallow the exception.
				this.warned = true;
				logger.warn(text);
			}
			return ValueFreeText.mark(new IllegalStateException(text));
		}

		@Override
		public synchronized void close() {
			this.returned = true;
		}

	}

}
