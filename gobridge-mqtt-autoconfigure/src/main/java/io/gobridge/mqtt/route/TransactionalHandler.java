package io.gobridge.mqtt.route;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.key.RouteTransaction;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Calls the handler of a route that has a transaction size, for one or several messages
 * in one transaction. If the route de-duplicates, that transaction also records their
 * keys. Thread-safe.
 */
public final class TransactionalHandler {

	private final StagedHandler handler;

	private final @Nullable Deduplicator deduplicator;

	private final SessionClock clock;

	/** By handler method, since each may name its own transaction manager. */
	private final Map<@Nullable HandlerMethod, RouteTransaction> transactions = new IdentityHashMap<>();

	private TransactionalHandler(StagedHandler handler, @Nullable Deduplicator deduplicator, SessionClock clock) {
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
			TransactionalHandler created = new TransactionalHandler(handler, deduplicator, factory.clock());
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

	/** Whether the handler methods of two messages can run in one transaction. */
	public boolean canShare(TransactedMessage first, TransactedMessage other) {
		return transaction(first).isSameAs(transaction(other));
	}

	private RouteTransaction transaction(TransactedMessage message) {
		return Objects.requireNonNull(this.transactions.get(message.input().method()));
	}

	/**
	 * Handles one message in a transaction of its own.
	 * @param redriven whether an operator has redriven it
	 * @param duplicate runs if it was handled before
	 * @return the replies to send, or {@code null}
	 * @throws Exception if it was not handled, or if that is unknown
	 */
	public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment, boolean redriven,
			Runnable duplicate) throws Exception {
		TransactedMessage message = read(delivery, acknowledgment);
		try {
			Deduplicator.Committed committed = transact(List.of(message), redriven, (verdicts) -> {
				transaction(message).containAfterCommitFailures(() -> {
				});
				CompletionStage<?> replies = (verdicts.get(0) == Verdict.NEW) ? message.call() : null;
				Deduplicator.awaitPublishes();
				return new Deduplicator.Committed(verdicts, replies);
			});
			return (this.deduplicator != null) ? this.deduplicator.conclude(committed, duplicate) : committed.replies();
		}
		catch (TransactedMessage.GivenBackException ex) {
			return null;
		}
	}

	/**
	 * Runs one transaction for as many of some messages as the caller admits. The others
	 * leave no trace in it.
	 * @param messages at least one; all {@linkplain #canShare can share} it
	 * @return the verdicts of those that have committed
	 * @throws Exception if none was handled, or if that is unknown
	 */
	public List<Verdict> handle(List<TransactedMessage> messages, Caller caller) throws Exception {
		return transact(messages, false, new SharedWork(messages, caller));
	}

	private <T> T transact(List<TransactedMessage> messages, boolean redriven, MessageKeys.Work<T> work)
			throws Exception {
		if (this.deduplicator != null) {
			return this.deduplicator.transact(messages, redriven, work);
		}
		return transaction(messages.get(0)).execute(() -> work.run(Collections.nCopies(messages.size(), Verdict.NEW)));
	}

	/** The router's part in a shared transaction. Runs inside it. */
	public interface Caller {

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
			// Keys reveal a rollback themselves.
			if (TransactionalHandler.this.deduplicator == null) {
				transaction.guard();
			}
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
