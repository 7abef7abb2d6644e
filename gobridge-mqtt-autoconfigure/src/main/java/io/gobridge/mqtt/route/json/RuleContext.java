package io.gobridge.mqtt.route.json;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.FormatSchema;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.InjectableValues;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DeserializationContexts;
import tools.jackson.databind.deser.DeserializationContextExt;
import tools.jackson.databind.deser.DeserializerCache;
import tools.jackson.databind.deser.DeserializerFactory;

/**
 * Jackson's context for reading one payload. It refuses a second document, and reports
 * what the rules have found.
 */
@SuppressWarnings("unchecked") // For readTree, which is inherited from Jackson
final class RuleContext extends DeserializationContextExt {

	private final Findings findings = new Findings();

	private RuleContext(TokenStreamFactory streams, DeserializerFactory factory, DeserializerCache cache,
			DeserializationConfig config, FormatSchema schema, InjectableValues values) {
		super(streams, factory, cache, config, schema, values);
	}

	/** A custom deserializer may cache a rule, and use it with another mapper too. */
	static Findings findings(DeserializationContext context) {
		return (context instanceof RuleContext rules) ? rules.findings : new Findings();
	}

	/** Returns the {@link Findings} in place of the value, if there are any. */
	@Override
	public @Nullable Object readRootValue(JsonParser parser, JavaType type, ValueDeserializer<Object> deserializer,
			@Nullable Object valueToUpdate) {
		Findings found = this.findings;
		found.value = super.readRootValue(parser, type, deserializer, valueToUpdate);
		if (parser.nextToken() != null) {
			throw new RefusedValueException("it has more than one document. Send each in its own message, or an array");
		}
		return (found.retimed || found.renamed || found.unmatched != null) ? found : found.value;
	}

	/** What the rules have found in one payload. */
	static final class Findings {

		@Nullable Object value;

		/** Whether Jackson alone may have read a time differently. */
		boolean retimed;

		/** Whether a member has filled a property of another name. */
		boolean renamed;

		/** The type of the object that was read last, if none of its members matched. */
		@Nullable MemberNames unmatched;

		/** How many of the objects that are being read have been buffered. */
		int buffered;

	}

	/** Makes a mapper create a {@link RuleContext} for each read. */
	static final class Factory extends DeserializationContexts {

		private static final long serialVersionUID = 1L;

		Factory(@Nullable TokenStreamFactory streams, @Nullable DeserializerFactory factory,
				@Nullable DeserializerCache cache) {
			super(streams, factory, cache);
		}

		@Override
		protected DeserializationContexts forMapper(Object mapper, TokenStreamFactory streams,
				DeserializerFactory factory, DeserializerCache cache) {
			return new Factory(streams, factory, cache);
		}

		@Override
		public DeserializationContextExt createContext(DeserializationConfig config, FormatSchema schema,
				InjectableValues values) {
			return new RuleContext(this._streamFactory, this._deserializerFactory, this._cache, config, schema, values);
		}

	}

}
