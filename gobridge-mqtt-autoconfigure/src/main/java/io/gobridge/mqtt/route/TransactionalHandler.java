package io.gobridge.mqtt.route;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.key.RouteTransaction;
import io.gobridge.mqtt.route.key.SharingObstacle;
import io.gobridge.mqtt.route.key.TransactionSharing;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Calls the handler of a route that has a transaction size, for one or several messages
 * in one transaction. If the route de-duplicates, that transaction also records their
 * keys. Thread-safe.
 */
public final class TransactionalHandler {

	private final MqttRouteDefinition route;

	private final StagedHandler handler;

	private final @Nullable Deduplicator deduplicator;

	private final SessionClock clock;

	private final TransactionSharing sharing;

	/** By handler method, since each may name its own transaction manager. */
	private final Map<@Nullable HandlerMethod, RouteTransaction> transactions = new IdentityHashMap<>();

	private TransactionalHandler(MqttRouteDefinition route, StagedHandler handler, @Nullable Deduplicator deduplicator,
			SessionClock clock) {
		this.route = route;
		this.sharing = new TransactionSharing(route.id(), clock);
		this.clock = clock;
		this.handler = handler;
		this.deduplicator = deduplicator;
	}

	/**
	 * Checks a route and finds its transaction managers.
	 * @return {@code null} if the route has no transaction size
	 * @throws InvalidRouteException if its messages cannot share a transaction
	 */
	static @Nullable TransactionalHandler of(MqttRouteDefinition route, RouteConfiguration configuration,
			@Nullable Deduplicator deduplicator) {
		if (route.transactionSize() == 0) {
			return null;
		}
		try {
			if (route.batch() != null) {
				throw new InvalidHandlerException(
						"transactionSize is for a handler of single messages, but this route has batches",
						"Remove transactionSize and make the handler @Transactional, or remove batchSize and batchTimeout.");
			}
			StagedHandler handler = TransactionSetting.SIZE.checkedHandler(route);
			MessageKeys.Factory factory = factory(configuration);
			TransactionalHandler created = new TransactionalHandler(route, handler, deduplicator, factory.clock());
			handler.methods()
				.forEach((method) -> created.transactions.put(method, factory.transaction(method.target())));
			if (handler.methods().isEmpty()) {
				created.transactions.put(null, factory.transaction(null));
			}
			return created;
		}
		catch (InvalidHandlerException ex) {
			throw InvalidRouteException.of(route.description(), ex);
		}
	}

	private static MessageKeys.Factory factory(RouteConfiguration configuration) {
		try {
			return configuration.messageKeys();
		}
		catch (InvalidHandlerException ex) {
			throw new InvalidHandlerException("transactionSize needs a database, but Spring JDBC is not available",
					"Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa with a DataSource, or remove transactionSize.");
		}
	}

	/**
	 * Converts a message, and computes its key if the route de-duplicates.
	 * @throws Exception if it cannot be converted, or has no key
	 */
	public TransactedMessage read(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		return (this.deduplicator != null) ? this.deduplicator.read(delivery, acknowledgment)
				: new TransactedMessage(this.handler, delivery, acknowledgment, null);
	}

	/** The clock that ends its transactions. */
	public SessionClock clock() {
		return this.clock;
	}

	/** Whether messages may share a transaction at present. */
	public TransactionSharing sharing() {
		return this.sharing;
	}

	/** Whether the handler methods of two messages can run in one transaction. */
	public boolean canShare(TransactedMessage first, TransactedMessage other) {
		return transaction(first).isSameAs(transaction(other));
	}

	private RouteTransaction transaction(TransactedMessage message) {
		return Objects.requireNonNull(this.transactions.get(message.input().method()));
	}

	/**
	 * Handles one message in a transaction of its own. If that transaction is the reason
	 * why it fails, and no key needs it, the handler is called again without one.
	 * @param redriven whether an operator has redriven it
	 * @param duplicate runs if it was handled before
	 * @return the replies to send, or {@code null}
	 * @throws Exception if it was not handled, or if that is unknown
	 */
	public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment, boolean redriven,
			Runnable duplicate) throws Exception {
		TransactedMessage message = read(delivery, acknowledgment);
		try {
			if (this.deduplicator == null) {
				return handleWithoutKey(message, delivery, acknowledgment);
			}
			return this.deduplicator.conclude(
					this.deduplicator.transact(List.of(message), redriven,
							(verdicts) -> new Deduplicator.Committed(verdicts, callAlone(message, verdicts.get(0)))),
					duplicate);
		}
		catch (TransactedMessage.GivenBackException ex) {
			return null;
		}
	}

	private @Nullable CompletionStage<?> handleWithoutKey(TransactedMessage message, MqttDelivery delivery,
			Acknowledgment acknowledgment) throws Exception {
		RouteTransaction transaction = transaction(message);
		AtomicReference<@Nullable SharingObstacle> found = new AtomicReference<>();
		try {
			return transaction.execute(() -> {
				transaction.watch(found::set);
				return Optional.ofNullable(callAlone(message, Verdict.NEW));
			}).orElse(null);
		}
		catch (Exception ex) {
			SharingObstacle obstacle = found.get();
			if (obstacle == null || !obstacle.isInAnyTransaction() || AbandonableCall.isCurrentAbandoned()) {
				throw ex;
			}
			this.sharing.suspend(obstacle);
		}
		IgnoredPublishes.forgetRolledBack();
		return this.route.handler().handle(delivery, acknowledgment);
	}

	private @Nullable CompletionStage<?> callAlone(TransactedMessage message, Verdict verdict) throws Exception {
		transaction(message).containAfterCommitFailures(() -> {
		});
		CompletionStage<?> replies = (verdict == Verdict.NEW) ? message.call() : null;
		Deduplicator.awaitPublishes();
		return replies;
	}

	/**
	 * Runs one transaction for as many of some messages as the caller admits. The others
	 * leave no trace in it.
	 * @param messages at least one; all {@linkplain #canShare can share} it
	 * @return the verdicts of those that have committed
	 * @throws Exception if none was handled, or if that is unknown
	 */
	public List<Verdict> handle(List<TransactedMessage> messages, Caller caller) throws Exception {
		SharedWork work = new SharedWork(messages, caller);
		if (this.deduplicator != null) {
			return this.deduplicator.transactShared(messages, work);
		}
		return transaction(messages.get(0)).execute(() -> work.run(Collections.nCopies(messages.size(), Verdict.NEW)));
	}

	/** The router's part in a shared transaction. Runs inside it. */
	public interface Caller {

		/** Gets what rolls the transaction back if a call is stuck. That may block. */
		void began(Runnable rollBack);

		/** Whether the message at an index joins. If not, no later one is asked. */
		boolean admits(int index);

		/** Has {@link TransactedMessage#call()} called for a message that is new. */
		void call(int index) throws Exception;

		/** Throws if the transaction must not commit. */
		void beforeCommit();

		/** Gets the result early, since an after-commit callback may never return. */
		void committed(List<Verdict> verdicts);

	}

	private final class SharedWork implements MessageKeys.Work<List<Verdict>> {

		private final List<TransactedMessage> messages;

		private final Caller caller;

		private int admitted;

		SharedWork(List<TransactedMessage> messages, Caller caller) {
			this.messages = messages;
			this.caller = caller;
		}

		@Override
		public List<Verdict> run(List<Verdict> verdicts) throws Exception {
			RouteTransaction transaction = transaction(this.messages.get(0));
			transaction.containAfterCommitFailures(() -> this.caller.committed(verdicts.subList(0, this.admitted)));
			this.caller.began(transaction.share(TransactionalHandler.this.sharing::suspend));
			while (this.admitted < this.messages.size() && this.caller.admits(this.admitted)) {
				int index = this.admitted++;
				if (verdicts.get(index) == Verdict.NEW) {
					this.caller.call(index);
					transaction.flush();
				}
			}
			Deduplicator.awaitPublishes();
			this.caller.beforeCommit();
			return verdicts.subList(0, this.admitted);
		}

		@Override
		public int usedKeys(int offered) {
			return this.admitted;
		}

	}

}
