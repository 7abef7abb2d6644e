package io.gobridge.mqtt.outbox;

import java.time.Duration;

import io.gobridge.mqtt.publish.OverflowPolicy;
import io.gobridge.mqtt.runtime.MemoryBudget;

/**
 * How a session uses its outbox.
 *
 * @param byDefault whether messages at QoS 1 and 2 are durable unless their options say
 * otherwise
 * @param timeout how long a caller waits for the broker unless its options say otherwise
 * @param bufferMemory how many bytes may wait to be written to the store
 * @param onOverflow what happens to a caller beyond that
 * @param callerMemory how many bytes the callers that wait for the broker may take
 * @param renewableCredentials whether a new connection may have other credentials
 */
public record OutboxSettings(boolean byDefault, Duration timeout, MemoryBudget bufferMemory, OverflowPolicy onOverflow,
		MemoryBudget callerMemory, boolean renewableCredentials) {

	/** The bytes that the waiting callers of all sessions may take. */
	public static final long CALLER_MEMORY = Runtime.getRuntime().maxMemory() / 4;

}
