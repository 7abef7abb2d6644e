package io.gobridge.mqtt.route.result;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * The result of a handler whose first replies have to be sent while it is still producing
 * further replies. Internal.
 *
 * @param sender the router completes this future with a function that sends a group of
 * replies. The function takes the result of {@code ReplyPublisher.replyAll}
 * @param rest completes with the last group of replies, if any, when the handler has
 * succeeded
 */
public record StreamedReplies(CompletableFuture<Function<@Nullable Object, CompletableFuture<Void>>> sender,
		CompletableFuture<@Nullable Object> rest) {

}
