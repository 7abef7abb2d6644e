package io.gobridge.mqtt.application.delivery;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;

/**
 * Tells from recorded packets whether the client or the broker is to blame for missing
 * messages. Understands only MQTT 3.1.1 at QoS 1.
 */
final class WireWitness {

	private WireWitness() {
	}

	/**
	 * Whether the client has done its part: it is connected, never gave up its session or
	 * its subscription, has handled all that was delivered, and owes no acknowledgement.
	 */
	static boolean clearsClient(TcpTap tap, String topic, Collection<Integer> handled) {
		int last = tap.connectionCount() - 1;
		List<ReceivedPacket> sent = tap.packets(Direction.TO_BROKER);
		// In a PUBLISH, the payload follows the topic's length, the topic and the packet
		// identifier.
		int payloadAt = 2 + topic.length() + 2;
		Set<Integer> delivered = only(PacketType.PUBLISH, tap.packets(Direction.TO_CLIENT)).stream()
			.map((packet) -> Integer.valueOf(
					new String(packet.body(), payloadAt, packet.body().length - payloadAt, StandardCharsets.UTF_8)))
			.collect(Collectors.toSet());
		// Checks Clean Session in the connect flags, which follow the protocol's name and
		// level.
		boolean keptSession = only(PacketType.CONNECT, sent).stream().allMatch((packet) -> (packet.body()[7] & 2) == 0);
		return tap.openConnections() == 1 && keptSession && only(PacketType.UNSUBSCRIBE, sent).isEmpty()
				&& !only(PacketType.SUBSCRIBE, tap.packets(last, Direction.TO_BROKER)).isEmpty()
				&& Set.copyOf(handled).containsAll(delivered)
				&& identifiers(PacketType.PUBLISH, tap.packets(last, Direction.TO_CLIENT), payloadAt - 2)
					.equals(identifiers(PacketType.PUBACK, tap.packets(last, Direction.TO_BROKER), 0));
	}

	private static List<Integer> identifiers(PacketType type, List<ReceivedPacket> packets, int at) {
		return only(type, packets).stream()
			.map((packet) -> (packet.body()[at] & 0xFF) << 8 | packet.body()[at + 1] & 0xFF)
			.toList();
	}

	private static List<ReceivedPacket> only(PacketType type, List<ReceivedPacket> packets) {
		return packets.stream().filter((packet) -> packet.type() == type).toList();
	}

}
