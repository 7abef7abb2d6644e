package io.gobridge.mqtt.route.key;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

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
import io.gobridge.mqtt.topic.TopicTemplate;

/**
 * The {@code deduplicateBy} expression of a route. It can read properties and call
 * instance methods, and reaches no types, constructors or beans. Thread-safe.
 */
public final class KeyExpression {

	private static final boolean JACKSON_PRESENT = ClassUtils.isPresent("tools.jackson.databind.JsonNode",
			KeyExpression.class.getClassLoader());

	/** Values may be cyclic. */
	private static final int MAX_DEPTH = 8;

	private final String text;

	private final SpelExpression expression;

	private final EvaluationContext context;

	private final List<TopicTemplate> templates;

	private final byte[] route;

	private final boolean readsPayload;

	/** Reads the properties of a payload that the handler takes unconverted. */
	private final @Nullable DocumentReader document;

	/**
	 * Parses and checks an expression.
	 * @param payloadType the class of every converted payload, or {@code null}
	 * @param documents called only if properties of an unconverted payload are read
	 * @throws InvalidHandlerException if it can never find a key
	 */
	public KeyExpression(String text, String routeId, List<TopicTemplate> templates, @Nullable Class<?> payloadType,
			Supplier<DocumentReader> documents) {
		this.text = text;
		this.templates = templates;
		this.route = bytes(routeId);
		this.expression = parse(text);
		KeyReferences references = new KeyReferences(text, this.expression.getAST());
		references.checkVariables(templates);
		this.readsPayload = references.readsPayload();
		boolean converted = payloadType != null && !isRaw(payloadType);
		if (payloadType != null && converted) {
			references.checkPayload(payloadType);
		}
		this.document = (references.readsPayloadProperties() && !converted) ? documents.get() : null;
		PropertyAccessor beans = DataBindingPropertyAccessor.forReadOnlyAccess();
		this.context = (JACKSON_PRESENT ? JsonNodeAccessor.context(new Entries(), beans)
				: SimpleEvaluationContext.forPropertyAccessors(new Entries(), beans))
			.withInstanceMethods()
			.withAssignmentDisabled()
			.build();
	}

	private static SpelExpression parse(String text) {
		try {
			return new SpelExpressionParser().parseRaw(text);
		}
		catch (ExpressionException | IllegalArgumentException | IllegalStateException ex) {
			throw KeyReferences.invalid(text, "cannot be parsed: " + ex.getMessage());
		}
	}

	/** Whether a valid expression finds no key in a message without user properties. */
	public static boolean needsUserProperties(String text) {
		return new KeyReferences(text, parse(text).getAST()).readsOnly(KeyReferences.USER_PROPERTIES);
	}

	private static boolean isRaw(Class<?> type) {
		return type == Object.class || type == byte[].class || CharSequence.class.isAssignableFrom(type)
				|| ByteBuffer.class.isAssignableFrom(type);
	}

	public String text() {
		return this.text;
	}

	/**
	 * Computes the key of a message.
	 * @param payload the payload as the handler gets it
	 * @throws MissingKeyException if it has none
	 */
	public MessageKeys.Key key(MqttDelivery delivery, @Nullable Object payload) throws Exception {
		Object readable = (this.document != null && payload != null && isRaw(payload.getClass()))
				? this.document.read(delivery) : payload;
		byte[] value;
		try {
			value = encode(evaluate(delivery, readable), 0);
		}
		catch (MissingKeyException ex) {
			throw (this.readsPayload && delivery.payload().length == 0)
					? missing("finds none in an empty payload, such as a deleted retained message") : ex;
		}
		return new MessageKeys.Key(MessageKeys.Key.digest(this.route, bytes(delivery.topic()), value),
				MessageKeys.Key.digest(delivery.payload()));
	}

	private @Nullable Object evaluate(MqttDelivery delivery, @Nullable Object payload) {
		try {
			return this.expression.getValue(this.context, new Root(delivery, payload, this.templates));
		}
		catch (RuntimeException ex) {
			// Its message may quote the payload.
			throw missing("cannot be evaluated (" + ((ex instanceof SpelEvaluationException spel)
					? spel.getMessageCode() : ex.getClass().getSimpleName()) + ")");
		}
	}

	/** Encodes a value so that every instance and every run gets the same bytes. */
	private byte[] encode(@Nullable Object any, int depth) throws ReflectiveOperationException {
		Object value = (any instanceof Optional<?> optional) ? optional.orElse(null) : any;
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
			return content;
		}
		List<?> parts = parts(value);
		if (parts == null) {
			return bytes(scalar(value));
		}
		if (parts.isEmpty() || depth == MAX_DEPTH) {
			throw missing(parts.isEmpty() ? "is empty" : "is nested too deeply");
		}
		byte[][] encoded = new byte[parts.size()][];
		for (int i = 0; i < encoded.length; i++) {
			encoded[i] = encode(parts.get(i), depth + 1);
		}
		return MessageKeys.Key.digest(encoded);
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
		// The text of a Date depends on the time zone, and has no milliseconds.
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

	/** UTF-16 code units, since an encoder would replace unpaired surrogates. */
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

	private record Root(MqttDelivery delivery, @Nullable Object payload, List<TopicTemplate> templates) {

		@Nullable Object get(String name) {
			return switch (name) {
				case KeyReferences.PAYLOAD -> this.payload;
				case KeyReferences.VARIABLES -> variables(this.delivery.topic());
				case KeyReferences.USER_PROPERTIES -> userProperties();
				default -> null;
			};
		}

		private Map<String, String> variables(String topic) {
			return this.templates.stream()
				.filter((template) -> template.filter().matches(topic))
				.findFirst()
				.orElseThrow()
				.variables(topic);
		}

		private Map<String, String> userProperties() {
			Map<String, String> first = new HashMap<>();
			this.delivery.userProperties().forEach((entry) -> first.putIfAbsent(entry.name(), entry.value()));
			return first;
		}

	}

	/** Reads the root and maps. An absent entry is {@code null}. */
	private static final class Entries implements PropertyAccessor {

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
				// SpEL has cached this accessor for another type of payload.
				throw new AccessException("Not a map");
			}
			return new TypedValue((target instanceof Map<?, ?> map) ? map.get(name)
					: Objects.requireNonNull((Root) target).get(name));
		}

		@Override
		public boolean canWrite(EvaluationContext context, @Nullable Object target, String name) {
			return false;
		}

		@Override
		public void write(EvaluationContext context, @Nullable Object target, String name, @Nullable Object value)
				throws AccessException {
			throw new AccessException("Read-only");
		}

	}

}
