package io.gobridge.mqtt.deadletter;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.JointPoll;
import io.gobridge.mqtt.store.PollPace;

/**
 * Polls the retry stores of all sessions in one database with one statement. A session
 * whose store was empty learns from this poll that another instance has added messages.
 * Thread-safe. Internal.
 */
public final class RetryPoll {

	/** How often a session checks its empty retry store. */
	private static final Duration INTERVAL = Duration.ofSeconds(10);

	private final Supplier<JdbcStore> store;

	private final JointPoll<JdbcText, List<JdbcText>> poll;

	private final PollPace pace;

	/**
	 * Creates the poll without opening a connection.
	 * @param store supplies the database access for each poll
	 */
	public RetryPoll(Supplier<JdbcStore> store, LongSupplier nanoTime) {
		this.store = store;
		this.poll = new JointPoll<>(nanoTime);
		this.pace = new PollPace("GOBRIDGE_RETRY", INTERVAL,
				"Retries that other instances have left may wait as long. " + PollPace.OLD_SNAPSHOT, nanoTime);
	}

	void add(JdbcText owner) {
		this.poll.join(owner);
	}

	void remove(JdbcText owner) {
		this.poll.leave(owner);
	}

	/**
	 * Whether a recent poll has found stored retries of an owner, which is a session's
	 * value in the column {@code OWNER}. The result is {@code false} during the pause
	 * that follows a slow poll.
	 */
	CompletableFuture<Boolean> hasMessages(JdbcText owner) {
		return this.poll.next(owner, INTERVAL, this::withMessages).thenApply((found) -> found.contains(owner));
	}

	private CompletableFuture<List<JdbcText>> withMessages(List<JdbcText> owners) {
		if (this.pace.isResting()) {
			return CompletableFuture.completedFuture(List.of());
		}
		String query = IntStream.range(0, owners.size())
			.mapToObj((index) -> "SELECT " + index + " FROM GOBRIDGE_RETRY WHERE OWNER = ?")
			.collect(Collectors.joining(" UNION "));
		return this.store.get()
			.submitStatements((template) -> this.pace.run(template::execute,
					() -> template.query(query, (row, number) -> owners.get(row.getInt(1)), owners.toArray())));
	}

}
