package io.gobridge.mqtt.transport;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.transport.codec.AnswerDecoder;
import io.gobridge.mqtt.transport.codec.AuthPacket;
import io.gobridge.mqtt.transport.codec.Breaches;
import io.gobridge.mqtt.transport.codec.ConnectAnswer;
import io.gobridge.mqtt.transport.codec.MalformedPacketException;
import io.gobridge.mqtt.transport.codec.PacketFrames;
import io.gobridge.mqtt.transport.codec.PacketType;
import io.gobridge.mqtt.transport.codec.PublishDecoder;
import io.gobridge.mqtt.transport.codec.ServerDisconnect;
import io.gobridge.mqtt.transport.codec.SubscriptionAnswer;

/**
 * Passes the packets of one connection to the decoder of their type, which passes them to
 * the listener.
 */
@RunsOn(RunsOn.Kind.WIRE)
final class InboundPackets {

	private final PahoConnection connection;

	private final KeepAlive keepAlive;

	private final PendingSubscriptions subscriptions;

	private final PacketFrames frames;

	private final PublishDecoder publishes;

	private final AnswerDecoder answers;

	private final SessionClock clock;

	private final Breaches breaches;

	private long receivedAt;

	InboundPackets(PahoConnection connection, PacketFrames frames, PublishDecoder publishes,
			ConnectionListener listener, Breaches breaches) {
		this.connection = connection;
		this.keepAlive = connection.keepAlive();
		this.subscriptions = connection.subscriptions();
		this.clock = connection.clock();
		this.frames = frames;
		this.publishes = publishes;
		this.breaches = breaches;
		this.answers = new AnswerDecoder(listener);
	}

	/**
	 * Bytes have come.
	 */
	void arrived() {
		this.keepAlive.received();
		this.connection.pings().bytesArrived();
		this.receivedAt = this.clock.now().toEpochMilli();
	}

	PacketFrames frames() {
		return this.frames;
	}

	/**
	 * Handles the packet whose header {@link #frames()} has read last.
	 * @param buffer the bytes
	 * @param start the index of its first byte
	 * @param end the index after what was kept of it
	 * @param dropped how many bytes came after that and were not kept
	 * @throws MalformedPacketException if the packet must not come
	 */
	void dispatch(byte[] buffer, int start, int end, int dropped) throws MalformedPacketException {
		int header = buffer[start] & 0xFF;
		int body = start + this.frames.headerLength();
		int type = PacketType.of(header);
		switch (type) {
			case PacketType.PUBLISH -> {
				if (dropped == 0) {
					this.publishes.decode(header, buffer, body, end, this.receivedAt);
				}
				else {
					this.publishes.oversized(header, buffer, body, end, dropped, this.receivedAt);
				}
			}
			case PacketType.PUBACK, PacketType.PUBREC, PacketType.PUBREL, PacketType.PUBCOMP ->
				published(type, buffer, body, end);
			case PacketType.SUBACK, PacketType.UNSUBACK -> subscribed(type, buffer, body, end);
			case PacketType.PINGRESP -> this.connection.pings().answered();
			case PacketType.DISCONNECT ->
				this.connection.end().cut(Disconnections.ofServer(ServerDisconnect.decode(buffer, body, end)));
			case PacketType.CONNACK -> {
				if (!this.frames.isConnected()) {
					connectAnswered(
							!this.frames.isExtended() ? ConnectAnswer.decodePlain(buffer, body, end) : ConnectAnswer
								.decode(buffer, body, end, this.connection.identification().method(), this.breaches));
				}
			}
			case PacketType.AUTH -> {
				if (this.frames.isAuthenticating()) {
					this.connection.identification().received(AuthPacket.decode(buffer, body, end));
				}
			}
			default -> {
				// PacketFrames refused the first one; later ones are ignored.
			}
		}
	}

	private void published(int type, byte[] buffer, int start, int end) throws MalformedPacketException {
		try {
			this.answers.decode(type, buffer, start, end);
		}
		catch (MalformedPacketException ex) {
			this.breaches.passOver(ex);
			this.answers.salvage(type, buffer, start, end);
		}
	}

	private void subscribed(int type, byte[] buffer, int start, int end) throws MalformedPacketException {
		SubscriptionAnswer answer;
		try {
			answer = this.frames.isExtended() ? SubscriptionAnswer.decode(type, buffer, start, end)
					: SubscriptionAnswer.decodePlain(buffer, start, end);
		}
		catch (MalformedPacketException ex) {
			this.breaches.passOver(ex);
			answer = SubscriptionAnswer.salvage(buffer, start, end);
		}
		this.subscriptions.answered(type, answer.packetId(), answer.ack());
	}

	private void connectAnswered(ConnectAnswer answer) throws MalformedPacketException {
		if (!this.connection.isConnectSent()) {
			throw MalformedPacketException.protocolError("CONNACK before the CONNECT");
		}
		if (!answer.accepted()) {
			this.connection.end().cut(Disconnections.refused(answer));
			return;
		}
		if (!this.connection.identification().accepted(answer.authenticationData())) {
			return;
		}
		this.frames.connected();
		this.connection.connected(answer.ack());
	}

}
