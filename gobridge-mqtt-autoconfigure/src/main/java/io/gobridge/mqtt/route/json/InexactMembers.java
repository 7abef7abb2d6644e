package io.gobridge.mqtt.route.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.UnresolvedForwardReference;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Decides which properties the inexactly named members of one object fill. Such a member
 * has another meaning if a property cannot read its value, and that value is of another
 * {@link ValueKind}.
 */
final class InexactMembers {

	final List<Member> all = new ArrayList<>();

	private final MemberNames names;

	private final DeserializationContext context;

	private final RuleContext.Findings findings;

	InexactMembers(MemberNames names, DeserializationContext context) {
		this.names = names;
		this.context = context;
		this.findings = RuleContext.findings(context);
	}

	/** Gives the members their properties, of those that no exact name has filled. */
	void assign(boolean[] filled, JsonParser source) {
		Map<Integer, Member> taken = new HashMap<>();
		Map<Integer, Member> unreadable = new HashMap<>();
		for (Member member : this.all) {
			for (int index : this.names.similar(member.name)) {
				if (filled[index]) {
					continue;
				}
				boolean named = isNamed(member, index);
				this.findings.renamed |= named;
				if (!named || !fits(member, index, source)) {
					unreadable.put(index, member);
					continue;
				}
				if (member.property >= 0 || taken.put(index, member) != null) {
					throw new RefusedValueException(
							((member.property >= 0) ? "a member could fill several properties, such as '"
									: "several members could fill the property '") + this.names.name(index)
									+ "'. Give it the publisher's exact name, with @JsonProperty");
				}
				member.property = index;
			}
		}
		unreadable.forEach((index, member) -> {
			if (member.property >= 0 || taken.containsKey(index)) {
				return;
			}
			if (!this.names.mustRead(member.name, index)) {
				this.findings.unreadable = this.names.describe(index);
			}
			else if (isNamed(member, index)) {
				// Jackson then refuses the value, and says why.
				member.property = index;
			}
			else {
				throw new RefusedValueException("the property '" + this.names.name(index) + "' would stay unfilled "
						+ "beside a member that resembles it. Name the member with @JsonAlias or @JsonIgnoreProperties");
			}
		});
	}

	private boolean isNamed(Member member, int index) {
		if (this.names.hasWords(index, member.name)
				|| this.context.getAttribute(PayloadJsonReader.Purpose.class) == PayloadJsonReader.Purpose.KEY) {
			return true;
		}
		String property = this.names.name(index);
		if (Spelling.maySplitNumber(member.name, property)) {
			throw new RefusedValueException("a member would fill the property '" + property
					+ "', but may have another number in its name, as ch1_2 has beside ch12. "
					+ "Name it with @JsonProperty or @JsonIgnoreProperties");
		}
		this.findings.sameLetters = true;
		return false;
	}

	private boolean fits(Member member, int index, JsonParser source) {
		MemberNames.Property named = this.names.properties.get(index);
		SettableBeanProperty property = named.reader();
		if (property == null || named.kinds().contains(member.kind) || (property.hasValueTypeDeserializer()
				&& property.getValueTypeDeserializer().getTypeInclusion() == JsonTypeInfo.As.EXTERNAL_PROPERTY)) {
			return true;
		}
		// The application may have a deserializer for values of another kind.
		JsonParser value = RuleContext.replay(member.value, source, this.context);
		try {
			property.deserialize(value, this.context);
			return true;
		}
		catch (RuntimeException ex) {
			// A fault of the class or an object id that is not known yet says nothing
			// about the member. A constructor that has thrown takes values of this kind.
			return ex instanceof InvalidDefinitionException || ex instanceof UnresolvedForwardReference
					|| ex instanceof ValueInstantiationException;
		}
		finally {
			RuleContext.endReplay(this.context);
		}
	}

	/** A member with its buffered value. */
	static final class Member {

		final String name;

		final ValueKind kind;

		final TokenBuffer value;

		/** The index of the property that the member fills, or negative. */
		int property = MemberNames.UNKNOWN;

		/** Reads a member from a parser that is at its name. */
		Member(JsonParser parser, DeserializationContext context) {
			this.name = parser.currentName();
			this.value = context.bufferForInputBuffering(parser);
			parser.nextToken();
			this.kind = ValueKind.of(parser);
			this.value.copyCurrentStructure(parser);
		}

	}

}
