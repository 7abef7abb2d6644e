package io.gobridge.mqtt.broker;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.broker.TcpTap.Direction;
import org.jspecify.annotations.Nullable;

/**
 * What a bad line and a bad broker make of the packets that pass a {@link TcpTap}. The
 * line delays and splits them, or breaks in the middle of one; it never changes, drops or
 * repeats a byte of a connection that lives, since TCP does not. A packet that comes
 * twice is sent twice by the broker: it repeats what it has sent on the same connection,
 * with DUP where there is one, against MQTT 5, section 4.4. Such a broker expects two
 * answers, so the real one behind the proxy gets the first only.
 */
public final class Noise {

	private volatile long delayMillis;

	private volatile int longestPiece = Integer.MAX_VALUE;

	private volatile int repeatedEvery;

	private final AtomicInteger packets = new AtomicInteger();

	private final AtomicInteger toTear = new AtomicInteger();

	private final AtomicInteger connections = new AtomicInteger();

	private final Queue<Passed> passed = new ConcurrentLinkedQueue<>();

	/** Returns all packets that have passed, in order. */
	public List<Passed> passed() {
		return List.copyOf(this.passed);
	}

	/**
	 * Tells what became of a message: each PUBLISH that carried it, and what followed
	 * with its packet identifier on that connection.
	 * @param payload the payload as UTF-8
	 * @return the packets in order, with the number of the connection
	 */
	public List<String> story(String payload) {
		Set<String> followed = new HashSet<>();
		List<String> story = new ArrayList<>();
		for (Passed packet : this.passed) {
			String key = packet.connection + " " + packet.packetId;
			if (packet.type == PacketType.PUBLISH && packet.direction == Direction.TO_CLIENT) {
				followed.remove(key);
				if (payload.equals(packet.payload)) {
					followed.add(key);
				}
			}
			if (followed.contains(key) || packet.type == PacketType.CONNACK) {
				story.add(packet.toString());
			}
		}
		return story;
	}

	/**
	 * Tells when messages came.
	 * @param direction which way they went
	 * @return by payload as UTF-8, the first and the last time, counted in packets
	 */
	public Map<String, Span> spans(Direction direction) {
		Map<String, Span> spans = new HashMap<>();
		int position = 0;
		for (Passed packet : this.passed) {
			position++;
			if (packet.payload != null && packet.direction == direction) {
				spans.merge(packet.payload, new Span(position, position),
						(before, now) -> new Span(before.first, now.last));
			}
		}
		return spans;
	}

	/**
	 * Tells whether the broker made several QoS 2 messages of one: by another packet
	 * identifier, or by another PUBLISH behind the PUBREL.
	 * @param payload the payload as UTF-8
	 * @return how many
	 */
	public int begun(String payload) {
		Set<Integer> open = new HashSet<>();
		int begun = 0;
		for (Passed packet : this.passed) {
			if (packet.direction == Direction.TO_CLIENT && packet.type == PacketType.PUBREL) {
				open.remove(packet.packetId);
			}
			else if (packet.direction == Direction.TO_CLIENT && payload.equals(packet.payload)
					&& open.add(packet.packetId)) {
				begun++;
			}
		}
		return begun;
	}

	/**
	 * Writes down all packets that passed.
	 * @param file the file
	 */
	public void write(Path file) {
		try {
			Files.write(file, () -> this.passed.stream().<CharSequence>map(Passed::toString).iterator());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Holds each segment for a while, and everything behind it.
	 * @param millis how long
	 */
	public void delay(long millis) {
		this.delayMillis = millis;
	}

	/**
	 * Splits packets.
	 * @param longest how many bytes are sent at a time
	 */
	public void split(int longest) {
		this.longestPiece = longest;
	}

	/**
	 * Has the broker send PUBLISH, PUBACK, PUBREC, PUBREL and PUBCOMP packets twice.
	 * @param every each how many packets, or 0 for none
	 */
	public void repeat(int every) {
		this.repeatedEvery = every;
	}

	/**
	 * Ends connections in the middle of a packet.
	 * @param connections how many
	 */
	public void tear(int connections) {
		this.toTear.set(connections);
	}

	/** Lets everything pass as it comes. */
	public void end() {
		this.delayMillis = 0;
		this.longestPiece = Integer.MAX_VALUE;
		this.repeatedEvery = 0;
		this.toTear.set(0);
	}

	Line line() {
		return new Line();
	}

	/**
	 * One connection.
	 */
	final class Line {

		private final int number = Noise.this.connections.incrementAndGet();

		private final Map<Direction, Framer> framers = new EnumMap<>(
				Map.of(Direction.TO_BROKER, new Framer(), Direction.TO_CLIENT, new Framer()));

		/**
		 * The answers to packets that were sent twice: whether the first has passed.
		 */
		private final Map<Answer, Boolean> expected = new ConcurrentHashMap<>();

		private volatile boolean mqtt311;

		void forward(Direction direction, byte[] bytes, int length, OutputStream out) throws IOException {
			List<ReceivedPacket> complete = new ArrayList<>();
			framer(direction).accept(bytes, length, complete::add);
			if (Noise.this.delayMillis > 0) {
				LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Noise.this.delayMillis));
			}
			for (ReceivedPacket raw : complete) {
				this.mqtt311 |= raw.startsMqtt311();
				ReceivedPacket packet = this.mqtt311 ? raw.fromMqtt311() : raw;
				Noise.this.passed.add(Passed.of(this.number, direction, packet));
				if (direction == Direction.TO_BROKER) {
					if (!isSurplus(packet)) {
						send(packet.raw(), out);
					}
				}
				else {
					boolean twice = isRepeated(packet);
					send(packet.raw(), out);
					if (twice) {
						send(again(packet), out);
					}
				}
			}
		}

		private Framer framer(Direction direction) {
			Framer framer = this.framers.get(direction);
			if (framer == null) {
				throw new IllegalStateException();
			}
			return framer;
		}

		private boolean isSurplus(ReceivedPacket packet) {
			PacketType type = packet.type();
			if (this.expected.isEmpty()
					|| (type != PacketType.PUBACK && type != PacketType.PUBREC && type != PacketType.PUBCOMP)) {
				return false;
			}
			Answer answer = new Answer(type, packet.acknowledgement().packetId());
			Boolean passed = this.expected.get(answer);
			if (Boolean.FALSE.equals(passed)) {
				this.expected.put(answer, true);
			}
			else if (Boolean.TRUE.equals(passed)) {
				this.expected.remove(answer);
				return true;
			}
			return false;
		}

		private boolean isRepeated(ReceivedPacket packet) {
			int every = Noise.this.repeatedEvery;
			if (every == 0 || Noise.this.packets.incrementAndGet() % every != 0) {
				return false;
			}
			return switch (packet.type()) {
				// The answer to the second is noted before the first can be answered.
				case PUBLISH -> {
					int qos = (packet.flags() >> 1) & 3;
					yield qos > 0 && this.expected.putIfAbsent(
							new Answer((qos == 1) ? PacketType.PUBACK : PacketType.PUBREC, packet.publish().packetId()),
							false) == null;
				}
				case PUBREL -> this.expected
					.putIfAbsent(new Answer(PacketType.PUBCOMP, packet.acknowledgement().packetId()), false) == null;
				case PUBACK, PUBREC, PUBCOMP -> true;
				default -> false;
			};
		}

		private static byte[] again(ReceivedPacket packet) {
			byte[] raw = packet.raw().clone();
			if (packet.type() == PacketType.PUBLISH) {
				raw[0] |= 8;
			}
			return raw;
		}

		private void send(byte[] packet, OutputStream out) throws IOException {
			if (packet.length > 1 && Noise.this.toTear.getAndUpdate((left) -> Math.max(0, left - 1)) > 0) {
				out.write(packet, 0, packet.length / 2);
				throw new IOException("Torn");
			}
			int longest = Noise.this.longestPiece;
			for (int sent = 0; sent < packet.length; sent += longest) {
				out.write(packet, sent, Math.min(longest, packet.length - sent));
				if (longest >= packet.length) {
					return;
				}
				// Or the next piece would leave with this one.
				LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(100));
			}
		}

		private record Answer(PacketType type, int packetId) {

		}

	}

	/**
	 * The first and the last time that a message was sent.
	 *
	 * @param first the number of packets before
	 * @param last the same for the last time
	 */
	public record Span(int first, int last) {

	}

	/** A packet, with its payload as UTF-8 if it is a PUBLISH. */
	public record Passed(Instant at, int connection, Direction direction, PacketType type, int packetId, int flags,
			@Nullable String payload) {

		static Passed of(int connection, Direction direction, ReceivedPacket packet) {
			int packetId = 0;
			String payload = null;
			if (packet.type() == PacketType.PUBLISH) {
				ReceivedPacket.Publish publish = packet.publish();
				packetId = publish.packetId();
				payload = new String(publish.payload(), StandardCharsets.UTF_8);
			}
			else if (packet.type().compareTo(PacketType.PUBACK) >= 0
					&& packet.type().compareTo(PacketType.PUBCOMP) <= 0) {
				packetId = packet.acknowledgement().packetId();
			}
			else if (packet.body().length > 0) {
				payload = "0x" + HexFormat.of().formatHex(packet.body());
			}
			return new Passed(Instant.now(), connection, direction, packet.type(), packetId, packet.flags(), payload);
		}

		@Override
		public String toString() {
			return "%s connection %d %s %s %d%s%s".formatted(this.at, this.connection, this.direction, this.type,
					this.packetId, ((this.flags & 8) != 0) ? " DUP" : "",
					(this.payload != null) ? " " + this.payload : "");
		}

	}

}
