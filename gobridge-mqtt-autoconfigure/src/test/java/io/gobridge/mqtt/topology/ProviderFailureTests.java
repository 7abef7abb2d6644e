package io.gobridge.mqtt.topology;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests topology providers that throw, hang, or declare invalid routes. */
@Tag("slow")
class ProviderFailureTests extends ProviderFixture {

	static Stream<Throwable> failures() {
		return Stream.of(new SQLException("s3cret"), new NoClassDefFoundError("s3cret"),
				new InterruptedException("s3cret"));
	}

	@ParameterizedTest
	@MethodSource("failures")
	void aProviderThatThrowsHalfwayLeavesTheLastAnswerInForce(Throwable failure) {
		RunningTopology instance = start().settled();
		JsonNode answered = instance.endpoint(Show.NEVER).path("topology");
		this.answer = (topology) -> {
			routes("b").provide(topology);
			ReflectionUtils.rethrowException(failure);
		};
		assertThatThrownBy(instance.refresh()::join).cause().isSameAs(failure);
		assertThat(instance.reach(SessionState.DEGRADED).routes()).containsExactly("a");
		assertHandles("a/1");
		assertThat(instance.health().toString()).contains(failure.getClass().getName()).doesNotContain("s3cret");
		assertThat(instance.endpoint(Show.NEVER).toString()).doesNotContain("s3cret");
		assertThat(instance.endpoint(Show.ALWAYS).toString()).contains("s3cret");
		assertThat(instance.endpoint(Show.NEVER).path("topology")).isEqualTo(answered);
		this.answer = routes("a", "b");
		assertThat(instance.settled().reach(SessionState.ACTIVE).routes()).containsExactly("a", "b");
	}

	@Test
	void oneFailingProviderHoldsBackTheEntriesOfAll() {
		RunningTopology instance = start(application()
			.beans((beans) -> beans.registerBean("failing", MqttTopologyProvider.class, () -> (topology) -> {
				throw new SQLException();
			})));
		assertThatThrownBy(instance.refresh()::join).hasCauseInstanceOf(SQLException.class);
		assertThat(instance.reach(SessionState.DEGRADED).routes()).isEmpty();
		assertThat(instance.isReady()).isTrue();
	}

	@Test
	void aHangingProviderDegradesTheSessionButHoldsUpNeitherRoutesNorAStop() throws Exception {
		CompletableFuture<Thread> hanging = new CompletableFuture<>();
		this.answer = (topology) -> {
			hanging.complete(Thread.currentThread());
			// join() ignores interrupts, like a provider that is blocked reading from a
			// socket.
			this.gate.join();
			routes("late").provide(topology);
		};
		RunningTopology instance = start(application(Alarms.class).bean(SessionClock.class, new Hasty()));
		assertThat(instance.reach(SessionState.DEGRADED).health().toString()).contains("has not returned after 10 s");
		deliver("alarms", "fire");
		assertThat(instance.bean(Alarms.class).received.get()).isEqualTo("fire");
		CompletableFuture<Void> refresh = instance.refresh();
		instance.context().stop();
		assertThatThrownBy(refresh::join).hasMessageContaining("has stopped");
		this.answer = routes("a");
		instance.context().start();
		instance.settled().reach(SessionState.ACTIVE);
		this.gate.complete(null);
		hanging.get().join();
		assertThat(instance.routes()).containsExactly("a", "alarms");
	}

	@Test
	void aFailureThatEndsAHangIsLoggedOnce(CapturedOutput output) {
		this.answer = (topology) -> {
			this.gate.join();
			throw new SQLException("the pool has timed out");
		};
		RunningTopology instance = start(application().bean(SessionClock.class, new Hasty()))
			.reach(SessionState.DEGRADED);
		this.gate.complete(null);
		assertThatThrownBy(instance.refresh()::join).hasCauseInstanceOf(SQLException.class);
		assertThat(output).containsOnlyOnce("the pool has timed out");
	}

	@Test
	void aStopInterruptsAHangingProvider() throws Exception {
		CompletableFuture<Thread> hanging = new CompletableFuture<>();
		this.answer = (topology) -> {
			hanging.complete(Thread.currentThread());
			this.gate.get();
		};
		start(application().bean(SessionClock.class, new Hasty())).reach(SessionState.DEGRADED).close();
		Thread thread = hanging.get();
		await().until(() -> !thread.isAlive());
	}

	@Test
	void onlyInvalidEntriesAreRefusedAndKeepTheirPreviousVersions() {
		this.answer = routes("filter", "throws", "twice");
		RunningTopology instance = start(application(Alarms.class)).settled();
		this.answer = (topology) -> {
			topology.route("filter", on("a/#/b"));
			topology.route("throws", (route) -> {
				throw new AssertionError("s3cret");
			});
			routes("twice", "twice", "twice", "alarms", "good", null).provide(topology);
			topology.route("session", on("s").andThen((route) -> route.session("nowhere")));
			topology.route("null-topic", on(null));
		};
		instance.settled().reach(SessionState.DEGRADED);
		assertThat(instance.routes()).containsExactly("alarms", "filter", "good", "throws", "twice");
		List.of("filter/1", "good/1", "throws/1", "twice/1").forEach(this::assertHandles);
		assertThat(refused(instance, Show.NEVER)).satisfiesExactly(
				(entry) -> assertThat(entry).isEqualTo(" false it has no id"),
				(entry) -> assertThat(entry).startsWith("alarms false").contains("is used twice"),
				(entry) -> assertThat(entry).startsWith("filter true").contains("a/#/b"),
				(entry) -> assertThat(entry).startsWith("null-topic false").contains("NullPointerException"),
				(entry) -> assertThat(entry).startsWith("session false").contains("nowhere"),
				(entry) -> assertThat(entry).startsWith("throws true").endsWith("AssertionError: ******"),
				(entry) -> assertThat(entry).startsWith("twice true").contains("more than once"));
		assertThat(refused(instance, Show.ALWAYS)).anyMatch((entry) -> entry.endsWith("s3cret"));
		assertThat(instance.health().toString())
			.contains("route 'filter' is refused", "Its previous version runs", "no inherited run-time filter")
			.doesNotContain("s3cret");
		this.answer = routes("filter", "good", "throws", "twice");
		assertThat(refused(instance.settled().reach(SessionState.ACTIVE), Show.NEVER)).isEmpty();
	}

	@Test
	void aRefusedEditDegradesOnlyItsOwnSession() {
		RunningTopology instance = start("sessions.north.url=" + this.broker.url()).settled();
		this.answer = (topology) -> topology.route("a", on("a/#/b"));
		instance.settled().reach(SessionState.DEGRADED);
		assertThat(instance.bean(MqttTopologyManager.class).session("north").snapshot().degradations()).isEmpty();
	}

	@Test
	void thousandsOfRefusalsAreListedWithoutFloodingHealthOrLog(CapturedOutput output) {
		this.answer = (topology) -> IntStream.range(0, 3000).forEach((i) -> topology.route("r" + i, on("#/" + i)));
		RunningTopology instance = start().settled().settled();
		assertThat(refused(instance, Show.NEVER)).hasSize(3000);
		assertThat(instance.health().toString()).contains("3000 provided routes are refused").hasSizeLessThan(10_000);
		assertThat(output.getAll().lines().filter((line) -> line.contains("is refused"))).hasSizeBetween(1, 10);
	}

	@Test
	void aRouteThatIsDeclaredAfterTheCallThrows(CapturedOutput output) {
		CompletableFuture<MqttTopology> kept = new CompletableFuture<>();
		this.answer = kept::complete;
		RunningTopology instance = start().settled();
		assertThatIllegalStateException().isThrownBy(() -> kept.join().route("late", on("late")));
		assertThat(output).contains("after its call has returned");
		assertThat(instance.settled().routes()).isEmpty();
	}

	@Test
	void placeholdersAndExpressionsInIdsAndTopicsAreNotResolved(CapturedOutput output) {
		this.answer = (topology) -> {
			topology.route("${password}", on("../x"));
			topology.route("placeholder", on("a/${password}"));
			topology.route("expression", on("a/#{environment.password}"));
		};
		RunningTopology instance = start(application().properties("password=s3cret")).settled();
		assertHandles("../x");
		assertThat(instance.routes()).contains("${password}");
		assertThat(instance.endpoint(Show.ALWAYS) + output.getAll()).contains("a/${password}").doesNotContain("s3cret");
	}

	private static List<String> refused(RunningTopology instance, Show values) {
		return instance.endpoint(values)
			.at("/topology/refused")
			.valueStream()
			.map((entry) -> entry.path("route").asString() + " " + entry.path("previousVersionRuns") + " "
					+ entry.path("reason").asString())
			.toList();
	}

	/** Lets timers fire a hundred times sooner. */
	private static final class Hasty implements SessionClock {

		@Override
		public long nanoTime() {
			return SYSTEM.nanoTime();
		}

		@Override
		public Instant now() {
			return SYSTEM.now();
		}

		@Override
		public Duration realTime(Duration duration) {
			return duration.dividedBy(100);
		}

	}

}
