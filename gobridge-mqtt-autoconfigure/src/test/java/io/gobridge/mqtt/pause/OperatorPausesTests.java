package io.gobridge.mqtt.pause;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how an operator's pause of a route survives a renamed route, a new leader and a
 * failing store. No broker is involved.
 */
class OperatorPausesTests {

	private final SteppedClock clock = new SteppedClock();

	private final SteppedLoop loop = new SteppedLoop(this.clock);

	private final Store directory = new Store();

	private final Store ledger = new Store();

	@Test
	void eachPartOfASplitRouteInheritsThePauseOnce() {
		start("old").pause("old");
		Instance split = start("old", "new");
		assertThat(split.paused()).containsExactly("old", "new");
		split.pauses.resume("new").join();
		assertThat(start("old", "new").paused()).containsExactly("old");
	}

	@Test
	void aPartThatExistsAlreadyInheritsNothing() {
		start("old", "new").pause("old");
		assertThat(start("old", "new").paused()).containsExactly("old");
	}

	@Test
	void aPauseOutlastsTheRollbackOfARenameAndEndsForBothIds() {
		start("old").pause("old");
		assertThat(start("new").paused()).containsExactly("new");
		Instance rollback = start("old");
		assertThat(rollback.paused()).containsExactly("old");
		assertThat(rollback.losses.all()).isEmpty();
		rollback.pauses.resume("old").join();
		assertThat(this.ledger.pauses).isEmpty();
	}

	@Test
	void aLeaderThatReturnsLearnsOfPausesAndResumes() {
		Instance first = start("a", "b");
		first.pause("a");
		Instance second = start("a", "b");
		second.pauses.resume("a").join();
		second.pause("b");

		first.pauses.renew();
		assertThat(first.pauses.areRestored()).isFalse();
		first.load();
		assertThat(first.pauses.areRestored()).isTrue();
		assertThat(first.paused()).containsExactly("b");
	}

	@Test
	void noHandlerMayBeginWhileTheLedgerCannotBeRead() {
		this.ledger.down = true;
		Instance instance = start("a");
		assertThat(instance.pauses.areRestored()).isFalse();
		this.ledger.down = false;
		instance.load();
		assertThat(instance.pauses.areRestored()).isTrue();
	}

	@Test
	void aResumeThatIsNotStoredIsNotUndoneByARead() {
		Instance instance = start("a");
		instance.pause("a");
		this.ledger.down = true;
		assertThat(instance.pauses.resume("a")).isCompletedExceptionally();
		assertThat(instance.pauses.resume("a")).as("asked again").isCompletedExceptionally();
		this.ledger.down = false;
		instance.pauses.renew();
		instance.load();
		assertThat(instance.paused()).isEmpty();
		assertThat(this.ledger.pauses).isEmpty();
	}

	@Test
	void aPauseLeavesTheDirectoryOnlyOnceTheLedgerHasIt() {
		this.directory.pauses.add(new Pause("a", "default", true, true, this.clock.now(), List.of()));
		this.ledger.down = true;
		assertThat(start("a").paused()).containsExactly("a");
		assertThat(this.directory.pauses).hasSize(1);
		this.ledger.down = false;
		this.loop.advance(Duration.ofSeconds(5));
		assertThat(this.directory.pauses).isEmpty();
		assertThat(this.ledger.pauses).hasSize(1);
	}

	@Test
	void anApplicationThatEndsATemporaryPauseIsReported() {
		Instance instance = start("a");
		instance.pauses.pauseTemporarily(instance.registry.find("a"), true);
		instance.registry.resume("a");
		this.loop.advance(Duration.ZERO);
		assertThat(instance.paused()).isEmpty();
		assertThat(instance.losses.count(Loss.PAUSE_ENDED)).isOne();
		assertThat(this.ledger.pauses).isEmpty();
	}

	private Instance start(String... routes) {
		Instance instance = new Instance();
		for (String id : routes) {
			instance.registry.declare(MqttRouteDefinition.builder(id).topic(id).handler(MqttDelivery::topic).build());
		}
		instance.pauses.open(false);
		instance.load();
		return instance;
	}

	private final class Instance {

		private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default",
				() -> null, new RouteConfiguration() {

					@Override
					public List<String> formerly(String id) {
						return Map.of("new", List.of("old")).getOrDefault(id, List.of());
					}

				});

		private final Losses losses = Losses.unobserved();

		private final OperatorPauses pauses = new OperatorPauses("default",
				new PauseStores(OperatorPausesTests.this.directory, OperatorPausesTests.this.ledger), false,
				this.registry, this.losses, OperatorPausesTests.this.loop, OperatorPausesTests.this.clock);

		Instance() {
			this.registry.holdWith("default", this.pauses);
		}

		void load() {
			this.pauses.load();
			OperatorPausesTests.this.loop.advance(Duration.ZERO);
		}

		void pause(String id) {
			this.pauses.pausePersistently(this.registry.find(id)).join();
		}

		List<String> paused() {
			return this.registry.routes("default")
				.stream()
				.filter((route) -> route.state() == RouteState.PAUSED)
				.map(RouteRegistration::id)
				.toList();
		}

	}

	private static final class Store implements PauseStore {

		private final Set<Pause> pauses = new HashSet<>();

		private boolean down;

		@Override
		public CompletableFuture<List<Pause>> read() {
			return reach().thenApply((up) -> List.copyOf(this.pauses));
		}

		@Override
		public CompletableFuture<Void> add(Pause pause) {
			return reach().thenRun(() -> this.pauses.add(pause));
		}

		@Override
		public CompletableFuture<Void> remove(Pause pause) {
			return reach().thenRun(() -> this.pauses.remove(pause));
		}

		private CompletableFuture<Void> reach() {
			return this.down ? CompletableFuture.failedFuture(new IllegalStateException("Down"))
					: CompletableFuture.completedFuture(null);
		}

	}

}
