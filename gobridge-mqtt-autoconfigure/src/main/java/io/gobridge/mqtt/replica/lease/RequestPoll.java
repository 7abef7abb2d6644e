package io.gobridge.mqtt.replica.lease;

/**
 * Lets a {@link Renewal} wake the component of a leader that answers the requests of
 * standbys. While that component sleeps, the statement that renews the lease also checks
 * for requests, so an idle leader needs no extra polling.
 */
public interface RequestPoll {

	/**
	 * Whether the component is not polling, so that the next renewal has to check for
	 * requests.
	 */
	boolean isAsleep();

	/**
	 * An SQL condition that holds while no request waits.
	 * @param inbox an SQL expression for the key of the lease
	 */
	String noRequest(String inbox);

	/**
	 * Ends the sleep. Called when a renewal has found a request. Also called when a
	 * renewal has failed, since the {@link #noRequest} condition may be the cause.
	 * @return whether the poll was asleep
	 */
	boolean alert();

	/**
	 * Starts polling for requests if some may be waiting. Called after the database has
	 * answered a renewal.
	 */
	void wakeIfUnsure();

}
