package io.gobridge.mqtt.deadletter;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;

import io.gobridge.mqtt.runtime.SerialQueue;

/**
 * Deletes the handled dead letters of one store. Those that are handled during a deletion
 * share the next one, and so one commit.
 */
final class GroupedDeletions {

	private final BlockingQueue<Request> waiting = new LinkedBlockingQueue<>();

	private final DeadLetterStore store;

	private final Executor queue;

	GroupedDeletions(DeadLetterStore store, Executor threads) {
		this.store = store;
		this.queue = new SerialQueue("gobridge-mqtt-dead-letter-deletion", threads);
	}

	/** Completes on the deleting thread. Never blocks. */
	CompletableFuture<Void> delete(String id) {
		Request request = new Request(id, new CompletableFuture<>());
		this.waiting.add(request);
		try {
			this.queue.execute(this::deleteWaiting);
		}
		catch (RejectedExecutionException ex) {
			// The application ends, so no thread will take any of the requests.
			this.waiting.forEach((each) -> each.deleted.completeExceptionally(ex));
		}
		return request.deleted;
	}

	private void deleteWaiting() {
		List<Request> group = new ArrayList<>();
		if (this.waiting.drainTo(group, DeadLetterCatalog.PAGE) == 0) {
			return;
		}
		try {
			this.store.delete(group.stream().map(Request::id).toList());
			group.forEach((request) -> request.deleted.complete(null));
		}
		catch (Throwable ex) {
			group.forEach((request) -> request.deleted.completeExceptionally(ex));
		}
	}

	private record Request(String id, CompletableFuture<Void> deleted) {
	}

}
