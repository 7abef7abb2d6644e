package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.StoreOwner;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests the state changes of two sessions that share a {@link GrantSource}, which decides
 * when they may run. The test itself is that source: it hands out and ends each
 * {@link Grant}, the permission to run.
 */
@Timeout(60)
class SessionEngineTests implements GrantSource {

	private final Queue<Grant> grants = new ConcurrentLinkedQueue<>();

	private final List<String> steps = new CopyOnWriteArrayList<>();

	private final SessionEngine first = engine();

	private final SessionEngine second = engine();

	SessionEngineTests() {
		Takeover takeover = new Takeover(this, List.of(this.first, this.second), "standby", new Mutex());
		both().forEach((engine) -> engine.join(new StoreOwner("test", Set.of()), takeover));
	}

	@AfterEach
	void stop() {
		both().forEach((engine) -> engine.stop().thenRun(engine::close).join());
	}

	@ParameterizedTest
	@EnumSource
	void theMovesAreThoseOfTheArchitecturePage(EngineState from) throws IOException {
		List<String> documented = new ArrayList<>(List.of("STOPPING"));
		Files.readAllLines(Path.of("../docs/architecture.md"))
			.stream()
			.dropWhile((line) -> !line.startsWith("| `" + from + "` |"))
			.limit(1)
			.flatMap((row) -> Stream.of(row.split("\\|")[2].split("[`, ]+")))
			.filter((name) -> !name.isEmpty())
			.forEach(documented::add);
		assertThat(Stream.of(EngineState.values()).filter(from::leadsTo).map(Enum::name))
			.containsExactlyInAnyOrderElementsOf(documented);
	}

	@Test
	void aStartWithAGrantIsActiveAtOnceAndItsSiblingNeedsNoOther() {
		grant();
		Stream.of(this.first, this.second, this.first).forEach(SessionEngine::start);
		assertThat(both().map(SessionEngine::state)).containsOnly(EngineState.ACTIVE);
		assertThat(this.steps).containsExactly("import", "open", "activated", "import", "open", "activated");
	}

	@Test
	void aStartThatFailsLeavesTheSessionStopped() {
		this.grants.add(new FakeGrant(1, new CompletableFuture<>()).unblock());
		assertThatIllegalStateException().isThrownBy(this.first::start);
		assertThat(this.first.state()).isEqualTo(EngineState.STOPPED);
		assertThat(this.first.session().isRunning()).isFalse();
	}

	@Test
	void sessionsThatStandByAllOpenBeforeAnyIsActive() {
		both().forEach(SessionEngine::start);
		assertThat(both().map(SessionEngine::state)).containsOnly(EngineState.STANDING_BY);
		grant();
		awaitBoth(EngineState.ACTIVE);
		awaitSteps("import", "open", "open", "activated");
	}

	@Test
	void ifOneSessionCannotOpenBothFailAndNeitherHasRoutes() {
		both().forEach(SessionEngine::start);
		this.grants.add(new FakeGrant(2, new CompletableFuture<>()).unblock());
		awaitBoth(EngineState.FAILED);
		assertThat(this.steps).containsExactly("import", "open", "open", "given up");
		assertThat(both()).noneMatch(SessionEngine::wasStarted);
		soon().until(() -> both().allMatch((engine) -> engine.session().state() == SessionState.FAILED));
	}

	@Test
	void aGrantThatEndsReturnsTheSessionsToStandbyUntilTheNext() {
		both().forEach(SessionEngine::start);
		FakeGrant active = grant();
		awaitBoth(EngineState.ACTIVE);
		active.release();
		awaitBoth(EngineState.STANDING_BY);
		FakeGrant opening = blockedGrant(new CompletableFuture<>());
		awaitBoth(EngineState.OPENING);
		opening.release();
		awaitBoth(EngineState.STANDING_BY);
		grant();
		awaitBoth(EngineState.ACTIVE);
	}

	@Test
	void aStoppedStandbyTakesNoPartInTheTakeover() {
		both().forEach(SessionEngine::start);
		this.first.stop().join();
		grant();
		awaitSteps("import", "open", "activated");
		assertThat(both().map(SessionEngine::state)).containsExactly(EngineState.STOPPED, EngineState.ACTIVE);
	}

	@Test
	void aStopEndsAnOpeningWhoseGrantCanBeReleased() {
		this.first.start();
		blockedGrant(new CompletableFuture<>());
		soon().until(() -> this.first.state() == EngineState.OPENING);
		this.first.stop().join();
		assertThat(this.first.state()).isEqualTo(EngineState.STOPPED);
		assertThat(this.steps).containsExactly("import");
	}

	@Test
	void aStopWaitsForAnOpeningWhoseGrantNeverEnds() {
		both().forEach(SessionEngine::start);
		FakeGrant grant = blockedGrant(null);
		awaitBoth(EngineState.OPENING);
		CompletableFuture<Void> stopped = this.first.session().stop();
		soon().until(() -> this.first.state() == EngineState.STOPPING);
		assertThat(this.first.session().isRunning()).isTrue();
		grant.unblock();
		stopped.join();
		assertThat(both().map(SessionEngine::state)).containsExactly(EngineState.STOPPED, EngineState.ACTIVE);
		assertThat(this.first.session().isRunning()).isFalse();
	}

	@Test
	void aStopThatMeetsTheEndOfTheGrantIsFinal() {
		FakeGrant grant = grant();
		this.first.start();
		// Block the session's thread, so that the session stays REVOKED until stop() is
		// called.
		CompletableFuture<Void> held = new CompletableFuture<>();
		this.first.assembly().base.loop.execute(held::join);
		grant.release();
		soon().until(() -> this.first.state() == EngineState.REVOKED);
		CompletableFuture<Void> stopped = this.first.stop();
		held.complete(null);
		stopped.join();
		grant();
		this.second.start();
		assertThat(both().map(SessionEngine::state)).containsExactly(EngineState.STOPPED, EngineState.ACTIVE);
	}

	@Override
	public Grant take() {
		return this.grants.poll();
	}

	@Override
	public CompletableFuture<?> nextChance(CompletableFuture<?> withdrawn) {
		return withdrawn.copy().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
	}

	@Override
	public boolean isTakenByAnother() {
		return false;
	}

	@Override
	public void giveUp(Throwable failure) {
		this.steps.add("given up");
	}

	private static SessionEngine engine() {
		return TestEngine.create("mqtt://127.0.0.1:" + Ports.free(), "test", UnaryOperator.identity()).engine();
	}

	private Stream<SessionEngine> both() {
		return Stream.of(this.first, this.second);
	}

	private FakeGrant grant() {
		return blockedGrant(new CompletableFuture<>()).unblock();
	}

	private FakeGrant blockedGrant(CompletableFuture<Void> ended) {
		FakeGrant grant = new FakeGrant(0, ended);
		this.grants.add(grant);
		return grant;
	}

	private void awaitBoth(EngineState state) {
		soon().until(() -> both().allMatch((engine) -> engine.state() == state));
	}

	private void awaitSteps(String... steps) {
		soon().until(() -> this.steps, List.of(steps)::equals);
	}

	private static ConditionFactory soon() {
		return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(2));
	}

	private final class FakeGrant implements Grant {

		private final CompletableFuture<Void> imported = new CompletableFuture<>();

		/** Null for a grant that never ends. */
		private final CompletableFuture<Void> ended;

		private int opensUntilFailure;

		FakeGrant(int opensUntilFailure, CompletableFuture<Void> ended) {
			this.opensUntilFailure = opensUntilFailure;
			this.ended = ended;
		}

		FakeGrant unblock() {
			this.imported.complete(null);
			return this;
		}

		@Override
		public void prepare() throws IOException {
			SessionEngineTests.this.steps.add("import");
			CompletableFuture.anyOf(this.imported, ended()).join();
			if (isOver()) {
				throw new IOException("The grant has ended");
			}
		}

		@Override
		public Path inbox(Path local) {
			SessionEngineTests.this.steps.add("open");
			if (--this.opensUntilFailure == 0) {
				throw new IllegalStateException("It cannot be opened");
			}
			return local;
		}

		@Override
		public void activated() {
			SessionEngineTests.this.steps.add("activated");
		}

		@Override
		public boolean isOver() {
			return ended().isDone();
		}

		@Override
		public CompletableFuture<Void> ended() {
			return (this.ended != null) ? this.ended : new CompletableFuture<>();
		}

		@Override
		public void release() {
			ended().complete(null);
		}

	}

}
