package io.gobridge.mqtt.comparison;

import java.util.List;
import java.util.stream.Stream;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Runs steps after the current transaction has committed.
 *
 * @param byEvent whether a {@code @TransactionalEventListener} runs them, rather than a
 * {@link TransactionSynchronization}
 */
record AfterCommit(boolean byEvent, List<Step> steps) implements Step {

	@Override
	public void run(Call call, int message) {
		Services.Work listener = () -> call.listen(() -> Step.runAll(this.steps, call, message));
		if (this.byEvent) {
			call.run.beans.events().publishEvent(listener);
		}
		else if (TransactionSynchronizationManager.isActualTransactionActive()) {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					try {
						listener.run();
					}
					catch (Exception ex) {
						ReflectionUtils.rethrowRuntimeException(ex);
					}
				}

			});
		}
	}

	@Override
	public Stream<Step> flatten() {
		return Step.flatten(this, this.steps);
	}

	@Override
	public String toString() {
		return (this.byEvent ? "@TransactionalEventListener " : "afterCommit ") + this.steps;
	}

}
