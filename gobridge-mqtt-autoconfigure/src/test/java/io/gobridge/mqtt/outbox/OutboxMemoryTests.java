package io.gobridge.mqtt.outbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

import io.gobridge.mqtt.harness.CatchAllObservationHandler;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.OverflowPolicy;
import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.messaging.converter.StringMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the heap use of durable publishes is bounded while the broker is away or the
 * disk is slow.
 */
class OutboxMemoryTests {

	private static final int LIMIT = 64 * 1024;

	private final SteppedClock clock = new SteppedClock();

	private final SteppedLoop loop = new SteppedLoop(this.clock);

	private final MemoryOutbox outbox = new MemoryOutbox();

	private final ObservationRegistry registry = ObservationRegistry.create();

	/**
	 * Collects an executor's tasks without running them, as if an application callback
	 * blocked its thread forever.
	 */
	private final List<Runnable> completions = new ArrayList<>();

	private int openObservations;

	@Test
	void observationsAreBoundedEvenIfCallbacksLag() {
		this.registry.observationConfig().observationHandler(new CountingHandler());
		publish(template(this.outbox, OverflowPolicy.WAIT, this.completions::add), 100);
		assertThat(this.outbox.records).hasSize(100);
		assertThat(this.openObservations).isBetween(1, LIMIT / 4 / 2048);
	}

	@Test
	void theOldestCallersTimeOutEarlyAndTheirMessagesStay() {
		List<DurablePublish> publishes = publish(template(this.outbox, OverflowPolicy.WAIT, Runnable::run), 1000);
		assertThat(this.outbox.records).hasSize(1000);
		assertThat(publishes).allSatisfy((publish) -> assertThat(publish.stored()).isCompleted());
		assertThat(publishes.stream().filter((publish) -> !publish.published().isDone()).count()).isBetween(100L,
				LIMIT / 512L);
		assertThat(publishes.get(999).published()).isNotDone();
		MqttPublishException failure = failure(publishes.get(0).published());
		assertThat(failure.getKind()).isEqualTo(Kind.TIMEOUT);
		assertThat(failure.isOutcomeUnknown()).isTrue();
	}

	@Test
	void callersThatHaveTimedOutLeaveTheirRoom() {
		this.registry.observationConfig().observationHandler(new CountingHandler());
		MqttTemplate template = template(this.outbox, OverflowPolicy.WAIT, Runnable::run);
		publish(template, 100);
		int observed = this.openObservations;
		this.loop.advance(Duration.ofMinutes(1));
		assertThat(this.openObservations).isZero();
		assertThat(publish(template, 100)).noneMatch((publish) -> publish.published().isDone());
		assertThat(this.openObservations).isEqualTo(observed);
	}

	@Test
	void rejectRefusesAtOnceWhileTheDiskIsBehind() {
		this.outbox.storing = new CompletableFuture<>();
		MqttTemplate template = template(this.outbox, OverflowPolicy.REJECT, this.completions::add);
		List<DurablePublish> publishes = publish(template, 100);
		assertThat(this.outbox.records).hasSizeBetween(10, LIMIT / 1024);
		assertThat(failure(publishes.get(99).stored()).getKind()).isEqualTo(Kind.BUFFER_FULL);
		assertThat(this.completions).isEmpty();
		this.outbox.storing.complete(null);
		assertThat(publish(template, 1).get(0).stored()).isNotCompletedExceptionally();
	}

	@Test
	void theKeysReachTheOutbox(@TempDir Path directory) {
		this.outbox.storing = new CompletableFuture<>();
		TestApplication.runner()
			.withBean(OutboxDecorator.class, () -> (session, embedded) -> this.outbox)
			.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.auto-startup=false",
					"gobridge.mqtt.url=mqtt://127.0.0.1:1", "gobridge.mqtt.store.path=" + directory,
					"gobridge.mqtt.publish.outbox.store=embedded", "gobridge.mqtt.publish.on-overflow=reject",
					"gobridge.mqtt.publish.buffer-memory=64KB")
			.run((context) -> {
				List<DurablePublish> publishes = publish(context.getBean(MqttTemplate.class), 100);
				assertThat(failure(publishes.get(99).stored()).getKind()).isEqualTo(Kind.BUFFER_FULL);
			});
	}

	@Test
	void waitHoldsTheCallerUntilTheDiskHasCaughtUp() throws Exception {
		CompletableFuture<Void> disk = new CompletableFuture<>();
		this.outbox.storing = disk;
		MqttTemplate template = template(this.outbox, OverflowPolicy.WAIT, Runnable::run);
		template.publishDurably("large", new byte[LIMIT]);
		CompletableFuture<DurablePublish> second = new CompletableFuture<>();
		Thread caller = new Thread(() -> second.complete(template.publishDurably("small", "x")));
		caller.start();
		await().pollInterval(Duration.ofMillis(5)).until(() -> caller.getState() == Thread.State.TIMED_WAITING);
		disk.complete(null);
		assertThat(second.get().stored()).isCompleted();
	}

	@Test
	void theSessionThreadNeverWaitsForTheDisk() {
		this.outbox.storing = new CompletableFuture<>();
		MqttTemplate template = template(this.outbox, OverflowPolicy.WAIT, Runnable::run);
		List<DurablePublish> publishes = new ArrayList<>();
		this.loop.execute(() -> publishes.addAll(publish(template, 100)));
		this.loop.runReady();
		assertThat(failure(publishes.get(99).stored()).getKind()).isEqualTo(Kind.NOT_STORED);
	}

	@Test
	void aFullOutboxRefusesWithoutQueueing(@TempDir Path directory) {
		CompletableFuture<Void> disk = new CompletableFuture<>();
		try (EmbeddedStore store = new EmbeddedStore(directory)) {
			Outbox embedded = new EmbeddedOutbox(store, "s", 1, "gobridge.mqtt.", new EmbeddedOutbox.Place());
			MqttTemplate template = template(embedded, OverflowPolicy.WAIT, Runnable::run);
			publish(template, 1).get(0).stored().join();
			assertThat(catchThrowable(publish(template, 1).get(0).stored()::join)).hasMessageContaining("max-records");
			store.update((transaction) -> disk.join());
			try {
				assertThat(publish(template, 20).subList(1, 20)).allSatisfy(
						(publish) -> assertThat(failure(publish.stored()).getKind()).isEqualTo(Kind.OUTBOX_FULL));
			}
			finally {
				disk.complete(null);
			}
			embedded.remove(List.of(embedded.read(Set.of(), 1).join().get(0).key())).join();
			publish(template, 1).get(0).stored().join();
		}
	}

	private MqttTemplate template(Outbox store, OverflowPolicy policy, Executor executor) {
		OutboundMessages messages = new OutboundMessages("s", PublishSettings.DEFAULT, new PacketIdentifiers(),
				this.loop, this.clock, executor);
		DurableOutbox durable = new DurableOutbox("s", store,
				new OutboxSettings(false, Duration.ofSeconds(30), MemoryBudget.fixed(LIMIT), policy,
						MemoryBudget.fixed(LIMIT), false),
				messages, new NoDeadLetters(), this.loop, this.clock,
				new SessionHandle(new Degradations("s", this.clock).newOwner(), SessionLeadership.NONE), executor);
		return new MqttTemplate(messages, null, new StringMessageConverter(),
				PublishObservations.observing(this.registry, null), durable);
	}

	private static List<DurablePublish> publish(MqttTemplate template, int count) {
		return IntStream.range(0, count).mapToObj((i) -> template.publishDurably("t", new byte[100])).toList();
	}

	private static MqttPublishException failure(CompletableFuture<?> future) {
		assertThat(future).isCompletedExceptionally();
		return (MqttPublishException) catchThrowable(future::join).getCause();
	}

	private final class CountingHandler implements CatchAllObservationHandler {

		@Override
		public void onStart(Observation.Context context) {
			OutboxMemoryTests.this.openObservations++;
		}

		@Override
		public void onStop(Observation.Context context) {
			OutboxMemoryTests.this.openObservations--;
		}

	}

	private static final class NoDeadLetters implements UnsentMessages {

		@Override
		public boolean keeps() {
			return false;
		}

		@Override
		public CompletableFuture<Void> keep(OutboxRecord record, MqttPublishException failure, int attempts) {
			throw new UnsupportedOperationException();
		}

	}

}
