package io.gobridge.mqtt.route.json;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.gobridge.mqtt.route.payload.TextRules;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.util.CompactStringObjectMap;

/**
 * Reads an enum constant in any letter case, and refuses a number that Jackson would take
 * for a position.
 */
final class EnumRule extends EnumDeserializer {

	private static final Pattern POSITION = Pattern.compile("0|[1-9]\\d{0,8}");

	private final boolean anyCase;

	/** Whether the application has said how numbers are read. */
	private boolean positions;

	EnumRule(EnumDeserializer jackson, DeserializationConfig config, Predicate<String> configured) {
		super(jackson, config.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS), null, null);
		this.anyCase = !configured.test("mapper.accept-case-insensitive-enums");
		this.positions = configured.test("datatype.enum.fail-on-numbers-for-enums")
				|| config.isEnabled(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
				|| config.isEnabled(EnumFeature.WRITE_ENUMS_USING_INDEX);
	}

	private EnumRule(EnumRule base, boolean caseInsensitive, Boolean unknownAsDefault, Boolean unknownAsNull) {
		super(base, caseInsensitive, unknownAsDefault, unknownAsNull);
		this.anyCase = base.anyCase;
		this.positions = base.positions;
	}

	@Override
	public EnumDeserializer withResolved(Boolean caseInsensitive, Boolean unknownAsDefault, Boolean unknownAsNull) {
		return new EnumRule(this, caseInsensitive, unknownAsDefault, unknownAsNull);
	}

	@Override
	public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
		EnumRule contextual = (EnumRule) super.createContextual(context, property);
		JsonFormat ofEnum = handledType().getAnnotation(JsonFormat.class);
		contextual.positions |= findFormatOverrides(context, property, handledType()).getShape().isNumeric()
				|| (ofEnum != null && ofEnum.shape().isNumeric());
		return contextual;
	}

	@Override
	protected Object _fromString(JsonParser parser, DeserializationContext context, String text) {
		Object exact = names(context).find(text);
		return (exact != null) ? exact : inexact(parser, context, text);
	}

	private Object inexact(JsonParser parser, DeserializationContext context, String text) {
		CompactStringObjectMap names = names(context);
		String name = text.trim();
		List<Object> similar = names.keys()
			.stream()
			.filter(name::equalsIgnoreCase)
			.map(names::find)
			.distinct()
			.toList();
		if (this.anyCase && !this._caseInsensitive && names.find(name) == null && !similar.isEmpty()) {
			if (similar.size() > 1) {
				throw TextRules.ambiguousConstant(handledType());
			}
			return similar.get(0);
		}
		if (!this._isFromIntValue && names.find(name) == null && POSITION.matcher(name).matches()) {
			refusePosition(Integer.parseInt(name));
		}
		return super._fromString(parser, context, text);
	}

	@Override
	protected Object _fromInteger(JsonParser parser, DeserializationContext context, int index) {
		if (!this.positions && context.findCoercionAction(logicalType(), handledType(),
				CoercionInputShape.Integer) == CoercionAction.TryConvert) {
			Object coded = names(context).find(Integer.toString(index));
			if (coded != null) {
				return coded;
			}
			refusePosition(index);
		}
		return super._fromInteger(parser, context, index);
	}

	private void refusePosition(int index) {
		if (!this.positions && index >= 0 && index < this._enumsByIndex.length) {
			throw TextRules.ambiguousPosition(handledType());
		}
	}

	/** The names that Jackson accepts, which it chooses in a private method. */
	private CompactStringObjectMap names(DeserializationContext context) {
		if (this._lookupByEnumNaming != null) {
			return this._lookupByEnumNaming;
		}
		return (this._hasAsValueAnnotation || !context.isEnabled(EnumFeature.READ_ENUMS_USING_TO_STRING))
				? this._lookupByName : this._lookupByToString;
	}

}
