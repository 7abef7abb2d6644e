package io.gobridge.mqtt.session;

/**
 * What the customer of a provided session may read about a kind of problem.
 *
 * @param replacement the text that the customer reads instead, if the scope withholds the
 * summary
 */
record Disclosure(Scope scope, String replacement) {

	/**
	 * Shows the whole problem. Use it if the texts name only the session's own routes,
	 * topics and broker.
	 */
	static final Disclosure ALL = new Disclosure(Scope.ALL, "");

	/**
	 * Like {@link #ALL}, but the problem's detail is shown only if {@link CustomerView}
	 * has allowed that error text.
	 */
	static final Disclosure ALLOWED_DETAIL = new Disclosure(Scope.ALLOWED_DETAIL, "");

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

		ALL, ALLOWED_DETAIL, SUBJECT, NONE

	}

}
