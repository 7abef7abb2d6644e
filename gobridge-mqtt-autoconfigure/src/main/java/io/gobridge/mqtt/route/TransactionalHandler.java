package io.gobridge.mqtt.route;

import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.publish.HandlerPublishes;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.key.MissingKeyException;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.transaction.RouteTransaction;
import io.gobridge.mqtt.route.transaction.SharingObstacle;
import io.gobridge.mqtt.route.transaction.TransactionSharing;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.transaction.CommitGuard;
import io.gobridge.mqtt.transaction.TransactionRefusals;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a handler in a transaction that the engine begins. The transaction covers one
 * message, one batch, or the separate calls for several messages. If the route
 * de-duplicates, that transaction also records the keys of the messages. Thread-safe.
 * Internal.
 */
public final class TransactionalHandler {

	private static final Logger logger = LoggerFactory.getLogger(TransactionalHandler.class);

	private final MqttRouteDefinition route;

	private final StagedHandler handler;

	private final @Nullable Deduplicator deduplicator;

	private final SessionClock clock;

	private final TransactionSharing sharing;

	private final AtomicBoolean refusalLogged = new AtomicBoolean();

	/**
	 * The transaction for each handler method, since each method may name its own
	 * transaction manager. Empty unless the route has a {@code transactionSize}.
	 */
	private final Map<@Nullable HandlerMethod, RouteTransaction> transactions = new IdentityHashMap<>();

	private volatile ToLongFunction<MqttDelivery> replays = Replayable::replayOf;

	private TransactionalHandler(MqttRouteDefinition route, StagedHandler handler, @Nullable Deduplicator deduplicator,
			SessionClock clock) {
		this.route = route;
		this.sharing = new TransactionSharing(route.id(), clock);
		this.clock = clock;
		this.handler = handler;
		this.deduplicator = deduplicator;
	}

	/**
	 * Checks a route, and finds its transaction managers and the stores of its keys.
	 * @return {@code null} if the route neither de-duplicates nor has a transaction size
	 * @throws InvalidRouteException if its handler cannot run in such a transaction
	 */
	static @Nullable TransactionalHandler of(MqttRouteDefinition route, String session,
			RouteConfiguration configuration, Supplier<HandlerMethodSettings> settings) {
		Deduplicator deduplicator = Deduplicator.of(route, session, configuration, settings);
		if (route.transactionSize() == 0) {
			return (deduplicator != null) ? new TransactionalHandler(route, (StagedHandler) route.handler(),
					deduplicator, configuration.messageKeys().clock()) : null;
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
				.forEach((method) -> created.transactions.put(method, factory.transaction(session, method.target())));
			if (handler.methods().isEmpty()) {
				created.transactions.put(null, factory.transaction(session, null));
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

	/** Sets what tells the number of the replay whose keys a message has. */
	public void findReplayWith(ToLongFunction<MqttDelivery> replays) {
		this.replays = replays;
	}

	/**
	 * Converts a message, and computes its key if the route de-duplicates. Needs no
	 * database.
	 * @throws Exception if it cannot be converted, or has no key
	 */
	public TransactedMessage read(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		try {
			return new TransactedMessage(this.handler, delivery, acknowledgment, this.route.content(),
					(this.deduplicator != null) ? this.deduplicator.expression() : null, this.replays);
		}
		catch (MissingKeyException ex) {
			throw MqttDeduplicationException.missing(ex);
		}
	}

	/**
	 * Returns the exception for a message whose key is already stored with another
	 * payload.
	 */
	public MqttDeduplicationException keyReused() {
		return Objects.requireNonNull(this.deduplicator).keyReused();
	}

	/**
	 * Returns whether the handler can return a reply. A lambda handler never can.
	 * @return whether one of its methods has a result
	 */
	public boolean mayReply() {
		return this.handler.methods()
			.stream()
			.anyMatch((method) -> method.target().declared().getReturnType() != void.class);
	}

	/** Returns the clock that limits how long the route's transactions stay open. */
	public SessionClock clock() {
		return this.clock;
	}

	/**
	 * Returns the object that tracks whether the route's messages may currently share a
	 * transaction.
	 */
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
	 * Handles one message in a transaction of its own, even if the route has a batch
	 * handler. If the handler fails because it cannot work inside a transaction, and the
	 * route does not de-duplicate, the handler is called again without the transaction.
	 * @param redriven whether the message is a dead letter that an operator has
	 * resubmitted
	 * @param duplicate gets the verdict if the message was handled before
	 * @return the replies to send, or {@code null}
	 * @throws Exception if the message was not handled, or if it is unknown whether the
	 * transaction has committed
	 */
	public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment, boolean redriven,
			Consumer<Verdict> duplicate) throws Exception {
		Committed committed;
		try {
			TransactedMessage message = read(delivery, acknowledgment);
			if (this.deduplicator == null) {
				return handleWithoutKey(message, delivery, acknowledgment);
			}
			committed = handle(List.of(message), redriven);
		}
		catch (MqttBatchException ex) {
			throw (this.handler instanceof BatchRouteHandler && ex.getCause() instanceof Exception cause) ? cause : ex;
		}
		catch (TransactedMessage.GivenBackException ex) {
			return null;
		}
		Verdict verdict = committed.verdicts().getFirst();
		if (verdict == Verdict.REUSED) {
			throw keyReused();
		}
		if (verdict != Verdict.NEW) {
			duplicate.accept(verdict);
		}
		return committed.replies();
	}

	/**
	 * Calls the handler once, in the transaction that records the de-duplication keys of
	 * the messages.
	 * @param messages a single message or a batch
	 * @param redriven whether the messages are dead letters that an operator has
	 * resubmitted
	 * @throws MqttBatchException if the batch handler has named a failed message. The
	 * index refers to {@code messages}, and all of them were rolled back
	 * @throws Exception if the messages were not handled, or if it is unknown whether the
	 * transaction has committed
	 */
	public Committed handle(List<TransactedMessage> messages, boolean redriven) throws Exception {
		try {
			return Objects.requireNonNull(this.deduplicator)
				.transact(messages, redriven, (verdicts) -> callOnce(messages, verdicts));
		}
		catch (Exception ex) {
			if (TransactionRefusals.contains(ex) && !this.refusalLogged.getAndSet(true)) {
				logger.warn("MQTT route '{}' has failed: {}", this.route.id(), TransactionRefusals.REMEDY);
			}
			throw ex;
		}
	}

	private @Nullable CompletionStage<?> handleWithoutKey(TransactedMessage message, MqttDelivery delivery,
			Acknowledgment acknowledgment) throws Exception {
		RouteTransaction transaction = transaction(message);
		AtomicReference<@Nullable SharingObstacle> found = new AtomicReference<>();
		try {
			return transaction.execute(() -> {
				transaction.watch(found::set);
				return callOnce(List.of(message), List.of(Verdict.NEW));
			}).replies();
		}
		catch (Exception ex) {
			SharingObstacle obstacle = found.get();
			if (obstacle == null || !obstacle.isInAnyTransaction() || AbandonableCall.isCurrentAbandoned()
					|| CommitGuard.hasRefused()) {
				throw ex;
			}
			this.sharing.suspend(obstacle);
		}
		HandlerPublishes.forgetRolledBack();
		return this.route.handler().handle(delivery, acknowledgment);
	}

	private Committed callOnce(List<TransactedMessage> messages, List<Verdict> verdicts) throws Exception {
		if (this.route.transactionSize() > 0) {
			// If an after-commit callback fails, only log the failure, as a shared
			// transaction does. Otherwise a message's outcome would depend on whether it
			// happens to share its transaction.
			transaction(messages.get(0)).containAfterCommitFailures(() -> {
			});
		}
		CompletionStage<?> replies = call(messages, verdicts);
		awaitPublishes();
		return new Committed(verdicts, replies);
	}

	private @Nullable CompletionStage<?> call(List<TransactedMessage> messages, List<Verdict> verdicts)
			throws Exception {
		int[] fresh = IntStream.range(0, messages.size()).filter((i) -> verdicts.get(i) == Verdict.NEW).toArray();
		if (fresh.length == 0) {
			return null;
		}
		if (this.handler instanceof BatchRouteHandler batch) {
			try {
				List<Object> elements = Arrays.stream(fresh)
					.mapToObj((i) -> messages.get(i).input().element())
					.toList();
				return TransactedMessage.finished(batch.handle(elements), TransactionSetting.DEDUPLICATE_BY);
			}
			catch (MqttBatchException ex) {
				int index = (ex.index() < fresh.length) ? fresh[ex.index()] : messages.size();
				throw (index == ex.index()) ? ex : new MqttBatchException(String.valueOf(ex.getMessage()), index,
						Objects.requireNonNullElse(ex.getCause(), ex));
			}
		}
		return messages.get(0).call();
	}

	/**
	 * Waits until the outbox has stored the durable publishes that the calling handler
	 * has made outside its transaction. Called after the handler, and again after the
	 * before-commit callbacks, which may publish too.
	 * @throws Exception if the transaction must not commit, because a publish was not
	 * stored or the engine has abandoned the handler's call
	 */
	public static void awaitPublishes() throws Exception {
		HandlerPublishes.awaitIndependent();
		if (AbandonableCall.isCurrentAbandoned()) {
			AbandonableCall.rollsBackCurrent();
			throw new AbandonableCall.AbandonedException();
		}
	}

	/**
	 * Records that the calling handler's transaction has committed. The durable publishes
	 * that the handler has made so far will then not be repeated.
	 */
	public static void committed() {
		HandlerPublishes.committed();
	}

	/**
	 * Handles messages in one shared transaction, until {@link Caller#admits} refuses a
	 * message. The remaining messages are not handled, and their keys are not stored.
	 * @param messages at least one message; all {@linkplain #canShare can share} a
	 * transaction
	 * @return for each message that has committed, whether it was new
	 * @throws Exception if no message was handled, or if it is unknown whether the
	 * transaction has committed
	 */
	public List<Verdict> share(List<TransactedMessage> messages, Caller caller) throws Exception {
		SharedWork work = new SharedWork(messages, caller);
		if (this.deduplicator != null) {
			return this.deduplicator.transactShared(messages, work);
		}
		return transaction(messages.get(0)).execute(() -> work.run(Collections.nCopies(messages.size(), Verdict.NEW)));
	}

	/**
	 * The result of a transaction that has committed.
	 *
	 * @param verdicts for each message, whether it was new; the handler got only the new
	 * messages
	 * @param replies the replies that the router has yet to send, or {@code null}
	 */
	public record Committed(List<Verdict> verdicts, @Nullable CompletionStage<?> replies) {
	}

	/**
	 * The callbacks by which the router controls a transaction that several messages
	 * share. They run inside that transaction.
	 */
	public interface Caller {

		/**
		 * Called when the transaction has begun.
		 * @param rollBack aborts the transaction from another thread if a handler is
		 * stuck; may block
		 */
		void began(Runnable rollBack);

		/**
		 * Whether the message at an index joins the transaction. If not, all later
		 * messages stay out too.
		 */
		boolean admits(int index);

		/**
		 * Calls the handler, through {@link TransactedMessage#call()}, for the new
		 * message at an index.
		 */
		void call(int index) throws Exception;

		/** Throws if the transaction must not commit. */
		void beforeCommit();

		/**
		 * Called when the transaction has committed. The after-commit callbacks run only
		 * afterwards, since one of them may never return.
		 */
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
			awaitPublishes();
			this.caller.beforeCommit();
			return verdicts.subList(0, this.admitted);
		}

		@Override
		public int usedKeys(int offered) {
			return this.admitted;
		}

	}

}
