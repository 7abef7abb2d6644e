package io.gobridge.mqtt.route.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;

import org.springframework.util.ReflectionUtils;

/** The member names that fill the properties of a class. Thread-safe. */
final class MemberNames {

	/** The index of a name that the class ignores on purpose. */
	static final int IGNORED = -1;

	static final int UNKNOWN = -2;

	final List<Property> properties = new ArrayList<>();

	final HiddenFields hidden;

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

	/** The properties, by the {@link Spelling#letters} of their names and aliases. */
	private final Map<String, Set<Integer>> similar = new HashMap<>();

	/** The annotation of another library that names a member, by that name. */
	private final Map<String, String> foreign;

	MemberNames(BeanDeserializerBase bean, BeanDescription description, DeserializationContext context,
			Set<String> ignoredHere, ObjectMapper mapper) {
		DeserializationConfig config = context.getConfig();
		this.type = description.getBeanClass();
		this.takesAny = bean.hasAnySetter();
		this.delegates = bean.getValueInstantiator().canCreateUsingDelegate();
		this.foreignTree = (this.takesAny || this.delegates) ? null : ForeignTrees.explain(this.type);
		this.exact = bean.isCaseInsensitive() ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER) : new HashMap<>();
		this.foreign = IgnoredAnnotations.memberNames(description);
		Consumer<SettableBeanProperty> add = (property) -> add(property.getName(), property.findAliases(config),
				property);
		bean.properties().forEachRemaining(add);
		bean.creatorProperties().forEachRemaining(add);
		Set<String> unwrapped = new TreeSet<>();
		bean.collectAllPropertyNamesTo(unwrapped);
		unwrapped.forEach((name) -> add(name, List.of(), null));
		JsonIgnoreProperties.Value ignored = config.getDefaultPropertyIgnorals(this.type, description.getClassInfo());
		Stream
			.concat(description.getIgnoredPropertyNames().stream(),
					(ignored != null) ? ignored.findIgnoredForDeserialization().stream() : Stream.empty())
			.forEach((name) -> this.exact.putIfAbsent(name, IGNORED));
		ignoredHere.forEach((name) -> this.exact.put(name, IGNORED));
		JsonIncludeProperties.Value inclusions = config.getDefaultPropertyInclusions(this.type,
				description.getClassInfo());
		Set<String> included = (inclusions != null) ? inclusions.getIncluded() : null;
		this.hidden = new HiddenFields(description, bean.getValueInstantiator(), mapper,
				(name) -> this.takesAny || ignores(name) || (included != null && !included.contains(name)));
		this.plain = ignoredHere.isEmpty() ? PlainObjectReader.of(bean, names(), context) : null;
	}

	private void add(String name, List<PropertyName> aliases, @Nullable SettableBeanProperty reader) {
		Integer known = this.exact.get(name);
		if (known == null || (!name(known).equals(name) && !aliases.isEmpty())) {
			int index = this.properties.size();
			List<String> spellings = Stream.concat(Stream.of(name), aliases.stream().map(PropertyName::getSimpleName))
				.toList();
			this.properties.add(new Property(name, spellings, reader,
					(reader != null) ? ValueKind.meantFor(reader.getType()) : Set.of()));
			spellings.forEach((each) -> {
				this.exact.putIfAbsent(each, index);
				this.similar.computeIfAbsent(Spelling.letters(each), (key) -> new TreeSet<>()).add(index);
			});
		}
	}

	String name(int property) {
		return this.properties.get(property).name;
	}

	List<String> names() {
		return this.properties.stream().map(Property::name).toList();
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

	boolean ignores(String member) {
		return this.exact.getOrDefault(member, UNKNOWN) == IGNORED;
	}

	/** Whether the class has a property with exactly this name, or ignores it. */
	boolean knows(String member) {
		return this.exact.containsKey(member);
	}

	/** The properties whose names have the same letters as a member's. */
	Set<Integer> similar(String member) {
		String letters = Spelling.letters(member);
		return Spelling.mayVary(member, letters) ? this.similar.getOrDefault(letters, Set.of()) : Set.of();
	}

	/** Whether a name of a similar property has the same words as a member's. */
	boolean hasWords(int property, String member) {
		List<String> names = this.properties.get(property).spellings;
		for (String name : names) {
			if ((names.size() == 1 || Spelling.letters(name).equals(Spelling.letters(member)))
					&& Spelling.haveSameWords(member, name)) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Whether a member is refused if a similar property cannot read it: the property
	 * cannot be {@code null}, or another library's annotation names the member.
	 */
	boolean mustRead(String member, int property) {
		return this.properties.get(property).isPrimitive() || this.foreign.containsKey(member);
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
		return this.takesAny || (this.properties.isEmpty() && hasNoFields(this.type));
	}

	static boolean hasNoFields(Class<?> type) {
		return Stream.of(type.getDeclaredFields()).allMatch((field) -> Modifier.isStatic(field.getModifiers()));
	}

	/** Whether all properties are primitive, and an object has only 0 and false. */
	boolean hasOnlyZeros(Object object) {
		if (!this.properties.stream().allMatch(Property::isPrimitive)) {
			return false;
		}
		List<Field> fields = new ArrayList<>();
		ReflectionUtils.doWithFields(object.getClass(), fields::add, (field) -> field.getType().isPrimitive()
				&& !ignores(field.getName()) && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
		return !fields.isEmpty() && fields.stream()
			.allMatch((field) -> field.trySetAccessible()
					&& HiddenFields.isZero(field, ReflectionUtils.getField(field, object)));
	}

	String describe(int property) {
		return this.type.getSimpleName() + "." + name(property);
	}

	/** Names the class and its properties. Names from a payload may be confidential. */
	String describe() {
		return (this.properties.isEmpty() ? "no setters" : LogText.some(names())) + " in " + this.type.getSimpleName();
	}

	/**
	 * A property of the class.
	 *
	 * @param spellings the name and the aliases
	 * @param reader Jackson's reader, which an unwrapped property lacks
	 * @param kinds the kinds of value that may be meant for it
	 */
	record Property(String name, List<String> spellings, @Nullable SettableBeanProperty reader, Set<ValueKind> kinds) {

		boolean isPrimitive() {
			return this.reader != null && this.reader.getType().isPrimitive();
		}

	}

	private record Member(String name, int index) {
	}

}
