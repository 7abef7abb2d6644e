package io.gobridge.mqtt.router.dispatch;

import java.util.List;

import io.gobridge.mqtt.router.lane.Lane;
import org.jspecify.annotations.Nullable;

/**
 * Tells the dispatch code and operators which order keys and lanes of one route wait
 * because of failures. The messages of a held key wait in the inbox while other keys
 * continue.
 */
public interface KeyWaits {

	/**
	 * Holds the key of a message, if the message is not to be attempted yet. Must not be
	 * called while an earlier message of the key still waits for its handler call.
	 * @return whether the key was held
	 */
	boolean holdsBack(RoutedDelivery delivery);

	/** Whether a message is likely to fail or to be held, and so stays out of batches. */
	boolean runsAlone(RoutedDelivery delivery);

	/**
	 * Postpones the rest of a batch if a message of the batch's lane waits for an outage
	 * to end.
	 * @return {@code false} if no message waits, so that the caller has to run the rest
	 * itself
	 */
	boolean postpones(Lane lane, Runnable rest);

	int heldKeyCount();

	/** The held keys that have waited longest. */
	List<HeldKey> heldKeys(int limit);

	/** The current inferred outage, or {@code null} if there is none. */
	@Nullable InferredOutage inferredOutage();

	List<BlamedCause> blamedCauses();

	/**
	 * Ends the inferred outage at an operator's request. A message that has arrived
	 * before the request is given up if it fails with this cause again.
	 * @return {@code false}, without any effect, if no inferred outage has this cause
	 */
	boolean giveUp(FailureCause cause);

	/**
	 * Whether the route drops the messages that it gives up, instead of keeping dead
	 * letters.
	 */
	boolean dropsFailures();

}
