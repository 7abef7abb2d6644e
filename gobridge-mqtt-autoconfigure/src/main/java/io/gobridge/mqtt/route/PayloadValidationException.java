package io.gobridge.mqtt.route;

import java.util.List;

import io.gobridge.mqtt.runtime.LogText;

/**
 * The payload was converted but violates the constraints of a {@code @Valid} parameter.
 * The handler was not called, and the delivery is not retried. The message names fields
 * and constraints, never values.
 */
public class PayloadValidationException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final List<String> violations;

	PayloadValidationException(String parameter, List<String> violations) {
		super("The payload is not valid for " + parameter + ": " + LogText.escaped(String.join("; ", violations)));
		this.violations = List.copyOf(violations);
	}

	/**
	 * The violated constraints.
	 * @return the field and message of each violation
	 */
	public List<String> violations() {
		return this.violations;
	}

}
