package io.gobridge.mqtt.route.method;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.util.ObjectUtils;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.Errors;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;
import org.springframework.validation.SmartValidator;
import org.springframework.validation.Validator;

/**
 * Validates the payloads of one parameter, or their elements if they are containers,
 * which a {@link Validator} does not look into.
 */
public record PayloadValidation(Validator validator, Object[] hints, String name) {

	/**
	 * Whether a validator supports a type.
	 * @param validator the validator, or {@code null}
	 * @param type the type of the payload
	 * @return whether it validates payloads of the type, or their elements
	 */
	public static boolean supports(@Nullable Validator validator, ResolvableType type) {
		Class<?> validated = element(type).resolve();
		// If the type is not known here, the payload decides.
		return validator != null && (validated == null || validated == Object.class || validator.supports(validated));
	}

	private static ResolvableType element(ResolvableType type) {
		if (type.isArray()) {
			return element(type.getComponentType());
		}
		if (Iterable.class.isAssignableFrom(type.toClass())) {
			return element(type.as(Iterable.class).getGeneric(0));
		}
		return Map.class.isAssignableFrom(type.toClass()) ? element(type.asMap().getGeneric(1)) : type;
	}

	/** Returns the descriptions of the violations. */
	public List<String> validate(Object value) {
		List<String> violations = new ArrayList<>();
		collect(value, "", violations);
		return violations;
	}

	private void collect(@Nullable Object value, String path, List<String> violations) {
		if (value instanceof Iterable<?> elements) {
			int index = 0;
			for (Object element : elements) {
				collect(element, path + "[" + index++ + "]", violations);
			}
		}
		else if (value instanceof Map<?, ?> map) {
			// Without the key, which is content of the payload.
			map.values().forEach((element) -> collect(element, path + "[...]", violations));
		}
		else if (value instanceof Object[] array) {
			for (int i = 0; i < Array.getLength(array); i++) {
				collect(array[i], path + "[" + i + "]", violations);
			}
		}
		else if (value != null) {
			for (ObjectError error : errors(value).getAllErrors()) {
				violations.add(path + (path.isEmpty() || !(error instanceof FieldError) ? " " : ".") + describe(error));
			}
		}
	}

	private Errors errors(Object value) {
		Errors errors = new BeanPropertyBindingResult(value, this.name);
		if (!this.validator.supports(value.getClass())) {
			errors.reject("unsupported", "there is no validator for a " + value.getClass().getTypeName());
		}
		else if (!ObjectUtils.isEmpty(this.hints) && this.validator instanceof SmartValidator smart) {
			smart.validate(value, errors, this.hints);
		}
		else {
			this.validator.validate(value, errors);
		}
		return errors;
	}

	// Not the text of the error itself, which quotes the rejected value.
	private static String describe(ObjectError error) {
		String message = (error.getDefaultMessage() != null) ? error.getDefaultMessage()
				: String.valueOf(error.getCode());
		return (error instanceof FieldError field) ? field.getField() + " " + message : message;
	}

}
