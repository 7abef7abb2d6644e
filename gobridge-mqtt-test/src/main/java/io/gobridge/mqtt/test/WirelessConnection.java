package io.gobridge.mqtt.test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionClosedException;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.SubscriptionAck;
import io.gobridge.mqtt.session.SubscriptionRequest;

/**
 * A connection to a {@link WirelessBroker}: responds immediately the way a broker would.
 */
final class WirelessConnection implements BrokerConnection {

	private static final int NO_SUBSCRIPTION_EXISTED = 0x11;

	private final WirelessSession session;

	private final int maxPayloadSize;

	private final ConnectionListener listener;

	private final Executor reader;

	private volatile boolean up;

	/** Only used by the reader. */
	private boolean closed;

	WirelessConnection(WirelessSession session, int maxPayloadSize, ConnectionListener listener, Executor reader) {
		this.maxPayloadSize = maxPayloadSize;
		this.session = session;
		this.listener = listener;
		this.reader = reader;
	}

	boolean isUp() {
		return this.up;
	}

	/** Called by the reader. */
	void open(ConnAck ack) {
		if (!this.closed) {
			this.up = true;
			this.listener.connected(ack);
		}
	}

	/** Called by the reader. */
	void deliver(SentMessage message) {
		int size = message.payload().length;
		if (this.up && size > this.maxPayloadSize) {
			this.listener.poison(new PoisonMessage(Poison.PAYLOAD,
					"the payload has more than " + this.maxPayloadSize + " bytes", 0,
					message.cutTo(PoisonMessage.keptOfOversized(this.maxPayloadSize)), size, message.packetId()));
		}
		else if (this.up) {
			this.listener.publish(message, message.packetId(), message.identifiers());
		}
	}

	/** Like a cut wire. */
	void lose() {
		end(new Disconnection(Disconnection.Kind.LOST, -1, "ended by the test", null));
	}

	@Override
	public void close(Duration bound, int reasonCode) {
		end(new Disconnection(Disconnection.Kind.CLOSED, -1, "closed by this side", null));
	}

	private void end(Disconnection reason) {
		this.up = false;
		this.reader.execute(() -> {
			if (!this.closed) {
				this.closed = true;
				this.listener.closed(reason);
			}
		});
	}

	@Override
	public boolean pubAck(int packetId, int reasonCode) {
		return this.up;
	}

	@Override
	public boolean pubRec(int packetId, int reasonCode) {
		return tell(() -> this.listener.released(packetId));
	}

	@Override
	public void pubComp(int packetId, int reasonCode) {
	}

	@Override
	public void pubRel(int packetId) {
		tell(() -> this.listener.answered(PublishAnswer.PUBCOMP, packetId, 0, null));
	}

	@Override
	public boolean publish(OutboundPublish publish, int packetId, boolean duplicate) {
		if (!this.up) {
			return false;
		}
		this.session.published(publish);
		if (publish.qos() > 0) {
			PublishAnswer answer = (publish.qos() == 1) ? PublishAnswer.PUBACK : PublishAnswer.PUBREC;
			tell(() -> this.listener.answered(answer, packetId, 0, null));
		}
		return true;
	}

	private boolean tell(Runnable packet) {
		if (this.up) {
			this.reader.execute(() -> {
				if (this.up) {
					packet.run();
				}
			});
		}
		return this.up;
	}

	@Override
	public int sizeOf(OutboundPublish publish) {
		return publish.topic().length() + publish.payload().length;
	}

	@Override
	public CompletableFuture<SubscriptionAck> subscribe(List<SubscriptionRequest> filters, int identifier) {
		filters.forEach((filter) -> this.session.subscribe(filter, identifier));
		return answer(filters.stream().map(SubscriptionRequest::qos).toList());
	}

	@Override
	public CompletableFuture<SubscriptionAck> unsubscribe(List<String> filters) {
		return answer(filters.stream()
			.map((filter) -> this.session.unsubscribe(filter) ? 0 : NO_SUBSCRIPTION_EXISTED)
			.toList());
	}

	private CompletableFuture<SubscriptionAck> answer(List<Integer> reasonCodes) {
		return this.up ? CompletableFuture.supplyAsync(() -> new SubscriptionAck(reasonCodes, null), this.reader)
				: CompletableFuture.failedFuture(new ConnectionClosedException("The connection has ended"));
	}

}
