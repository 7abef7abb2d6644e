package io.gobridge.mqtt.route.key;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.KotlinDetector;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.expression.AccessException;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.TypedValue;
import org.springframework.expression.spel.SpelEvaluationException;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.DataBindingPropertyAccessor;
import org.springframework.expression.spel.support.SimpleEvaluationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.payload.Reinterpreted;
import io.gobridge.mqtt.runtime.ClassNames;

/**
 * Computes the de-duplication key of a message with the {@code deduplicateBy} expression
 * of its route. The expression can read properties and call instance methods, but cannot
 * use types, constructors or beans. Thread-safe.
 * <p>
 * The encoding of the expression's value is a stored format with two forms. Form 1
 * encodes the value from the converted payload. Form 2 is used only if the conversion has
 * rounded a JSON decimal, and also encodes the exact digits. The {@code text} and
 * {@code series} of a {@link MessageKeys.Key} belong to the format too, since sorted keys
 * are built from them.
 * <p>
 * JSON decimals are compared by value, so 1.5 and 1.50 give the same key, unless the
 * property is a {@code BigDecimal}. The integer 1 and the decimal 1.0 give different
 * keys. Maps and sets are compared by {@code toString()}, so the order of their elements
 * matters. If a map or set contains an array, its text includes the array's identity hash
 * code, so two copies of a message get different keys.
 */
public final class KeyExpression {

	private static final boolean JACKSON_PRESENT = ClassUtils.isPresent("tools.jackson.databind.JsonNode",
			KeyExpression.class.getClassLoader());

	/**
	 * A marker in the digest of each value of form 2, so that the digest cannot equal a
	 * value of form 1.
	 */
	private static final byte[] FORM_2 = { 2 };

	/**
	 * The deepest nesting of a key's value. A cyclic value would otherwise be encoded
	 * forever.
	 */
	private static final int MAX_DEPTH = 8;

	/**
	 * This many bytes at the start and at the end of a binary value are each read as a
	 * number. Sorted keys are ordered by these two numbers.
	 */
	private static final int NUMBER_BYTES = 5;

	private final String text;

	private final Evaluator evaluator;

	/**
	 * A second evaluator that does not unbox Kotlin's value classes, so that the
	 * expression can read the properties of a value class. It is {@code null} without
	 * kotlin-reflect.
	 */
	private final @Nullable Evaluator boxingEvaluator;

	private final KeyScope scope;

	/** The route's current id, followed by its earlier ids. */
	private final List<String> routeIds;

	private final boolean readsPayload;

	/**
	 * Parses a payload that the handler takes unconverted, such as a {@code String}, so
	 * that the expression can read its properties. It is {@code null} if the expression
	 * needs no such parsing.
	 */
	private final @Nullable DocumentReader document;

	/**
	 * Parses and checks an expression.
	 * @param payloadType the class of every converted payload, or {@code null} if it is
	 * unknown
	 * @param documents supplies the parser for unconverted payloads. It is called only if
	 * the expression may read the properties of such a payload
	 * @throws InvalidHandlerException if the expression can never find a key
	 */
	public KeyExpression(String text, KeyScope scope, @Nullable Class<?> payloadType,
			Supplier<DocumentReader> documents) {
		this.text = text;
		this.scope = scope;
		this.routeIds = Stream.concat(Stream.of(scope.id()), scope.formerly().stream()).distinct().toList();
		this.evaluator = Evaluator.of(text);
		this.boxingEvaluator = KotlinDetector.isKotlinReflectPresent() ? Evaluator.of(text, ValueClassAccessor.create())
				: null;
		KeyReferences references = new KeyReferences(text, this.evaluator.expression.getAST());
		references.checkVariables(scope.templates());
		this.readsPayload = references.readsPayload();
		boolean converted = payloadType != null && !isRaw(payloadType);
		if (payloadType != null && converted) {
			references.checkPayload(payloadType);
		}
		this.document = (references.readsPayloadProperties() && !converted) ? documents.get() : null;
	}

	private static SpelExpression parse(String text) {
		try {
			return new SpelExpressionParser().parseRaw(text);
		}
		catch (ExpressionException | IllegalArgumentException | IllegalStateException ex) {
			throw KeyReferences.invalid(text, "cannot be parsed: " + ex.getMessage());
		}
	}

	/**
	 * Whether the expression reads only user properties, and so finds no key in a message
	 * without them. The expression must be valid.
	 */
	public static boolean needsUserProperties(String text) {
		return new KeyReferences(text, parse(text).getAST()).readsOnly(KeyReferences.USER_PROPERTIES);
	}

	static boolean isRaw(Class<?> type) {
		return type == Object.class || type == byte[].class || CharSequence.class.isAssignableFrom(type)
				|| ByteBuffer.class.isAssignableFrom(type);
	}

	public String text() {
		return this.text;
	}

	/**
	 * Computes the key of a message.
	 * @param payload the payload as the handler gets it
	 * @throws MissingKeyException if the message has no key
	 */
	public MessageKeys.Key key(MqttDelivery delivery, @Nullable Object payload) throws Exception {
		Object readable = (this.document != null && payload != null && isRaw(payload.getClass()))
				? this.document.read(delivery) : payload;
		StringBuilder text = new StringBuilder();
		byte[] value;
		try {
			value = value(delivery, readable, text);
		}
		catch (MissingKeyException ex) {
			throw (this.readsPayload && delivery.payload().length == 0)
					? missing("finds none in an empty payload, such as a deleted retained message") : ex;
		}
		byte[] exact = exactValue(delivery, readable, value);
		return keyOf(delivery, (exact != null) ? List.of(exact, value) : List.of(value), text.toString());
	}

	/**
	 * Computes the key of a message that Jackson alone would have read differently, so
	 * that the keys that are stored from Jackson's reading still match.
	 */
	public MessageKeys.Key keyOfReadings(MqttDelivery delivery, Reinterpreted payload) throws Exception {
		MessageKeys.Key key = key(delivery, this.readsPayload ? payload.forKey().get() : payload.value());
		Object exactNames = this.readsPayload ? payload.forAlias().get() : null;
		MessageKeys.Key other;
		try {
			other = (exactNames != null) ? key(delivery, exactNames) : key;
		}
		catch (MissingKeyException ex) {
			return key;
		}
		if (Arrays.equals(other.value(), key.value())) {
			return key;
		}
		// With a property left at its default, different messages can have this digest.
		List<MessageKeys.Alias> aliases = new ArrayList<>(key.aliases());
		aliases.add(new MessageKeys.Alias(other.value(), other.series(), other.text(), true));
		other.aliases()
			.forEach((alias) -> aliases.add(new MessageKeys.Alias(alias.value(), alias.series(), alias.text(), true)));
		return new MessageKeys.Key(key.value(), key.payload(), key.series(), key.text(), aliases, key.arrival());
	}

	/**
	 * Makes a digest for each combination of a route id, current or earlier, and a form
	 * of the value. The first digest is the key that is stored. The others are aliases,
	 * under which the message may have been stored earlier.
	 * @param forms the encodings of the value, newest first
	 */
	private MessageKeys.Key keyOf(MqttDelivery delivery, List<byte[]> forms, String text) {
		byte[] topic = bytes(delivery.topic());
		List<MessageKeys.Alias> digests = new ArrayList<>();
		for (String id : this.routeIds) {
			byte[] route = bytes(id);
			int series = (id + '\0' + delivery.topic()).hashCode();
			for (int i = 0; i < forms.size(); i++) {
				digests.add(
						new MessageKeys.Alias(MessageKeys.Key.digest(route, topic, forms.get(i)), series, text, i > 0));
			}
		}
		return new MessageKeys.Key(digests.get(0).value(), MessageKeys.Key.digest(delivery.payload()),
				digests.get(0).series(), text, digests.subList(1, digests.size()),
				delivery.receivedAt().toEpochMilli());
	}

	/**
	 * Returns the expression's value in form 2, which has the exact digits of JSON
	 * decimals, or {@code null} if form 1 has lost no digits.
	 */
	private byte @Nullable [] exactValue(MqttDelivery delivery, @Nullable Object payload, byte[] value)
			throws ReflectiveOperationException {
		JsonDecimals json = (JACKSON_PRESENT && this.readsPayload) ? JsonDecimals.of(delivery, payload, this.text)
				: null;
		if (json == null) {
			return null;
		}
		try {
			// Use the exact digits only if the expression has the same value for the
			// rounded JSON as for the converted payload. If the values differ, the
			// conversion has changed the value in some other way than by rounding.
			if (!Arrays.equals(value, value(delivery, json.rounded(), new StringBuilder()))) {
				return null;
			}
			byte[] exact = value(delivery, json.exact(), new StringBuilder());
			return Arrays.equals(value, exact) ? null : MessageKeys.Key.digest(FORM_2, value, exact);
		}
		catch (MissingKeyException ex) {
			// The expression reads something that the handler's type has and the plain
			// JSON lacks, so form 1 is used.
			return null;
		}
	}

	private byte[] value(MqttDelivery delivery, @Nullable Object payload, StringBuilder text)
			throws ReflectiveOperationException {
		Root root = new Root(delivery, payload, this::variables);
		Object value;
		try {
			value = evaluate(this.evaluator, root);
		}
		catch (MissingKeyException ex) {
			// Fall back on reading Kotlin's value classes in their boxed form. This must
			// remain the second choice, because existing stored keys were made from the
			// unboxed values that the getters return.
			if (this.boxingEvaluator == null) {
				throw ex;
			}
			return encode(evaluate(this.boxingEvaluator, root), true, 0, text);
		}
		return encode(value, false, 0, text);
	}

	private Map<String, String> variables(String topic) {
		try {
			return this.scope.matching().apply(topic).variables(topic);
		}
		catch (RuntimeException ex) {
			throw missing("cannot be evaluated (" + ex.getMessage() + ")");
		}
	}

	private @Nullable Object evaluate(Evaluator evaluator, Root root) {
		try {
			return evaluator.expression.getValue(evaluator.context, root);
		}
		catch (RuntimeException ex) {
			// SpEL sometimes wraps our own MissingKeyException, which already explains
			// the problem.
			if (NestedExceptionUtils.getMostSpecificCause(ex) instanceof MissingKeyException explained) {
				throw explained;
			}
			// Leave out the exception's message, which may quote the payload.
			throw missing("cannot be evaluated ("
					+ ((ex instanceof SpelEvaluationException spel) ? spel.getMessageCode() : ClassNames.ofInstance(ex))
					+ ")");
		}
	}

	/**
	 * Encodes a value so that every instance and every run gets the same bytes.
	 * @param text receives the text of each scalar in the value, followed by a slash
	 */
	private byte[] encode(@Nullable Object any, boolean unwrap, int depth, StringBuilder text)
			throws ReflectiveOperationException {
		Object value = (any instanceof Optional<?> optional) ? optional.orElse(null) : any;
		value = unwrap ? ValueClassAccessor.unwrap(value) : value;
		value = JACKSON_PRESENT ? JsonNodeAccessor.plain(value) : value;
		if (value == null) {
			throw missing((depth == 0) ? "is null" : "has a part that is null");
		}
		if (value instanceof ByteBuffer buffer) {
			byte[] content = new byte[buffer.remaining()];
			buffer.duplicate().get(content);
			value = content;
		}
		if (value instanceof byte[] content && content.length > 0) {
			appendEnds(content, text);
			return content;
		}
		List<?> parts = parts(value);
		if (parts == null) {
			String scalar = scalar(value);
			text.append(scalar).append('/');
			return bytes(scalar);
		}
		if (parts.isEmpty() || depth == MAX_DEPTH) {
			throw missing(parts.isEmpty() ? "is empty" : "is nested too deeply");
		}
		byte[][] encoded = new byte[parts.size()][];
		for (int i = 0; i < encoded.length; i++) {
			encoded[i] = encode(parts.get(i), unwrap, depth + 1, text);
		}
		return MessageKeys.Key.digest(encoded);
	}

	private static void appendEnds(byte[] content, StringBuilder text) {
		int length = Math.min(content.length, NUMBER_BYTES);
		text.append(new BigInteger(1, content, 0, length)).append('/');
		text.append(new BigInteger(1, content, content.length - length, length)).append('/');
	}

	private static @Nullable List<?> parts(Object value) throws ReflectiveOperationException {
		if (value instanceof List<?> list) {
			return list;
		}
		if (value.getClass().isArray()) {
			return Arrays.asList(ObjectUtils.toObjectArray(value));
		}
		if (!value.getClass().isRecord()) {
			return null;
		}
		List<@Nullable Object> components = new ArrayList<>();
		for (RecordComponent component : value.getClass().getRecordComponents()) {
			Method accessor = component.getAccessor();
			ReflectionUtils.makeAccessible(accessor);
			components.add(accessor.invoke(value));
		}
		return components;
	}

	private String scalar(Object value) {
		// Use a Date's epoch time, because its toString() depends on the time zone and
		// has no milliseconds.
		String scalar = (value instanceof Date date) ? Long.toString(date.getTime()) : value.toString();
		if (scalar == null || scalar.isBlank()) {
			throw missing("is blank");
		}
		if (!(value instanceof CharSequence || value instanceof Number)
				&& scalar.equals(value.getClass().getName() + "@" + Integer.toHexString(value.hashCode()))) {
			throw missing("is a " + value.getClass().getName() + ", which has no toString() to identify it");
		}
		return scalar;
	}

	/**
	 * Returns the UTF-16 code units of a text. A charset encoder would replace unpaired
	 * surrogates, and so give different texts the same key.
	 */
	private static byte[] bytes(String text) {
		ByteBuffer bytes = ByteBuffer.allocate(text.length() * Character.BYTES);
		bytes.asCharBuffer().put(text);
		return bytes.array();
	}

	private MissingKeyException missing(String problem) {
		return new MissingKeyException(this.text, problem);
	}

	/** Reads a payload as a map. */
	@FunctionalInterface
	public interface DocumentReader {

		@Nullable Object read(MqttDelivery delivery) throws Exception;

	}

	/**
	 * An expression with its evaluation context. Each context needs a separately parsed
	 * expression, since an expression caches the accessors of its context.
	 */
	private record Evaluator(SpelExpression expression, EvaluationContext context) {

		static Evaluator of(String text, PropertyAccessor... preferred) {
			List<PropertyAccessor> accessors = new ArrayList<>(List.of(preferred));
			accessors.add(new Entries());
			accessors.add(DataBindingPropertyAccessor.forReadOnlyAccess());
			SimpleEvaluationContext.Builder context = JACKSON_PRESENT ? JsonNodeAccessor.context(accessors)
					: SimpleEvaluationContext.forPropertyAccessors(accessors.toArray(PropertyAccessor[]::new));
			return new Evaluator(parse(text), context.withInstanceMethods().withAssignmentDisabled().build());
		}

	}

	private record Root(MqttDelivery delivery, @Nullable Object payload,
			Function<String, Map<String, String>> variables) {

		@Nullable Object get(String name) {
			return switch (name) {
				case KeyReferences.PAYLOAD -> this.payload;
				case KeyReferences.VARIABLES -> this.variables.apply(this.delivery.topic());
				case KeyReferences.USER_PROPERTIES -> userProperties();
				default -> null;
			};
		}

		private Map<String, String> userProperties() {
			Map<String, String> first = new HashMap<>();
			this.delivery.userProperties().forEach((entry) -> first.putIfAbsent(entry.name(), entry.value()));
			return first;
		}

	}

	/**
	 * Lets the expression read {@code payload}, {@code variables}, {@code userProperties}
	 * and the entries of maps. An absent entry is {@code null}.
	 */
	private static final class Entries implements ReadOnlyAccessor {

		@Override
		public Class<?>[] getSpecificTargetClasses() {
			return new Class<?>[] { Root.class, Map.class };
		}

		@Override
		public boolean canRead(EvaluationContext context, @Nullable Object target, String name) {
			return target instanceof Root || target instanceof Map;
		}

		@Override
		public TypedValue read(EvaluationContext context, @Nullable Object target, String name) throws AccessException {
			if (!canRead(context, target, name)) {
				// This happens if SpEL has cached this accessor for a payload of another
				// type. The exception makes SpEL look for the right accessor.
				throw new AccessException("Not a map");
			}
			return new TypedValue((target instanceof Map<?, ?> map) ? map.get(name)
					: Objects.requireNonNull((Root) target).get(name));
		}

	}

}
