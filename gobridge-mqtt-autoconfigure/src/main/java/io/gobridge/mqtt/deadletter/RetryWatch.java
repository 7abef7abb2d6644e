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
 * Finds out with one statement whether other instances have added to the empty retry
 * stores of one database. Thread-safe.
 */
public final class RetryWatch {

	/** That in which a session looks at an empty store. */
	private static final Duration INTERVAL = Duration.ofSeconds(10);

	private final Supplier<JdbcStore> store;

	private final JointPoll<JdbcText, List<JdbcText>> poll;

	private final PollPace pace;

	/**
	 * Opens no connection.
	 * @param store the way to the database for the next statement
	 */
	public RetryWatch(Supplier<JdbcStore> store, LongSupplier nanoTime) {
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

	/** Whether an owner had messages recently; {@code false} while a slow poll rests. */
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
