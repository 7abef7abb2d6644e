package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * Port to the wire: one connection, from the attempt to its end. Any thread may call
 * every method, and none waits for the socket: packets go into a buffer that one writer
 * empties, whole packets at a time. Once the connection has ended they do nothing, and
 * futures fail with a {@link ConnectionClosedException}.
 */
public interface BrokerConnection {

	/**
	 * Instead of a reason code for {@link #close}: the broker is to end the session as
	 * well, with its subscriptions and the messages that wait in it (MQTT 5, section
	 * 3.14.2.2.2).
	 */
	int FOR_GOOD = 0x100;

	/**
	 * Queues a PUBACK.
	 * @param packetId the packet identifier of the QoS 1 PUBLISH
	 * @param reasonCode the reason code, 0 for success
	 * @return whether the packet was queued on a connection that is up
	 */
	boolean pubAck(int packetId, int reasonCode);

	/**
	 * Queues a PUBREC.
	 * @param packetId the packet identifier of the QoS 2 PUBLISH
	 * @param reasonCode the reason code, 0 for success
	 * @return whether the packet was queued on a connection that is up
	 */
	boolean pubRec(int packetId, int reasonCode);

	/**
	 * Queues a PUBCOMP.
	 * @param packetId the packet identifier of the PUBREL
	 * @param reasonCode the reason code, 0 for success, 0x92 for an unknown identifier
	 */
	void pubComp(int packetId, int reasonCode);

	/**
	 * Queues a PUBREL.
	 * @param packetId the packet identifier of a QoS 2 message of ours
	 */
	void pubRel(int packetId);

	/**
	 * Sends one SUBSCRIBE packet.
	 * @param filters what to subscribe
	 * @param subscriptionIdentifier the identifier for all of them, 0 for none
	 * @return the SUBACK
	 */
	CompletableFuture<SubscriptionAck> subscribe(List<SubscriptionRequest> filters, int subscriptionIdentifier);

	/**
	 * Sends one UNSUBSCRIBE packet.
	 * @param filters the exact filters to unsubscribe
	 * @return the UNSUBACK
	 */
	CompletableFuture<SubscriptionAck> unsubscribe(List<String> filters);

	/**
	 * Queues a PUBLISH.
	 * @param publish the message
	 * @param packetId the packet identifier, 0 at QoS 0
	 * @param duplicate whether this identifier was sent before
	 * @return {@code false} if the outbound buffer is full or the connection is not up;
	 * then nothing was queued, and {@link ConnectionListener#writable()} follows when
	 * there is room again
	 */
	boolean publish(OutboundPublish publish, int packetId, boolean duplicate);

	/**
	 * Returns the size of the PUBLISH packet of a message, to compare with the broker's
	 * Maximum Packet Size.
	 * @param publish the message
	 * @return the size of the whole packet in bytes
	 */
	int sizeOf(OutboundPublish publish);

	/**
	 * Sends a PINGREQ behind what is queued, and repeats it until it is answered.
	 * @return completes when the broker has answered, and has thus read all of that, or
	 * when the connection has ended
	 */
	default CompletableFuture<Void> ping() {
		return CompletableFuture.completedFuture(null);
	}

	/** When bytes last arrived, even a part of a packet, on the session's clock. */
	default long lastRead() {
		return 0;
	}

	/**
	 * When the socket last took bytes that were queued ahead of a PINGREQ. While nothing
	 * arrives, only the first PINGREQ counts, since a dead link's buffer takes bytes too.
	 */
	default long lastWriteAheadOfPing() {
		return 0;
	}

	/** The limits in its CONNECT, or {@code null} if that was not one of MQTT 5. */
	default @Nullable AnnouncedLimits announcedLimits() {
		return null;
	}

	/** Whether it has ended. It says so before the listener or any future hears of it. */
	default boolean isOver() {
		return false;
	}

	/**
	 * Ends the connection: what is queued is written, then a DISCONNECT, then the socket
	 * is closed. Returns at once; the connection is closed within the bound whatever the
	 * peer does, and {@link ConnectionListener#closed} follows.
	 * @param bound how long writing may take; zero closes the socket at once
	 * @param reasonCode the reason code of the DISCONNECT, or {@link #FOR_GOOD}
	 */
	void close(Duration bound, int reasonCode);

}
