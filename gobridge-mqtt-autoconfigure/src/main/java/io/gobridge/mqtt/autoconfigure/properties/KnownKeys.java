package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.ResolvableType;

/**
 * The valid keys of a properties class. They are discovered by running Spring Boot's
 * binder over that class, so a new property does not have to be registered here.
 */
public final class KnownKeys {

	public static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("gobridge.mqtt");

	private static final Map<Class<?>, KnownKeys> cache = new ConcurrentHashMap<>();

	private final Map<String, ResolvableType> children = new LinkedHashMap<>();

	private KnownKeys(Class<?> type) {
		if (type.isEnum() || !type.getPackageName().equals(KnownKeys.class.getPackageName())) {
			return;
		}
		new Binder().bind(ROOT, Bindable.of(type), new BindHandler() {

			@Override
			public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target,
					BindContext context) {
				if (context.getDepth() == 0) {
					return target;
				}
				KnownKeys.this.children.put(name.getLastElement(Form.DASHED), target.getType());
				return null;
			}

		});
	}

	public static KnownKeys of(Class<?> type) {
		return cache.computeIfAbsent(type, KnownKeys::new);
	}

	/**
	 * The elements of a name from an index on, without case and punctuation. For an
	 * environment variable, these are the words between its underscores.
	 */
	public static List<String> words(ConfigurationPropertyName name, int from) {
		return IntStream.range(from, name.getNumberOfElements())
			.mapToObj((i) -> name.getElement(i, Form.UNIFORM))
			.toList();
	}

	/**
	 * Finds the key that a list of words spells. An element with dashes, such as
	 * {@code no-local}, may be given as one word or as several.
	 * @return the key, such as {@code subscriptions[1].no-local}; {@code null} if there
	 * is none, or it is inside a map
	 */
	public @Nullable String find(List<String> words) {
		for (Map.Entry<String, ResolvableType> child : this.children.entrySet()) {
			String name = child.getKey();
			for (List<String> spelling : List.of(List.of(name.replace("-", "")), List.of(name.split("-")))) {
				if (words.size() >= spelling.size() && words.subList(0, spelling.size()).equals(spelling)) {
					String rest = find(child.getValue(), words.subList(spelling.size(), words.size()));
					if (rest != null) {
						return name + rest;
					}
				}
			}
		}
		return null;
	}

	private static @Nullable String find(ResolvableType type, List<String> words) {
		KnownKeys nested = of(type.toClass());
		if (words.isEmpty()) {
			return (nested.children.isEmpty() && !is(Map.class, type)) ? "" : null;
		}
		if (is(Collection.class, type) && words.get(0).matches("\\d+")) {
			String rest = find(type.getGeneric(), words.subList(1, words.size()));
			return (rest != null) ? "[" + words.get(0) + "]" + rest : null;
		}
		String key = nested.find(words);
		return (key != null) ? "." + key : null;
	}

	/**
	 * Returns all keys that are not inside a map. Keys inside a list of objects are given
	 * with the index 0.
	 */
	public List<String> all() {
		List<String> keys = new ArrayList<>();
		this.children.forEach((name, type) -> {
			boolean list = is(Collection.class, type);
			List<String> nested = of((list ? type.getGeneric() : type).toClass()).all();
			nested.forEach((key) -> keys.add(name + (list ? "[0]." : ".") + key));
			if (nested.isEmpty() && !is(Map.class, type)) {
				keys.add(name);
			}
		});
		return keys;
	}

	/** Returns, for each map property by name, the keys that its entries can have. */
	public Map<String, KnownKeys> maps() {
		Map<String, KnownKeys> maps = new LinkedHashMap<>();
		this.children.forEach((name, type) -> {
			if (is(Map.class, type)) {
				maps.put(name, of(type.getGeneric(1).toClass()));
			}
		});
		return maps;
	}

	private static boolean is(Class<?> kind, ResolvableType type) {
		return kind.isAssignableFrom(type.toClass());
	}

}
