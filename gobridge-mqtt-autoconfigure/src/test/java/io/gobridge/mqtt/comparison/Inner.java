package io.gobridge.mqtt.comparison;

import java.util.List;
import java.util.stream.Stream;

import org.springframework.transaction.annotation.Propagation;

/**
 * Runs steps in a {@code @Transactional} method of another bean.
 *
 * @param caught whether the handler catches that method's exceptions and continues
 */
record Inner(Propagation propagation, List<Step> steps, boolean caught) implements Step {

	@Override
	public void run(Call call, int message) throws Exception {
		Services services = call.run.beans.services();
		Services.Work work = () -> Step.runAll(this.steps, call, message);
		try {
			switch (this.propagation) {
				case REQUIRED -> services.required(work);
				case REQUIRES_NEW -> services.requiresNew(work);
				case NESTED -> services.nested(work);
				case SUPPORTS -> services.supports(work);
				case NOT_SUPPORTED -> services.notSupported(work);
				case MANDATORY -> services.mandatory(work);
				case NEVER -> services.never(work);
			}
		}
		catch (Exception ex) {
			if (!this.caught) {
				throw ex;
			}
		}
	}

	@Override
	public Stream<Step> flatten() {
		return Step.flatten(this, this.steps);
	}

	@Override
	public String toString() {
		return (this.caught ? "try " : "") + this.propagation + " " + this.steps;
	}

}
