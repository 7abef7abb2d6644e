package io.gobridge.mqtt.broker;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Answers the CONNECT and the publishes of one client as EMQX 5.8.6 does, behind a
 * network that a test can break. It has no queue towards the client.
 */
public final class ScriptedEmqx implements AutoCloseable {

	private static final int MAX_AWAITING_REL = 100;

	private static final byte[] NOTHING = new byte[0];

	private final Set<Integer> awaitingRelease = new HashSet<>();

	private final List<String> delivered = new ArrayList<>();

	/**
	 * The reader threads of connections that this broker has closed. Packets that they
	 * still pass on are ignored.
	 */
	private final Set<Thread> ended = new HashSet<>();

	private final ScriptedBroker broker = ScriptedBroker.run().respondWith(this::answer);

	private int maxInflight = 32;

	private boolean sessionPresent;

	private boolean mqtt311;

	private Network network = Network.WORKS;

	private int publishes;

	public String url() {
		return this.broker.url();
	}

	/**
	 * Sets the highest Receive Maximum that the CONNACK announces. With 0 it announces
	 * none, like EMQX before 5.6.
	 */
	public synchronized void maxInflight(int maxInflight) {
		this.maxInflight = maxInflight;
	}

	/**
	 * Marks these packet identifiers as awaiting a PUBREL, as if the client was killed
	 * during QoS 2 publishes.
	 */
	public synchronized void leaveOpen(IntStream identifiers) {
		identifiers.forEach(this.awaitingRelease::add);
	}

	/** Sets which packets the network loses, until the next CONNECT. */
	public synchronized void network(Network network) {
		this.network = network;
	}

	/** The payloads that a subscriber would have received. */
	public synchronized List<String> delivered() {
		return List.copyOf(this.delivered);
	}

	public synchronized Set<Integer> awaitingRelease() {
		return Set.copyOf(this.awaitingRelease);
	}

	/** How many PUBLISH packets the client has sent, including lost ones. */
	public synchronized int publishes() {
		return this.publishes;
	}

	public int connections() {
		return this.broker.connections().size();
	}

	/** The newest connection. */
	public ScriptedConnection connection() {
		return this.broker.connections().get(connections() - 1);
	}

	@Override
	public void close() {
		this.broker.close();
	}

	private synchronized Optional<byte[]> answer(ReceivedPacket packet) {
		if (packet.type() == PacketType.CONNECT) {
			return Optional.of(connect(packet.connect()));
		}
		if (packet.type() == PacketType.PUBLISH) {
			this.publishes++;
		}
		if (this.network == Network.LOSES_ALL || this.ended.contains(Thread.currentThread())) {
			return Optional.of(NOTHING);
		}
		byte[] answer = switch (packet.type()) {
			case PUBLISH -> publish(packet.publish());
			case PUBREL -> release(packet.acknowledgement().packetId());
			default -> Responder.standard().answer(packet).orElse(NOTHING);
		};
		return Optional.of((this.network == Network.WORKS) ? answer : NOTHING);
	}

	private byte[] connect(ReceivedPacket.Connect connect) {
		this.network = Network.WORKS;
		this.mqtt311 = connect.version() == 4;
		Packets.Connack connack = Packets.connack()
			.with(Property.MAXIMUM_PACKET_SIZE, 1_048_576)
			.with(Property.TOPIC_ALIAS_MAXIMUM, 65_535);
		if (this.maxInflight > 0) {
			long asked = connect.properties().number(Property.RECEIVE_MAXIMUM).orElse(65_535L);
			connack.with(Property.RECEIVE_MAXIMUM, (int) Math.min(asked, this.maxInflight));
		}
		if (this.sessionPresent && !connect.cleanStart()) {
			connack.sessionPresent();
		}
		else {
			this.awaitingRelease.clear();
		}
		this.sessionPresent = true;
		return connack.build();
	}

	private byte[] publish(ReceivedPacket.Publish publish) {
		int packetId = publish.packetId();
		if (publish.qos() == 2 && this.awaitingRelease.size() >= MAX_AWAITING_REL) {
			return disconnect();
		}
		if (publish.qos() == 2 && !this.awaitingRelease.add(packetId)) {
			return Packets.acknowledgement(PacketType.PUBREC, packetId, 0x91).build();
		}
		boolean unheard = publish.topic().startsWith("$delayed/") || publish.topic().startsWith("unheard/");
		if (!unheard) {
			this.delivered.add(new String(publish.payload(), StandardCharsets.UTF_8));
		}
		PacketType type = (publish.qos() == 2) ? PacketType.PUBREC : PacketType.PUBACK;
		return (publish.qos() == 0) ? NOTHING : Packets.acknowledgement(type, packetId, unheard ? 0x10 : 0).build();
	}

	private byte[] disconnect() {
		this.ended.add(Thread.currentThread());
		if (this.mqtt311) {
			connection().close();
		}
		else {
			connection().send(Packets.disconnect(0x93).build());
		}
		return NOTHING;
	}

	private byte[] release(int packetId) {
		int code = this.awaitingRelease.remove(packetId) ? 0 : 0x92;
		return Packets.acknowledgement(PacketType.PUBCOMP, packetId, code).build();
	}

	/** What happens to the packets of a connection. */
	public enum Network {

		WORKS, LOSES_ANSWERS, LOSES_ALL

	}

}
