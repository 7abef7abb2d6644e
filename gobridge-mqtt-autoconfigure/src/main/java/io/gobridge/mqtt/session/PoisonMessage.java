package io.gobridge.mqtt.session;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.Overdraft;

/**
 * A PUBLISH packet that arrived whole but that no handler may get. It must still be
 * settled, or the broker would send it again on every connection.
 *
 * @param kind what is wrong with it
 * @param problem what exactly, without any of the payload
 * @param reasonCode the reason code to answer with, 0 for success
 * @param delivery what could be read of it, the payload cut to what we take
 * @param payloadSize the size of the whole payload in bytes
 * @param packetId the packet identifier, 0 at QoS 0 and if it could not be read
 */
public record PoisonMessage(ConnectionListener.Poison kind, String problem, int reasonCode, MqttDelivery delivery,
		int payloadSize, int packetId) {

	/**
	 * Returns how much is kept of a payload that is over the limit. Its beginning is
	 * enough to tell what it was, and more would only fill the dead-letter store.
	 * @param maxPayloadSize the limit in bytes
	 * @return the size in bytes
	 */
	public static int keptOfOversized(int maxPayloadSize) {
		return Math.min(maxPayloadSize, Overdraft.SMALL);
	}

}
