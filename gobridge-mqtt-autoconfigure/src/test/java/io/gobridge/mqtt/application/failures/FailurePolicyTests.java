package io.gobridge.mqtt.application.failures;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.route.MqttFailure;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.topic.TopicFilter;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What becomes of messages that an application fails to handle, on a broker.
 */
@Timeout(300)
@EnabledIfMosquitto
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class FailurePolicyTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path store;

	private MosquittoBroker broker;

	private TestClient peer;

	@BeforeAll
	void startBroker() {
		this.broker = MosquittoBroker.builder().start();
		this.peer = TestClient.connect(this.broker.port());
	}

	@AfterAll
	void stopBroker() {
		this.peer.close();
		this.broker.close();
	}

	private ApplicationContextRunner application(String clientId) {
		return TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.client-id=" + clientId,
					"gobridge.mqtt.store.path=" + this.store.resolve(clientId));
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(30));
	}

	@Test
	void whatIsStoredForLaterIsHandledByTheNextProcess() {
		ApplicationContextRunner application = application("later").withPropertyValues(
				"gobridge.mqtt.route.on-failure=retry-later", "gobridge.mqtt.route.retry.max-retries=0",
				"gobridge.mqtt.route.retry-later.initial-interval=100ms");
		application.withBean(Broken.class).run((context) -> {
			awaitActive(context);
			this.peer.publish("later/1", 1, "first");
			await().until(() -> context.getBean(Broken.class).attempts.size() >= 2);
			assertThat(context.getBean(SessionEngines.class).get("default").router().snapshot().unsettled()).isZero();
		});
		application.withBean(Mended.class).run((context) -> {
			await().until(() -> context.getBean(Mended.class).handled.equals(List.of("first")));
			SessionEngine engine = context.getBean(SessionEngines.class).get("default");
			await().until(() -> engine.router().storedRetries() == 0);
			assertThat(context.getBean(SessionStores.class).deadLetters().get(0).count()).isZero();
		});
	}

	@Test
	void aFailureHandlerDecidesAboutEachAttempt() {
		List<MqttFailure> failures = new CopyOnWriteArrayList<>();
		MqttFailureHandler handler = (failure) -> {
			failures.add(failure);
			assertThat(Thread.currentThread().getName()).contains("-lane-");
			return switch (new String(failure.delivery().payload(), StandardCharsets.UTF_8)) {
				case "retry" -> MqttFailureDecision.RETRY;
				case "drop" -> MqttFailureDecision.DROP;
				default -> throw new IllegalStateException("undecided");
			};
		};
		application("decided")
			.withPropertyValues("gobridge.mqtt.route.retry.max-retries=1",
					"gobridge.mqtt.route.retry.initial-interval=1ms")
			.withBean(MqttFailureHandler.class, () -> handler)
			.withBean(Broken.class)
			.run((context) -> {
				awaitActive(context);
				DeadLetterStore letters = context.getBean(SessionStores.class).deadLetters().get(0);
				List.of("retry", "drop", "other").forEach((payload) -> this.peer.publish("later/x", 1, payload));
				await().until(() -> letters.count() == 2);
				assertThat(context.getBean(Broken.class).attempts).as("never more retries than there are")
					.containsExactly("retry", "retry", "drop", "other", "other");
				assertThat(failures).extracting(MqttFailure::attempt).containsExactly(1, 2, 1, 1, 2);
				assertThat(failures.get(0).route()).isEqualTo("later");
				assertThat(failures.get(0).exception()).isInstanceOf(IllegalStateException.class).hasMessage("not yet");
			});
	}

	@Test
	void storesOfTheApplicationTakeThePlaceOfOursAndMayBlock() {
		OwnLedger ledger = new OwnLedger();
		OwnDeadLetters letters = new OwnDeadLetters();
		application("own").withPropertyValues("gobridge.mqtt.preset=none", "gobridge.mqtt.route.retry.max-retries=0")
			.withBean(SubscriptionLedger.class, () -> ledger)
			.withBean(DeadLetterStore.class, () -> letters)
			.withBean(Broken.class)
			.run((context) -> {
				awaitActive(context);
				assertThat(ledger.histories.values()).singleElement()
					.satisfies((filters) -> assertThat(filters).hasToString("[later/+]"));
				this.peer.publish("later/x", 1, "kept");
				await().until(() -> letters.written.size() == 1);
				assertThat(letters.written.get(0).metadata().route()).isEqualTo("later");
				assertThat(context.getBean(SessionStores.class).deadLetters().get(0).count()).isOne();
				await().until(() -> context.getBean(SessionEngines.class)
					.get("default")
					.router()
					.snapshot()
					.unsettled() == 0);
			});
		assertThat(ledger.threads).allMatch((thread) -> thread.startsWith("gobridge-mqtt-own-store-"));
		assertThat(letters.closed).as("by the context").isTrue();
		assertThat(this.store.resolve("own")).doesNotExist();
	}

	/** Blocks, as a driver does. */
	public static class OwnLedger implements SubscriptionLedger {

		public final Map<LedgerIdentity, Set<TopicFilter>> histories = new ConcurrentHashMap<>();

		public final Set<String> threads = ConcurrentHashMap.newKeySet();

		@Override
		public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
			this.threads.add(Thread.currentThread().getName());
			return CompletableFuture.completedFuture(Optional.ofNullable(this.histories.get(identity))
				.map((filters) -> LedgerHistory.of(filters.stream().map(LedgerEntry::of).toList())));
		}

		@Override
		public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
			this.threads.add(Thread.currentThread().getName());
			this.histories.computeIfAbsent(identity, (missing) -> ConcurrentHashMap.newKeySet())
				.addAll(entries.stream().map(LedgerEntry::filter).toList());
			return CompletableFuture.completedFuture(null);
		}

		@Override
		public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
			this.threads.add(Thread.currentThread().getName());
			this.histories.getOrDefault(identity, Set.of()).removeAll(filters);
			return CompletableFuture.completedFuture(null);
		}

		@Override
		public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
			this.threads.add(Thread.currentThread().getName());
			return CompletableFuture.completedFuture(null);
		}

	}

	public static class OwnDeadLetters implements DeadLetterStore, AutoCloseable {

		final List<DeadLetter> written = new CopyOnWriteArrayList<>();

		volatile boolean closed;

		@Override
		public CompletableFuture<Void> write(DeadLetter deadLetter) {
			this.written.add(deadLetter);
			return CompletableFuture.completedFuture(null);
		}

		@Override
		public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
			return this.written.stream().map(DeadLetter::metadata).toList();
		}

		@Override
		public Optional<DeadLetter> find(String id) {
			return this.written.stream().filter((letter) -> letter.id().equals(id)).findFirst();
		}

		@Override
		public boolean delete(String id) {
			return this.written.removeIf((letter) -> letter.id().equals(id));
		}

		@Override
		public long count() {
			return this.written.size();
		}

		@Override
		public void close() {
			this.closed = true;
		}

	}

	static class Broken {

		final List<String> attempts = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "later", topic = "later/+")
		void handle(String payload) {
			this.attempts.add(payload);
			throw new IllegalStateException("not yet");
		}

	}

	static class Mended {

		final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "later", topic = "later/+")
		void handle(String payload) {
			this.handled.add(payload);
		}

	}

}
