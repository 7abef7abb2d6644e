package io.gobridge.mqtt.route.json;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import io.gobridge.mqtt.route.payload.RefusedValueException;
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

	private static final Pattern ZERO_FRACTION = Pattern.compile("\\d[_-]0");

	private final DeserializationContext context;

	private final MemberNames names;

	private final boolean[] filled;

	/** The parser's context for the object, or {@code null} once it is buffered. */
	private @Nullable TokenStreamContext object;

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

	/** Ends the object, and returns whether it had members and none has matched. */
	boolean end() {
		if (this.object == null) {
			RuleContext.endReplay(this.context);
		}
		return this.unused && !this.matched && !this.names.needsNoMatch();
	}

	/** Jackson gives no path to an error behind a value, such as the comma in 21,5. */
	void locate(StreamReadException failure, Class<?> type) {
		if (failure.getPath().isEmpty() && this.last >= 0) {
			failure.prependPath(type, this.names.properties.get(this.last));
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

	/** Whether a member may fill a property of another name. Records any other member. */
	private boolean isInexact(String member) {
		int property = this.names.exact(member, this.position++);
		this.last = property;
		if (property == MemberNames.UNKNOWN) {
			if (!this.names.similar(member).isEmpty()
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
		List<Map.Entry<String, TokenBuffer>> inexact = new ArrayList<>();
		for (; parser.hasToken(JsonToken.PROPERTY_NAME); parser.nextToken()) {
			String member = parser.currentName();
			TokenBuffer target = rest;
			if (isInexact(member)) {
				target = this.context.bufferForInputBuffering(parser);
				inexact.add(Map.entry(member, target));
				parser.nextToken();
			}
			target.copyCurrentStructure(parser);
		}
		Set<Integer> taken = new HashSet<>();
		for (Map.Entry<String, TokenBuffer> member : inexact) {
			rest.writeName(rename(member.getKey(), taken));
			rest.append(member.getValue());
		}
		rest.writeEndObject();
		this.delegate = RuleContext.replay(rest, parser, this.context);
		this.object = null;
		this.delegate.nextToken();
	}

	private String rename(String member, Set<Integer> taken) {
		List<Integer> unset = this.names.similar(member).stream().filter((index) -> !this.filled[index]).toList();
		if (unset.isEmpty()) {
			skip(member);
			return member;
		}
		String property = this.names.properties.get(unset.get(0));
		if (unset.size() > 1 || !taken.add(unset.get(0))) {
			throw new RefusedValueException(((unset.size() > 1) ? "a member could fill several properties, such as '"
					: "several members could fill the property '") + property
					+ "'. Give it the publisher's exact name, with @JsonProperty");
		}
		if (ZERO_FRACTION.matcher(member).find() && !ZERO_FRACTION.matcher(property).find()) {
			throw new RefusedValueException("a member would fill the property '" + property
					+ "', but may have another number in its name, as pm1_0 has beside pm10. "
					+ "Name it with @JsonProperty or @JsonIgnoreProperties");
		}
		this.matched = true;
		RuleContext.findings(this.context).renamed = true;
		return property;
	}

}
