package io.gobridge.mqtt.route.payload;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.core.ResolvableType;

/**
 * The location of a value in a message, as a warning names it.
 *
 * @param property the name of the value. For a topic variable or user property, this is
 * its name. For a property of the payload, it is {@code Type.property}, and for the whole
 * payload only the type. The name is always declared by the application, and never chosen
 * by a publisher
 */
public record Place(Source source, String property) {

	/** Returns the place for a whole payload of the given type. */
	public static Place payload(Type type) {
		return new Place(Source.PAYLOAD, name(ResolvableType.forType(type)));
	}

	private static String name(ResolvableType type) {
		// Only follow declared type arguments, since a bound such as E extends Enum<E>
		// would recurse forever.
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

	/** The part of a message that holds the value. */
	public enum Source {

		PAYLOAD, USER_PROPERTY, TOPIC_VARIABLE

	}

}
