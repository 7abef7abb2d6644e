package io.gobridge.mqtt.engine;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.outbox.OutboxRecord;
import io.gobridge.mqtt.outbox.UnsentMessages;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.router.support.DeadLetterListener;
import io.gobridge.mqtt.router.support.RouterStatistics.DeadLetterOutcome;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Turns durable messages that the broker will never accept into dead letters, and dead
 * letters back into messages.
 *
 * @param session the name of the session
 * @param store resolved later, since a store that publishes depends on this object
 * @param reserve takes what the store refuses permanently, or {@code null}
 * @param listener is told about each dead letter
 * @param clock the time
 * @param counter counts the writes
 */
record UnsentDeadLetters(String session, Supplier<@Nullable DeadLetterStore> store, @Nullable DeadLetterStore reserve,
		DeadLetterListener listener, SessionClock clock,
		Consumer<DeadLetterOutcome> counter) implements UnsentMessages {

	@Override
	public boolean keeps() {
		return this.store.get() != null;
	}

	@Override
	public CompletableFuture<Void> keep(OutboxRecord record, MqttPublishException failure, int attempts) {
		DeadLetterStore target = this.store.get();
		if (target == null) {
			return CompletableFuture.failedFuture(new IllegalStateException("Dead letters are not kept"));
		}
		DeadLetter letter = DeadLetter
			.of(StoredDelivery.unsent(this.session, record.publish(), record.storedAt()), code(failure),
					this.clock.now())
			.outbound()
			.exception(failure)
			.attempts(attempts)
			.build();
		return write(target, letter, letter).thenRun(() -> this.listener.deadLettered(letter.metadata()));
	}

	private static DeadLetterCode code(MqttPublishException failure) {
		return (failure.getKind() == Kind.UNCERTAIN) ? DeadLetterCode.PUBLISH_UNCERTAIN
				: DeadLetterCode.PUBLISH_REFUSED;
	}

	/**
	 * Writes all of it; failing that, as much as the store accepts; failing that, all of
	 * it to the reserve store.
	 */
	private CompletableFuture<Void> write(DeadLetterStore target, DeadLetter whole, DeadLetter form) {
		// A store that throws must fail the future too, or the outbox would wait forever.
		return CompletableFuture.completedFuture(form).thenCompose(target::write).handle((none, thrown) -> {
			if (thrown == null) {
				DeadLetterOutcome written = (form != whole) ? DeadLetterOutcome.SHORTENED : DeadLetterOutcome.WRITTEN;
				this.counter.accept((target != this.store.get()) ? DeadLetterOutcome.DIVERTED : written);
				return CompletableFuture.<@Nullable Void>completedFuture(null);
			}
			WriteFailure failure = WriteFailure.of(thrown);
			DeadLetterStore other = this.reserve;
			if (failure.permanent() && other != null && target != other) {
				return write(other, whole, whole);
			}
			DeadLetter smaller = failure.shortened(form);
			if (smaller != null) {
				return write(target, whole, smaller);
			}
			this.counter.accept(DeadLetterOutcome.FAILED);
			return CompletableFuture.<@Nullable Void>failedFuture(Futures.unwrap(thrown));
		}).thenCompose((written) -> written);
	}

	/**
	 * Publishes a message again, with its original options.
	 */
	static CompletableFuture<Void> publish(MqttDelivery delivery, MqttOperations operations) {
		PublishOptions options = PublishOptions.builder()
			.qos(delivery.qos())
			// Not durable: the dead letter is kept until the broker has the message.
			.durable(false)
			.retain(delivery.retained())
			.contentType(delivery.contentType())
			.responseTopic(delivery.responseTopic())
			.correlationData(delivery.correlationData())
			.messageExpiry(delivery.messageExpiry())
			.payloadIsUtf8(delivery.payloadIsUtf8())
			.userProperties(delivery.userProperties())
			.build();
		return operations.publish(delivery.topic(), delivery.payload(), options).thenRun(() -> {
		});
	}

}
