package io.gobridge.mqtt.router.dispatch;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;
import io.gobridge.mqtt.runtime.AbandonableCall;

/** Sends the replies that the handler of one route returns. */
public interface ReplyHandling {

	/**
	 * Sends the replies in a handler's result.
	 * @param running the call, if it can be abandoned
	 * @return completes when the requests may be acknowledged, and fails only once the
	 * session has stopped or the call was abandoned, if the route ends in an outage, or
	 * if a stream of replies fails; {@code null} for no replies
	 */
	@Nullable CompletableFuture<Void> send(@Nullable Object result, HandlerCall call, @Nullable AbandonableCall running);

	/**
	 * Keeps a lane from producing more replies while earlier ones wait for memory. The
	 * end of its own call frees it, so that the acknowledgement is not delayed.
	 */
	void awaitBacklog(CompletableFuture<?> call) throws Exception;

}
