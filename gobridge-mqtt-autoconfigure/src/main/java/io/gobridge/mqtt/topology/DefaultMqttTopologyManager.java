package io.gobridge.mqtt.topology;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.transaction.ApplicationTransaction;
import io.gobridge.mqtt.transaction.TransactionSupport;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The default {@link MqttTopologyManager}. Passes each refresh to the
 * {@link ProviderPoll}, after the commit if the caller is in a transaction. Internal.
 */
public final class DefaultMqttTopologyManager implements MqttTopologyManager {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	private final ProviderPoll poll;

	private final Function<String, MqttSession> sessions;

	private final Function<String, MqttTemplate> templates;

	private final Function<Map<String, String>, CompletableFuture<Void>> trials;

	private final Function<String, CompletableFuture<Void>> erasures;

	/**
	 * Creates the manager with the functions that find a session and a template by name,
	 * that test a connection, and that erase a session.
	 */
	public DefaultMqttTopologyManager(ProviderPoll poll, Function<String, MqttSession> sessions,
			Function<String, MqttTemplate> templates, Function<Map<String, String>, CompletableFuture<Void>> trials,
			Function<String, CompletableFuture<Void>> erasures) {
		this.poll = poll;
		this.sessions = sessions;
		this.templates = templates;
		this.trials = trials;
		this.erasures = erasures;
	}

	@Override
	public CompletableFuture<Void> refresh() {
		if (!this.poll.isEnabled()) {
			return CompletableFuture.completedFuture(null);
		}
		CompletableFuture<Void> refresh = TransactionSupport.PRESENT ? AfterCommit.request(this.poll) : null;
		if (refresh == null) {
			refresh = new RefreshFuture<>(this.poll::deadlock);
			this.poll.request(refresh);
		}
		return refresh;
	}

	@Override
	public MqttSession session(String name) {
		return find(this.sessions, name);
	}

	@Override
	public MqttTemplate template(String name) {
		return find(this.templates, name);
	}

	@Override
	public CompletableFuture<Void> testConnection(Consumer<Map<String, @Nullable Object>> keys) {
		try {
			return this.trials.apply(Answer.textOf(keys));
		}
		catch (Exception ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	@Override
	public CompletableFuture<Void> erase(String name) {
		// Return a copy of the future, so that a timeout that the caller sets on it does
		// not cancel the erasure.
		return refresh().thenCompose((none) -> this.erasures.apply(name)).whenComplete((none, failure) -> {
			if (failure != null) {
				// Log the failure, since a caller in a transaction cannot wait for the
				// future and may never see it.
				Throwable cause = Futures.unwrap(failure);
				logger.warn("Session '{}' is not erased: {}", LogText.escaped(name), LogText.escaped(cause.toString()));
			}
		}).copy();
	}

	/**
	 * Looks up a session or template by name. If the provider's entry for the session was
	 * refused, the exception gives the reason, which the application may show to its
	 * user.
	 */
	private <T> T find(Function<String, T> lookup, String name) {
		try {
			return lookup.apply(name);
		}
		catch (IllegalArgumentException ex) {
			throw this.poll.status()
				.refused()
				.stream()
				.filter((entry) -> StatusShares.isSession(entry) && entry.id().equals(name))
				.findFirst()
				.map((entry) -> new IllegalArgumentException(
						LogText.escaped("The session '" + name + "' is refused: " + entry.cause().forCustomer())))
				.orElse(ex);
		}
	}

	/**
	 * Defers a refresh until the caller's transaction has committed. Loaded only if
	 * {@code spring-tx} is present.
	 */
	private static final class AfterCommit {

		/**
		 * Requests a refresh for the end of the current transaction. Returns {@code null}
		 * outside a transaction.
		 */
		static @Nullable CompletableFuture<Void> request(ProviderPoll poll) {
			ApplicationTransaction transaction = TransactionTracker.current();
			if (transaction == null || !transaction.isOpen()) {
				return null;
			}
			Thread owner = Thread.currentThread();
			CompletableFuture<Void> refresh = new RefreshFuture<>(() -> (Thread.currentThread() == owner && transaction
				.isOpen())
						? "refresh() and erase() take effect after the commit, so the transaction cannot wait for them. "
								+ "Wait after the transaction, or not at all"
						: poll.deadlock());
			transaction.enlist((outcome) -> {
				if (outcome == ApplicationTransaction.Outcome.ROLLED_BACK) {
					poll.refuse(refresh, "The providers were not asked, since the transaction was rolled back");
				}
				else {
					poll.request(refresh);
				}
			});
			return refresh;
		}

	}

}
