package io.gobridge.mqtt.route.payload;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.core.ResolvableType;

/**
 * Where a value stands in a message.
 *
 * @param property a name that the application has declared, never one that a publisher
 * has chosen: {@code Type.property} in a payload, or only the type for all of it
 */
public record Place(Source source, String property) {

	/** A whole payload. */
	public static Place payload(Type type) {
		return new Place(Source.PAYLOAD, name(ResolvableType.forType(type)));
	}

	private static String name(ResolvableType type) {
		// Only declared arguments: a bound such as E extends Enum<E> never ends.
		return type.toClass().getSimpleName() + ((type.getType() instanceof ParameterizedType)
				? Stream.of(type.getGenerics()).map(Place::name).collect(Collectors.joining(", ", "<", ">")) : "");
	}

	@Override
	public String toString() {
		return switch (this.source) {
			case PAYLOAD -> this.property + " in the payload";
			case USER_PROPERTY -> "the user property '" + this.property + "'";
			case TOPIC_VARIABLE -> "the topic variable '" + this.property + "'";
		};
	}

	/** The part of a message. */
	public enum Source {

		PAYLOAD, USER_PROPERTY, TOPIC_VARIABLE

	}

}
