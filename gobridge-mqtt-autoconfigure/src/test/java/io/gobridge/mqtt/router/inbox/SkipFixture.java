package io.gobridge.mqtt.router.inbox;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Base class for tests of a skip, by which an operator makes a dead letter of one waiting
 * or hanging message. Handlers run on virtual threads. The clock stands still unless a
 * test advances it, so only a skip ends a wait. The messages of a test have the ids 1, 2,
 * 3 and so on.
 */
abstract class SkipFixture extends InboxRouterFixture {

	/** The texts with which the handler was called. */
	final List<String> calls = new CopyOnWriteArrayList<>();

	final List<DeadLetter> letters = new CopyOnWriteArrayList<>();

	private final Semaphore release = new Semaphore(0);

	boolean isolate;

	@BeforeEach
	void useThreads() {
		this.executor = new ApplicationThreads().virtualLanes("test");
		this.retryInterval = Duration.ofHours(1);
		this.deadLetters = DeadLetterStores.writingWith((letter) -> {
			this.letters.add(letter);
			return CompletableFuture.completedFuture(null);
		});
	}

	@Override
	RouterSettings.Inbox inboxSettings() {
		return new RouterSettings.Inbox(true, maxSize(), false, 1, this.isolate);
	}

	/** Blocks until {@link #endHangs()} is called, ignoring interrupts. */
	void hang() {
		this.release.acquireUninterruptibly();
		this.release.release();
	}

	@AfterEach
	void endHangs() {
		this.release.release();
	}

	MqttRouteDefinitionBuilder route() {
		return MqttRouteDefinition.builder("r").topic("#").onFailure(OnFailure.DEAD_LETTER);
	}

	/**
	 * Returns a route that records its calls, and runs {@code onBad} for the payload
	 * "bad".
	 */
	MqttRouteDefinitionBuilder route(Misbehaviour onBad) {
		return route().handler((delivery) -> {
			if (called(delivery).equals("bad")) {
				onBad.run();
			}
		});
	}

	String called(MqttDelivery delivery) {
		this.calls.add(text(delivery));
		return text(delivery);
	}

	static String text(MqttDelivery delivery) {
		return new String(delivery.payload(), StandardCharsets.UTF_8);
	}

	void until(BooleanSupplier condition) {
		await().pollInSameThread().pollInterval(Duration.ofMillis(2)).until(() -> {
			work();
			return condition.getAsBoolean();
		});
	}

	void awaitCalls(String... texts) {
		until(() -> this.calls.size() >= texts.length);
		assertThat(this.calls).containsExactly(texts);
	}

	SkipResult ask(String route, long id) {
		CompletableFuture<SkipResult> result = this.router.skip(route, id);
		until(result::isDone);
		return result.join();
	}

	/** Skips a message of the route "r", and returns its dead letter. */
	DeadLetter skip(long id) {
		int before = this.letters.size();
		assertThat(ask("r", id)).isInstanceOf(SkipResult.Skipped.class);
		until(() -> this.letters.size() > before);
		DeadLetter letter = this.letters.get(before);
		assertThat(letter.metadata().code()).isEqualTo(DeadLetterCode.SKIPPED);
		return letter;
	}

	/** Advances the clock until the inbox has no backlog and all handlers are idle. */
	void awaitIdle() {
		until(() -> {
			this.loop.advance(Duration.ofMillis(100));
			return this.router.backlog() == 0 && this.router.areHandlersIdle();
		});
	}

	interface Misbehaviour {

		void run() throws Exception;

	}

}
