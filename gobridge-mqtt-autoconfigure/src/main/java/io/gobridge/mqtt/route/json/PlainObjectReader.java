package io.gobridge.mqtt.route.json;

import java.util.List;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.sym.PropertyNameMatcher;
import tools.jackson.core.util.Named;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.CreatorProperty;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializer;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.util.IgnorePropertiesUtil;

/**
 * Fills a class that has either only setters and fields, or only constructor parameters.
 * It looks each member up once, and gives Jackson's properties the parser itself.
 * Jackson's own loop would read each token through the {@link MemberParser}, which takes
 * a seventh longer. Thread-safe.
 */
final class PlainObjectReader extends BeanDeserializer {

	private final PropertyNameMatcher matcher;

	/** The properties, in the order of {@link MemberNames#properties}. */
	private final @Nullable SettableBeanProperty[] properties;

	private PlainObjectReader(BeanDeserializer bean, List<String> names, DeserializationContext context) {
		super(bean);
		this.matcher = context.tokenStreamFactory()
			.constructNameMatcher(names.stream().map(Named::fromString).toList(), false);
		this.properties = names.stream().map(this::find).toArray(SettableBeanProperty[]::new);
	}

	/** Returns {@code null} if the class needs Jackson's own loop. */
	static @Nullable PlainObjectReader of(ValueDeserializer<?> bean, List<String> names,
			DeserializationContext context) {
		PlainObjectReader reader = (bean.getClass() == BeanDeserializer.class)
				? new PlainObjectReader((BeanDeserializer) bean, names, context) : null;
		return (reader != null && reader.isPlain()) ? reader : null;
	}

	private boolean isPlain() {
		if (this._injectables != null || this._objectIdReader != null || this._unwrappedPropertyHandler != null
				|| this._externalTypeIdHandler != null || this._arrayDelegateDeserializer != null) {
			return false;
		}
		return !this._nonStandardCreation || (this._propertyBasedCreator != null && this._anySetter == null
				&& this._valueInstantiator.getWithArgsCreator() instanceof AnnotatedConstructor
				&& Stream.of(this.properties).allMatch(this::isPlainParameter));
	}

	private boolean isPlainParameter(@Nullable SettableBeanProperty property) {
		return property instanceof CreatorProperty && !property.isInjectionOnly()
				&& !IgnorePropertiesUtil.shouldIgnore(property.getName(), this._ignorableProps, this._includableProps);
	}

	/** Jackson reports a constructor's unknown members only after it has called it. */
	boolean suits(DeserializationContext context) {
		return context.getActiveView() == null
				&& (!this._nonStandardCreation || (context.getConfig().getProblemHandlers() == null
						&& !context.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)));
	}

	private @Nullable SettableBeanProperty find(String member) {
		if (this._propertyBasedCreator != null) {
			return this._propertyBasedCreator.findCreatorProperty(member);
		}
		int index = this._propNameMatcher.matchName(member);
		return (index >= 0) ? this._propsByIndex[index] : null;
	}

	Object read(MemberParser members, DeserializationContext context) {
		JsonParser parser = members.delegate();
		PropertyValueBuffer arguments = this._nonStandardCreation
				? this._propertyBasedCreator.startBuilding(parser, context, null) : null;
		Object target = (arguments != null) ? handledType() : this._valueInstantiator.createUsingDefault(context);
		parser.assignCurrentValue((arguments != null) ? null : target);
		int index = parser.hasToken(JsonToken.START_OBJECT) ? members.nextProperty(this.matcher) : MemberNames.UNKNOWN;
		for (; index >= 0 || members.hasToken(JsonToken.PROPERTY_NAME); index = members.nextProperty(this.matcher)) {
			parser = members.delegate();
			SettableBeanProperty property = (index >= 0) ? this.properties[index] : find(parser.currentName());
			parser.nextToken();
			if (property == null) {
				handleUnknownVanilla(parser, context, target, parser.currentName());
				continue;
			}
			try {
				if (arguments != null) {
					arguments.assignParameter(property, property.deserialize(parser, context));
				}
				else {
					property.deserializeAndSet(parser, context, target);
				}
			}
			catch (Exception ex) {
				throw wrapAndThrow(ex, target, property.getName(), context);
			}
		}
		try {
			return (arguments != null) ? this._propertyBasedCreator.build(context, arguments) : target;
		}
		catch (Exception ex) {
			return wrapInstantiationProblem(context, ex);
		}
	}

}
