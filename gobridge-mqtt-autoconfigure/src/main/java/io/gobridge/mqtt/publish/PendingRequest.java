package io.gobridge.mqtt.publish;

import java.lang.reflect.Type;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.KeyPrefix;
import org.jspecify.annotations.Nullable;

/**
 * One request, from the call to its reply.
 *
 * @param <T> what the reply is converted to
 */
final class PendingRequest<T> {

	final String topic;

	final Type type;

	/** Must not be modified. */
	final byte[] correlationData;

	final long number;

	/** When its future fails if there is no reply. */
	final long deadline;

	final CompletableFuture<T> future = new CompletableFuture<>();

	/** Its message, once accepted; guarded by the lock of the messages. */
	volatile @Nullable PendingPublish message;

	/** Whether the broker has its message. */
	volatile boolean published;

	/** The delivery that the calling thread was working on, or {@code null}. */
	final @Nullable DeliveryContext asker = DeliveryContext.current();

	private final @Nullable PublishWatch watch;

	PendingRequest(String topic, Type type, byte[] correlationData, long deadline, @Nullable PublishWatch watch) {
		this.watch = watch;
		this.topic = topic;
		this.type = type;
		this.correlationData = correlationData;
		this.number = Correlations.number(correlationData);
		this.deadline = deadline;
	}

	/**
	 * Completes the future in the context of the caller.
	 */
	void inContext(Runnable ending) {
		if (this.watch != null) {
			this.watch.inContext(ending);
		}
		else {
			ending.run();
		}
	}

	/**
	 * Why there was no reply. With some brokers the reason is hard to guess.
	 */
	String withoutReply(KeyPrefix keys) {
		String late = "no reply came in time";
		return isFromHandlerOf(keys.session()) ? late + ". " + blockedByWindow(keys) : late;
	}

	static String blockedByWindow(KeyPrefix keys) {
		return "It was sent by a handler of the same session: without an inbox, once the broker's window of "
				+ "unacknowledged messages is full (on HiveMQ CE, with one message), the reply queues behind messages "
				+ "that wait for that handler. Ask over another session: set gobridge.mqtt.sessions.asking.url and use "
				+ "this second session's bean askingMqttTemplate. Or set " + keys.common() + Remedies.INBOX;
	}

	boolean isFromHandlerOf(String session) {
		return this.asker != null && this.asker.session().equals(session);
	}

	/**
	 * Whether the other side may have its message. Under the lock of the messages.
	 */
	boolean isSent() {
		PendingPublish sent = this.message;
		return this.published || sent != null && (sent.ended || sent.connections > 0);
	}

}
