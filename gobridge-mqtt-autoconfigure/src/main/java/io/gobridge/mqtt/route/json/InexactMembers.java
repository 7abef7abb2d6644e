package io.gobridge.mqtt.route.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.util.TokenBuffer;

import org.springframework.core.NestedExceptionUtils;

/**
 * Decides which properties the inexactly named members of one object fill. Such a member
 * has another meaning if its value is of another kind than its property. Trying each
 * value would read it twice, so that is done only once a payload has failed.
 */
final class InexactMembers {

	/** The attribute of a reader that tries each value first. */
	static final Object TRIALS = new Object();

	/** Each level of trials reads the levels below it twice. */
	private static final int MAX_TRIAL_DEPTH = 6;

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
				if (filled[index] || !isNamed(member, index)) {
					continue;
				}
				this.findings.renamed = true;
				if (!fits(this.names.readers.get(index), member, source)) {
					unreadable.put(index, member);
					continue;
				}
				if (member.property >= 0 || taken.put(index, member) != null) {
					throw new RefusedValueException(
							((member.property >= 0) ? "a member could fill several properties, such as '"
									: "several members could fill the property '") + this.names.properties.get(index)
									+ "'. Give it the publisher's exact name, with @JsonProperty");
				}
				member.property = index;
			}
		}
		unreadable.forEach((index, member) -> {
			if (member.property >= 0 || taken.containsKey(index)) {
				return;
			}
			if (this.names.mustRead(member.name, index)) {
				// Jackson then refuses the value, and says why.
				member.property = index;
			}
			else {
				this.findings.unreadable = this.names.describe(index);
			}
		});
	}

	private boolean isNamed(Member member, int index) {
		if (this.names.hasWords(index, member.name)
				|| this.context.getAttribute(PayloadJsonReader.Purpose.class) == PayloadJsonReader.Purpose.KEY) {
			return true;
		}
		String property = this.names.properties.get(index);
		if (Spelling.splitsNumber(member.name) && !Spelling.splitsNumber(property)) {
			throw new RefusedValueException("a member would fill the property '" + property
					+ "', but may have another number in its name, as ch1_2 has beside ch12. "
					+ "Name it with @JsonProperty or @JsonIgnoreProperties");
		}
		this.findings.sameLetters = true;
		return false;
	}

	private boolean fits(@Nullable SettableBeanProperty property, Member member, JsonParser source) {
		if (this.context.getAttribute(TRIALS) == null || property == null || RuleContext
			.replays(this.context) >= MAX_TRIAL_DEPTH || (property.hasValueTypeDeserializer()
					&& property.getValueTypeDeserializer().getTypeInclusion() == JsonTypeInfo.As.EXTERNAL_PROPERTY)) {
			return true;
		}
		JsonParser value = RuleContext.replay(member.value, source, this.context);
		this.findings.last = null;
		try {
			property.deserialize(value, this.context);
			return true;
		}
		catch (RuntimeException ex) {
			return !showsOtherMeaning(ex, member, this.context);
		}
		finally {
			RuleContext.endReplay(this.context);
		}
	}

	/**
	 * Whether a value has just failed since it is of another kind, as "ON" is for a
	 * number. One of the right kind, such as 21.9 for an integer or a list with one bad
	 * element, would be lost if it were left out.
	 */
	static boolean showsOtherMeaning(RuntimeException failure, Member member, DeserializationContext context) {
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
		if ((cause instanceof RefusedValueException refusal && !refusal.isOfOtherKind())
				|| cause instanceof InputCoercionException || cause instanceof InvalidDefinitionException
				|| cause instanceof StreamConstraintsException) {
			return false;
		}
		MemberParser object = RuleContext.findings(context).last;
		return (object != null) ? member.value.firstToken() == JsonToken.START_OBJECT && object.isUnmatched()
				: !(failure instanceof JacksonException jackson) || jackson.getPath().isEmpty();
	}

	/** A member with its buffered value. */
	static final class Member {

		final String name;

		final TokenBuffer value;

		/** The index of the property that the member fills, or negative. */
		int property = MemberNames.UNKNOWN;

		Member(String name, TokenBuffer value) {
			this.name = name;
			this.value = value;
		}

	}

}
