package io.gobridge.mqtt.route.json;

import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.sym.PropertyNameMatcher;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.core.util.JsonParserSequence;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Shows Jackson the members of one object under the names of the properties that they
 * fill. Members pass straight through until one matches inexactly. The rest of the object
 * is then buffered, since an exact name wins even if it comes later.
 */
final class MemberParser extends JsonParserDelegate {

	private final DeserializationContext context;

	final MemberNames names;

	private final boolean[] filled;

	/** The parser's context for the object, or {@code null} once it is buffered. */
	private @Nullable TokenStreamContext object;

	/** The members whose names are inexact, or {@code null} if there are none. */
	private @Nullable InexactMembers inexact;

	private int position;

	/** The index of the last member's property, or negative. */
	private int last = MemberNames.UNKNOWN;

	private boolean matched;

	private boolean unused;

	/** Takes a parser at the start of an object, or at the name of one of its members. */
	MemberParser(JsonParser parser, DeserializationContext context, MemberNames names) {
		super(parser);
		this.context = context;
		this.names = names;
		this.filled = new boolean[names.properties.size()];
		this.object = parser.streamReadContext();
		if (parser instanceof JsonParserSequence && parser.hasToken(JsonToken.PROPERTY_NAME)) {
			// The members before a type id come from a buffer, which has another context.
			bufferRest();
		}
		else {
			look();
		}
	}

	static JsonParser unwrap(JsonParser parser) {
		return (parser instanceof MemberParser members) ? members.delegate : parser;
	}

	/**
	 * Refuses the object that has been read, if one of its fields has missed a member.
	 */
	void checkFields(Object object) {
		if (this.inexact != null && this.context.getAttribute(PayloadJsonReader.Purpose.class) == null) {
			this.matched |= this.names.hidden.check(this.inexact.all, object, this::hasFilled, this.context);
		}
	}

	private boolean hasFilled(String property) {
		return IntStream.range(0, this.filled.length)
			.anyMatch((index) -> this.filled[index] && this.names.name(index).equals(property));
	}

	void end() {
		if (this.object == null) {
			RuleContext.endReplay(this.context);
		}
	}

	/** Whether the object had members, and none has matched. */
	boolean isUnmatched() {
		return this.unused && !this.matched && !this.names.needsNoMatch();
	}

	/** Whether a member of the object has filled a property, or is ignored on purpose. */
	boolean hasUsed(String member) {
		return this.names.knows(member) || (this.inexact != null
				&& this.inexact.all.stream().anyMatch((each) -> each.name.equals(member) && each.property >= 0));
	}

	/** Jackson gives no path to an error behind a value, such as the comma in 21,5. */
	void locate(StreamReadException failure, Class<?> type) {
		if (failure.getPath().isEmpty() && this.last >= 0) {
			failure.prependPath(type, this.names.name(this.last));
		}
	}

	@Override
	public JsonToken nextToken() {
		JsonToken token = this.delegate.nextToken();
		return (token == JsonToken.PROPERTY_NAME && look()) ? currentToken() : token;
	}

	@Override
	public @Nullable String nextName() {
		return (nextToken() == JsonToken.PROPERTY_NAME) ? currentName() : null;
	}

	@Override
	public int nextNameMatch(PropertyNameMatcher matcher) {
		int match = this.delegate.nextNameMatch(matcher);
		return look() ? currentNameMatch(matcher) : match;
	}

	/**
	 * Moves to the next member or the end of the object.
	 * @param properties matches the {@link MemberNames#properties}
	 * @return the index of the property with exactly the member's name, or else negative
	 */
	int nextProperty(PropertyNameMatcher properties) {
		int property = this.delegate.nextNameMatch(properties);
		if (property >= 0) {
			fill(property);
		}
		else if (property != PropertyNameMatcher.MATCH_END_OBJECT) {
			look();
		}
		return property;
	}

	private void fill(int property) {
		this.last = property;
		this.filled[property] = true;
		this.matched = true;
	}

	/** Looks at the current token, and returns whether it has been replaced. */
	private boolean look() {
		if (this.delegate.streamReadContext() != this.object || !this.delegate.hasToken(JsonToken.PROPERTY_NAME)
				|| !isInexact(this.delegate.currentName())) {
			return false;
		}
		bufferRest();
		return true;
	}

	/**
	 * Whether a member resembles a property or a hidden field. Records any other member.
	 */
	private boolean isInexact(String member) {
		int property = this.names.exact(member, this.position++);
		this.last = property;
		if (property == MemberNames.UNKNOWN) {
			if ((!this.names.similar(member).isEmpty() || this.names.hidden.areNamedBy(member))
					&& this.context.getAttribute(PayloadJsonReader.Purpose.class) != PayloadJsonReader.Purpose.ALIAS) {
				return true;
			}
			skip(member);
		}
		else if (property != MemberNames.IGNORED) {
			fill(property);
		}
		return false;
	}

	private void skip(String member) {
		this.unused = true;
		this.names.checkUnused(member);
	}

	private void bufferRest() {
		JsonParser parser = this.delegate;
		TokenBuffer rest = this.context.bufferForInputBuffering(parser);
		rest.writeStartObject();
		InexactMembers inexact = new InexactMembers(this.names, this.context);
		for (; parser.hasToken(JsonToken.PROPERTY_NAME); parser.nextToken()) {
			if (isInexact(parser.currentName())) {
				inexact.all.add(new InexactMembers.Member(parser, this.context));
			}
			else {
				rest.copyCurrentStructure(parser);
			}
		}
		inexact.assign(this.filled, parser);
		for (InexactMembers.Member member : inexact.all) {
			if (member.property >= 0) {
				fill(member.property);
			}
			else {
				skip(member.name);
			}
			rest.writeName((member.property >= 0) ? this.names.name(member.property) : member.name);
			rest.append(member.value);
		}
		this.inexact = inexact;
		rest.writeEndObject();
		this.delegate = RuleContext.replay(rest, parser, this.context);
		this.object = null;
		this.delegate.nextToken();
	}

}
