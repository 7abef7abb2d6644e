package io.gobridge.mqtt.autoconfigure.properties;

/**
 * It is ambiguous which bean a session has to use.
 */
public final class SessionBeanException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String problem;

	private final String action;

	SessionBeanException(String problem, String action) {
		super(problem + " " + action);
		this.problem = problem;
		this.action = action;
	}

	public String problem() {
		return this.problem;
	}

	public String action() {
		return this.action;
	}

}
