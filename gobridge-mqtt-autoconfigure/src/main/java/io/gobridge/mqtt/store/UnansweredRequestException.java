package io.gobridge.mqtt.store;

import java.io.IOException;

/**
 * Thrown when a standby gets no answer from its leader. The exception's message is meant
 * for the operator. Internal.
 */
public final class UnansweredRequestException extends IOException {

	private static final long serialVersionUID = 1L;

	private final boolean mayHaveRun;

	/**
	 * Creates the exception for a request that a standby has forwarded to its leader.
	 * @param mayHaveRun {@code false} if the request has not run and never will
	 */
	public UnansweredRequestException(String message, boolean mayHaveRun) {
		super(message);
		this.mayHaveRun = mayHaveRun;
	}

	/** Whether the request may have run or may still run, as far as the standby knows. */
	public boolean mayHaveRun() {
		return this.mayHaveRun;
	}

}
