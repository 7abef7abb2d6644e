package io.gobridge.mqtt.session.lifecycle;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.ConnectionClosedException;
import org.jspecify.annotations.Nullable;

/**
 * Futures that callers wait for, so that none is left hanging when a session stops: a
 * request is first registered here and then given to the session thread, and stop closes
 * this after the loop. Whichever way the two interleave, the future is either swept or
 * refused.
 */
final class PendingRequests {

	private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

	/** Those that the next connection answers. */
	private List<CompletableFuture<Void>> connecting = new ArrayList<>();

	private final UserCallbacks callbacks;

	private volatile boolean closed = true;

	/** A stop has ended the first connection's future. Guarded by the session's lock. */
	private boolean stopped;

	/** Only waited for: no callbacks depend on it, so it needs no thread. */
	private volatile CompletableFuture<Void> firstConnection = new CompletableFuture<>();

	PendingRequests(UserCallbacks callbacks) {
		this.callbacks = callbacks;
	}

	/** Takes requests. A first connection handed out before the first start is kept. */
	void open() {
		if (this.stopped) {
			this.stopped = false;
			this.firstConnection = new CompletableFuture<>();
		}
		this.closed = false;
	}

	CompletableFuture<Void> firstConnection() {
		return this.firstConnection;
	}

	void completeFirstConnection() {
		this.firstConnection.complete(null);
	}

	void failFirstConnection(RuntimeException failure) {
		this.firstConnection.completeExceptionally(failure);
	}

	<T> CompletableFuture<T> enter() {
		CompletableFuture<T> request = new CompletableFuture<>();
		this.pending.add(request);
		if (this.closed) {
			this.pending.remove(request);
			request.completeExceptionally(new ConnectionClosedException("The session is stopped"));
		}
		return request;
	}

	<T> void complete(CompletableFuture<T> request, @Nullable T value) {
		this.pending.remove(request);
		this.callbacks.complete(() -> request.complete(value));
	}

	void fail(CompletableFuture<?> request, String message) {
		this.pending.remove(request);
		this.callbacks.complete(() -> request.completeExceptionally(new ConnectionClosedException(message)));
	}

	/** The next connection answers it. */
	@RunsOn(RunsOn.Kind.SESSION)
	void awaitConnection(CompletableFuture<Void> request) {
		this.connecting.add(request);
	}

	@RunsOn(RunsOn.Kind.SESSION)
	boolean isConnectionAwaited() {
		return !this.connecting.isEmpty();
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void connected() {
		takeConnecting().forEach((request) -> complete(request, null));
	}

	/** There will be no connection for now. */
	@RunsOn(RunsOn.Kind.SESSION)
	void notConnected(String message) {
		takeConnecting().forEach((request) -> fail(request, message));
	}

	private List<CompletableFuture<Void>> takeConnecting() {
		List<CompletableFuture<Void>> taken = this.connecting;
		this.connecting = new ArrayList<>();
		return taken;
	}

	/**
	 * Takes no more requests.
	 * @param failure for threads that wait for the first connection
	 * @return what nobody will answer any more, for the caller to fail
	 */
	List<CompletableFuture<?>> close(RuntimeException failure) {
		this.closed = true;
		this.stopped = true;
		this.firstConnection.completeExceptionally(failure);
		List<CompletableFuture<?>> unanswered = new ArrayList<>(this.pending);
		this.pending.removeAll(unanswered);
		return unanswered;
	}

}
