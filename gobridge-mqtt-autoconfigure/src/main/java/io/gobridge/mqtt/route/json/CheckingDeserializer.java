package io.gobridge.mqtt.route.json;

import io.gobridge.mqtt.route.payload.Place;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.AnnotatedMember;

/**
 * Base class of the wrappers around Jackson's deserializers. These wrappers detect when
 * Jackson has had to guess what a value means. A wrapper knows its property, so that a
 * warning can name it. That name comes from the application's class, whereas a JSON path
 * could contain payload data, such as the keys of maps.
 */
abstract class CheckingDeserializer extends DelegatingDeserializer {

	/**
	 * The property that is read, or {@code null} for a value that belongs to no property.
	 */
	final @Nullable Place property;

	CheckingDeserializer(ValueDeserializer<?> deserializer, @Nullable Place property) {
		super(deserializer);
		this.property = property;
	}

	static @Nullable Place placeOf(@Nullable BeanProperty property) {
		AnnotatedMember member = (property != null) ? property.getMember() : null;
		if (property == null || member == null) {
			return null;
		}
		// Leave out the placeholder name that Jackson gives the argument of a delegating
		// creator.
		String name = property.getName();
		return new Place(Place.Source.PAYLOAD, member.getDeclaringClass().getSimpleName()
				+ ((name.isEmpty() || name.equals("#temporary-name")) ? "" : "." + name));
	}

	@Override
	public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
		CheckingDeserializer contextual = (CheckingDeserializer) super.createContextual(context, property);
		return at(contextual.getDelegatee(), context, property);
	}

	/** Returns a wrapper of the same kind for the given property. */
	abstract CheckingDeserializer at(ValueDeserializer<?> deserializer, DeserializationContext context,
			@Nullable BeanProperty property);

}
