package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.model.HandlerFaults.Failure;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.runtime.AbandonableCall;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the handlers of an {@link InboxRun}, and reports each call to
 * {@link HandlingRules} and {@link IsolationRules} for checking.
 */
final class HandlerCalls {

	private final Host host;

	private final Violations violations;

	private final HandlingRules rules;

	/** Set only in runs with the {@code resilient} preset, which isolates failures. */
	private final @Nullable IsolationRules isolation;

	private final HandlerFaults faults;

	/**
	 * The unfinished asynchronous calls. Running an entry completes that call's future.
	 */
	private final List<Runnable> open = new ArrayList<>();

	/** The futures of all asynchronous calls of the process. */
	private final List<CompletableFuture<?>> futures = new ArrayList<>();

	private int slowCalls;

	HandlerCalls(Host host, Violations violations, HandlingRules rules, @Nullable IsolationRules isolation,
			HandlerFaults faults) {
		this.host = host;
		this.violations = violations;
		this.rules = rules;
		this.isolation = isolation;
		this.faults = faults;
	}

	@Nullable CompletionStage<?> call(DeployedHandler handler, HandlerInput input) {
		if (this.host.isKilled()) {
			return this.host.process().newFuture();
		}
		begin(handler, List.of(input.message()));
		if (handler.asynchronous) {
			return beginFuture(handler, input);
		}
		Failure failure = finish(handler, input);
		if (failure != null) {
			throw failure.exception.get();
		}
		return null;
	}

	private CompletionStage<?> beginFuture(DeployedHandler handler, HandlerInput input) {
		CompletableFuture<@Nullable Void> result = this.host.process().newFuture();
		this.host.note(InboxEvent.ASYNCHRONOUS_CALL);
		Runnable completion = () -> {
			Failure failure = finish(handler, input);
			if (failure == null) {
				result.complete(null);
			}
			else {
				result.completeExceptionally(failure.exception.get());
			}
		};
		if (this.isolation != null && !this.host.mayWait(input.message())) {
			completion.run();
		}
		else {
			this.open.add(completion);
			this.futures.add(result);
		}
		return result;
	}

	/**
	 * Simulates a batch handler. A failing batch either reports the index of its failing
	 * message, or fails as a whole without handling any.
	 */
	void callBatch(DeployedHandler handler, List<HandlerInput> inputs) {
		List<InboxMessage> messages = inputs.stream().map(HandlerInput::message).toList();
		if (!this.host.isKilled()) {
			this.host.note(InboxEvent.BATCH_CALL);
			begin(handler, messages);
		}
		int good = 0;
		Failure failure = null;
		while (good < messages.size()
				&& (failure = this.faults.nextFailure(messages.get(good), this.host.random())) == null) {
			good++;
		}
		boolean named = failure != null && this.host.random().nextBoolean();
		if (failure == null || named) {
			inputs.subList(0, good).forEach((input) -> record(handler, input, null));
		}
		if (failure != null && (named || messages.size() == 1)) {
			record(handler, inputs.get(good), failure);
		}
		this.host.reachEndOfCall();
		if (failure != null) {
			throw named ? new MqttBatchException(good, failure.exception.get()) : failure.exception.get();
		}
	}

	private void begin(DeployedHandler handler, List<InboxMessage> all) {
		all.forEach((message) -> this.host.replays().begins(handler, message));
		List<InboxMessage> messages = all.stream().filter((message) -> message.replay == 0).toList();
		if (messages.isEmpty()) {
			return;
		}
		messages.forEach((message) -> this.rules.begins(handler, message));
		if (this.isolation == null) {
			return;
		}
		this.isolation.enters(handler, messages);
		Random random = this.host.random();
		if (random.nextInt(8) == 0 && all.stream().allMatch(this.host::mayWait)) {
			this.slowCalls++;
			this.host.process().sleep(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(400)));
			this.slowCalls--;
		}
		this.isolation.returns(handler, messages);
	}

	private @Nullable Failure finish(DeployedHandler handler, HandlerInput input) {
		Failure failure = this.faults.nextFailure(input.message(), this.host.random());
		record(handler, input, failure);
		this.host.reachEndOfCall();
		return failure;
	}

	private void record(DeployedHandler handler, HandlerInput input, @Nullable Failure failure) {
		InboxMessage message = input.message();
		if (this.host.isKilled()) {
			return;
		}
		if (AbandonableCall.isCurrentAbandoned()) {
			this.host.note(InboxEvent.SKIPPED_IN_CALL);
			return;
		}
		if (failure == null) {
			this.host.replays().succeeds(handler, input);
		}
		if (message.replay != 0) {
			return;
		}
		if (failure == null) {
			if (this.isolation != null) {
				this.isolation.succeeds(handler, message);
			}
			this.rules.succeeds(handler, message);
			return;
		}
		this.violations.trace(handler.id, " fails with ", message, ": ", failure);
		this.host.note(InboxEvent.HANDLER_FAILED);
		if (this.isolation != null) {
			this.isolation.fails(handler, message, failure);
		}
		else if (handler.redelivers && !handler.asynchronous) {
			this.rules.leaves(handler, message);
		}
	}

	/** Completes up to {@code count} unfinished asynchronous calls, in random order. */
	void complete(int count) {
		for (int i = 0; i < count && !this.host.isKilled() && !this.open.isEmpty(); i++) {
			this.open.remove(this.host.random().nextInt(this.open.size())).run();
		}
	}

	boolean hasOpenFutures() {
		return !this.open.isEmpty();
	}

	/** Whether a simulated slow call is in progress. */
	boolean isBusy() {
		return this.slowCalls > 0;
	}

	void processEnded() {
		this.open.clear();
		this.futures.clear();
	}

	/** Fails the unfinished calls, as if they had lost their database connection. */
	void failOpenCalls() {
		List<CompletableFuture<?>> all = List.copyOf(this.futures);
		processEnded();
		all.forEach((future) -> future.completeExceptionally(Failure.UNKNOWN.exception.get()));
	}

	/** The parts of an {@link InboxRun} that its handlers use. */
	interface Host {

		InboxProcess process();

		Random random();

		Replays replays();

		boolean isKilled();

		/**
		 * Whether a handler call with this message may wait on the simulated clock. It
		 * must not if an earlier process received the message: after a crash, the engine
		 * handles such messages one at a time, and the others would block the simulation
		 * in real time.
		 */
		boolean mayWait(InboxMessage message);

		/**
		 * Marks the end of a handler call, where a scheduled kill of the process may
		 * strike.
		 */
		void reachEndOfCall();

		void note(InboxEvent event);

	}

}
