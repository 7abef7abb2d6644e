package io.gobridge.mqtt.replica.lease;

/**
 * Lets a {@link Renewal} wake the component of a leader that answers the requests of
 * standbys. While that component sleeps, the statement that renews the lease also checks
 * for requests, so an idle leader needs no extra polling.
 */
public interface RequestWatch {

	/** Whether the next renewal has to look for requests. */
	boolean isAsleep();

	/**
	 * An SQL condition that holds while no request waits.
	 * @param inbox an SQL expression for the key of the lease
	 */
	String noRequest(String inbox);

	/**
	 * Ends the sleep, because a renewal has found a request or has failed. The
	 * {@link #noRequest} condition may have caused the failure.
	 * @return whether the watch was asleep
	 */
	boolean alert();

	/**
	 * Starts polling for requests if some may be waiting. Called after the database has
	 * answered a renewal.
	 */
	void wakeIfUnsure();

}
