package io.gobridge.mqtt.router.settlement;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests code that acknowledges a message inside a transaction, and waits there for the
 * result. The acknowledgement is only sent after the commit, so the waiting code gets a
 * predicted result instead of blocking forever.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TransactionWaitTests extends RouterFixture {

	private final InboundFlow.OfEpoch epoch;

	private final Acknowledgment first;

	TransactionWaitTests() {
		route(manual("orders", "a"));
		this.epoch = open(1, false);
		this.epoch.accept(delivered("a", "x", 1), 1, NONE);
		this.epoch.accept(delivered("a", "y", 1), 2, NONE);
		runLanes();
		this.first = this.acknowledgments.get(0);
	}

	@Test
	void aPredictionIsNoAcknowledgment() {
		inTransaction((status) -> {
			assertThat(Mono.fromFuture(this.first.acknowledge()).block()).isEqualTo(SettlementResult.WRITTEN);
			status.setRollbackOnly();
		});
		assertThat(this.connection.written).isEmpty();
	}

	/**
	 * Any result is predicted after a second at the latest, but a blocking wait must get
	 * it sooner. A delay of a second in each transaction would fill the broker's queue.
	 */
	@ParameterizedTest
	@MethodSource("waits")
	void aWaitEndsBeforeAnEarlierResultIsOverdue(Consumer<CompletableFuture<?>> wait) {
		// Run the wait once beforehand, so that class loading does not slow it down
		// inside the transaction.
		wait.accept(CompletableFuture.completedFuture(SettlementResult.WRITTEN));
		inTransaction((status) -> {
			CompletableFuture<SettlementResult> unawaited = this.first.acknowledge();
			wait.accept(this.acknowledgments.get(1).acknowledge());
			assertThat(unawaited).isNotDone();
		});
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	static List<Named<Consumer<CompletableFuture<?>>>> waits() {
		return List.of(Named.of("allOf", (result) -> CompletableFuture.allOf(result).join()),
				Named.of("allOf a stage",
						(result) -> CompletableFuture.allOf(result.thenApply(String::valueOf)).join()),
				Named.of("anyOf", (result) -> CompletableFuture.anyOf(result, new CompletableFuture<>()).join()),
				Named.of("Reactor", (result) -> Mono.fromFuture(result).block()), Named.of("a callback", (result) -> {
					Semaphore done = new Semaphore(0);
					result.whenComplete((settled, failure) -> done.release());
					done.acquireUninterruptibly();
				}));
	}

	/**
	 * Reactor's {@code subscribe()} uses the future just as {@code block()} does, but
	 * must get the real result and not a prediction.
	 */
	@Test
	void aSubscriberThatDoesNotWaitLearnsOfTheRollback() {
		List<SettlementResult> results = new CopyOnWriteArrayList<>();
		// Load Reactor's classes first. Inside the transaction, that could take the one
		// second after which the result is predicted.
		Mono.fromFuture(CompletableFuture.completedFuture(SettlementResult.WRITTEN)).subscribe(String::valueOf);
		inTransaction((status) -> {
			Mono.fromFuture(this.first.acknowledge()).subscribe(results::add);
			status.setRollbackOnly();
		});
		assertThat(results).containsExactly(SettlementResult.FAILED);
	}

	@Test
	void aCallbackLearnsOfTheRollbackAlthoughAnotherResultWasAwaited() {
		List<SettlementResult> results = new CopyOnWriteArrayList<>();
		inTransaction((status) -> {
			this.first.acknowledge().thenAccept(results::add);
			assertThat(this.acknowledgments.get(1).acknowledge().join()).isEqualTo(SettlementResult.WRITTEN);
			status.setRollbackOnly();
		});
		assertThat(results).containsExactly(SettlementResult.FAILED);
		assertThat(this.connection.written).isEmpty();
	}

	@Test
	void thePredictionIsStaleWithoutTheConnection() {
		retire(this.epoch);
		inTransaction((status) -> assertThat(this.first.acknowledge().join()).isEqualTo(SettlementResult.STALE));
	}

	private static void inTransaction(Consumer<TransactionStatus> work) {
		new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
			.executeWithoutResult(work);
	}

}
