package io.gobridge.mqtt.session;

/**
 * What the customer of a provided session may read about a kind of problem.
 *
 * @param replacement the text that the customer reads instead of the summary or, with
 * {@link Scope#CAUSE}, instead of the remedy
 */
record Disclosure(Scope scope, String replacement) {

	/**
	 * Shows the whole problem. Use it if the texts name only the session's own routes,
	 * topics and broker.
	 */
	static final Disclosure ALL = new Disclosure(Scope.ALL, "");

	/**
	 * Shows only the sentence with which {@link CustomerView} explains the problem's
	 * detail, which is the error of a connection. A problem without a detail is left out.
	 */
	static final Disclosure CONNECTION_FAILURE = new Disclosure(Scope.CAUSE,
			"The application keeps trying to connect.");

	static final Disclosure NOTHING = only("the application has a problem of its own");

	static final Disclosure NOT_STORED = only("messages cannot be stored, so they wait at the broker");

	static Disclosure only(String replacement) {
		return new Disclosure(Scope.NONE, replacement);
	}

	static Disclosure subjectAnd(String replacement) {
		return new Disclosure(Scope.SUBJECT, replacement);
	}

	/** The parts of the problem itself that the customer may read. */
	enum Scope {

		ALL, CAUSE, SUBJECT, NONE

	}

}
