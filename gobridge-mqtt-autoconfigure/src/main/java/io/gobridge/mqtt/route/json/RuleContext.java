package io.gobridge.mqtt.route.json;

import java.util.ArrayDeque;
import java.util.Deque;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.FormatSchema;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.InjectableValues;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DeserializationContexts;
import tools.jackson.databind.deser.DeserializationContextExt;
import tools.jackson.databind.deser.DeserializerCache;
import tools.jackson.databind.deser.DeserializerFactory;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Jackson's context for reading one payload. It refuses a second document, and reports
 * what the rules have found.
 */
@SuppressWarnings("unchecked") // For readTree, which is inherited from Jackson
final class RuleContext extends DeserializationContextExt {

	/** Each buffered object holds a copy of the objects within it. */
	private static final int MAX_REPLAYS = 32;

	private final Findings findings = new Findings();

	/** The parsers that the current replays have replaced. */
	private @Nullable Deque<JsonParser> replaced;

	private RuleContext(TokenStreamFactory streams, DeserializerFactory factory, DeserializerCache cache,
			DeserializationConfig config, FormatSchema schema, InjectableValues values) {
		super(streams, factory, cache, config, schema, values);
	}

	/** A custom deserializer may cache a rule, and use it with another mapper too. */
	static Findings findings(DeserializationContext context) {
		return (context instanceof RuleContext rules) ? rules.findings : new Findings();
	}

	/**
	 * Returns a parser at the first token of a buffer. Until {@link #endReplay},
	 * Jackson's errors describe the tokens of that parser.
	 */
	static JsonParser replay(TokenBuffer buffer, JsonParser source, DeserializationContext context) {
		JsonParser parser = buffer.asParserOnFirstToken(context, source);
		if (context instanceof RuleContext rules) {
			rules.replaced = (rules.replaced != null) ? rules.replaced : new ArrayDeque<>();
			if (rules.replaced.size() == MAX_REPLAYS) {
				throw new RefusedValueException(
						"more than " + MAX_REPLAYS + " nested objects differ from their classes. "
								+ "Give the classes the publisher's exact names and nesting");
			}
			rules.replaced.push(rules._parser);
			rules._parser = parser;
		}
		return parser;
	}

	static void endReplay(DeserializationContext context) {
		if (context instanceof RuleContext rules && rules.replaced != null) {
			rules._parser = rules.replaced.pop();
		}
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
		MemberNames unmatched = found.unmatched();
		// Without that feature, the application reads what is missing as 0 or false.
		if (unmatched != null && found.value != null && deserializer instanceof MemberRule
				&& isEnabled(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
				&& unmatched.hasOnlyZeros(found.value)) {
			throw new RefusedValueException("no member matches a property, so all would be 0 or false: there are "
					+ unmatched.describe()
					+ ". To handle such an object, declare properties as Boolean, Integer or Double, and check for null");
		}
		return (found.retimed || found.renamed || found.sameLetters || unmatched != null) ? found : found.value;
	}

	/** What the rules have found in one payload. */
	static final class Findings {

		@Nullable Object value;

		/** Whether Jackson alone may have read a time differently. */
		boolean retimed;

		/** Whether a member has the words of a property, in another spelling. */
		boolean renamed;

		/**
		 * Whether a member has only a property's letters. Stored keys count it as filled.
		 */
		boolean sameLetters;

		/** A property that could not read the member with its words. */
		@Nullable String unreadable;

		/** The members of the object that was read last. */
		@Nullable MemberParser last;

		/** The type of the object that was read last, if none of its members matched. */
		@Nullable MemberNames unmatched() {
			return (this.last != null && this.last.isUnmatched()) ? this.last.names : null;
		}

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
