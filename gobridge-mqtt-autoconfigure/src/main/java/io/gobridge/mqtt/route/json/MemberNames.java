package io.gobridge.mqtt.route.json;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;

/** The member names that fill the properties of a class. Thread-safe. */
final class MemberNames {

	/** The index of a name that the class ignores on purpose. */
	static final int IGNORED = -1;

	static final int UNKNOWN = -2;

	/** The name of each property, by its index. */
	final List<String> properties = new ArrayList<>();

	/** Whether the class is created from one value, such as a map of all members. */
	final boolean delegates;

	/** Whether the members that fill no property go to an any-setter. */
	private final boolean takesAny;

	/** Why the class cannot be read, if it is a tree of another JSON library. */
	final @Nullable String foreignTree;

	/** Reads the class without a wrapper around the parser, if that is possible. */
	final @Nullable PlainObjectReader plain;

	private final Class<?> type;

	private final Map<String, Integer> exact;

	/**
	 * The last member at each position. Devices repeat their order, and Jackson reuses
	 * its strings, so this spares most lookups. Races do no harm.
	 */
	private final @Nullable Member[] recent = new @Nullable Member[32];

	private final Map<String, Set<Integer>> similar = new HashMap<>();

	/** The annotation of another library that names a member, by that name. */
	private final Map<String, String> foreign;

	MemberNames(BeanDeserializerBase bean, BeanDescription description, DeserializationContext context,
			Set<String> ignoredHere) {
		DeserializationConfig config = context.getConfig();
		this.type = description.getBeanClass();
		this.takesAny = bean.hasAnySetter();
		this.delegates = bean.getValueInstantiator().canCreateUsingDelegate();
		this.foreignTree = (this.takesAny || this.delegates) ? null : ForeignTrees.explain(this.type);
		this.exact = bean.isCaseInsensitive() ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER) : new HashMap<>();
		this.foreign = IgnoredAnnotations.memberNames(description);
		Consumer<SettableBeanProperty> add = (property) -> add(property.getName(), property.findAliases(config));
		bean.properties().forEachRemaining(add);
		bean.creatorProperties().forEachRemaining(add);
		Set<String> unwrapped = new TreeSet<>();
		bean.collectAllPropertyNamesTo(unwrapped);
		unwrapped.forEach((name) -> add(name, List.of()));
		JsonIgnoreProperties.Value ignored = config.getDefaultPropertyIgnorals(this.type, description.getClassInfo());
		Stream
			.concat(description.getIgnoredPropertyNames().stream(),
					(ignored != null) ? ignored.findIgnoredForDeserialization().stream() : Stream.empty())
			.forEach((name) -> this.exact.putIfAbsent(name, IGNORED));
		ignoredHere.forEach((name) -> this.exact.put(name, IGNORED));
		this.plain = ignoredHere.isEmpty() ? PlainObjectReader.of(bean, this.properties, context) : null;
	}

	private void add(String name, List<PropertyName> aliases) {
		Integer known = this.exact.get(name);
		if (known == null || (!this.properties.get(known).equals(name) && !aliases.isEmpty())) {
			int index = this.properties.size();
			this.properties.add(name);
			Stream.concat(Stream.of(name), aliases.stream().map(PropertyName::getSimpleName)).forEach((each) -> {
				this.exact.putIfAbsent(each, index);
				this.similar.computeIfAbsent(simplify(each), (key) -> new TreeSet<>()).add(index);
			});
		}
	}

	/**
	 * The index of the property that has exactly this name or alias, {@link #IGNORED} or
	 * {@link #UNKNOWN}.
	 * @param position the position of the member in its object
	 */
	int exact(String member, int position) {
		int slot = position & (this.recent.length - 1);
		Member recent = this.recent[slot];
		if (recent == null || recent.name != member) {
			recent = new Member(member, this.exact.getOrDefault(member, UNKNOWN));
			this.recent[slot] = (recent.index != UNKNOWN) ? recent : null;
		}
		return recent.index;
	}

	/**
	 * The properties whose names differ from a member's only in letter case, "_" and "-".
	 * In short names the case has a meaning, as in T and t. A leading "_" marks metadata,
	 * and a leading "-" the opposite.
	 */
	Set<Integer> similar(String member) {
		String simple = simplify(member);
		return (simple.length() <= 2 || member.startsWith("_") || member.startsWith("-")) ? Set.of()
				: this.similar.getOrDefault(simple, Set.of());
	}

	private static String simplify(String name) {
		return name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
	}

	/** Refuses a member that fills no property, if the class expects it to. */
	void checkUnused(String member) {
		String annotation = this.foreign.get(member);
		if (annotation != null) {
			throw new RefusedValueException("its member '" + member + "' is named by " + annotation
					+ ", which Jackson 3 ignores. " + IgnoredAnnotations.REMEDY);
		}
	}

	/** Whether the class takes any member, or has nothing to fill. */
	boolean needsNoMatch() {
		return this.takesAny || (this.properties.isEmpty() && Stream.of(this.type.getDeclaredFields())
			.allMatch((field) -> Modifier.isStatic(field.getModifiers())));
	}

	/** Names the class and its properties. Names from a payload may be confidential. */
	String describe() {
		return (this.properties.isEmpty() ? "no setters" : LogText.some(this.properties)) + " in "
				+ this.type.getSimpleName();
	}

	private record Member(String name, int index) {
	}

}
