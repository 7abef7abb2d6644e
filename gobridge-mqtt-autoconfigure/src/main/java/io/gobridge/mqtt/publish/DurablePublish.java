package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;

/**
 * The two stages of a durable publish. Both futures always complete, and every failure is
 * an {@link MqttPublishException}. Once {@link #stored()} has completed normally, the
 * message is sent until the broker has confirmed it, whatever happens to
 * {@link #published()} and to this process.
 *
 * @param stored completes when the message is stored. Within a transaction that is after
 * the commit, so do not wait for it inside the transaction. Fails if the transaction is
 * rolled back, or if the message is not stored before the timeout of the publish
 * @param published completes when the broker has confirmed the message, as the future of
 * {@link MqttOperations#publish} does. A timeout ends this future only
 */
public record DurablePublish(CompletableFuture<Void> stored, CompletableFuture<PublishResult> published) {

}
