package io.gobridge.mqtt.chaos.replicated;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.util.Assert;

/**
 * The setup and the timed faults of a chaos round. Its text form is one line: the setup,
 * then the steps.
 * <p>
 * A seed chooses both, and every fifth seed runs on MariaDB. At the end, links to the
 * broker pause, flap or are narrow. About half of the seeds also edit provided routes
 * during the faults, and add, change and remove a provided session. A seed has the same
 * faults with either kind of route. Two in three seeds have a retention, and replay
 * routes shortly before faults.
 */
record Schedule(Setup setup, List<Step> steps) {

	Schedule {
		for (Step step : steps) {
			boolean failover = step.action().isFailover();
			Assert.isTrue(!failover || setup.isPostgreSql(), () -> "'" + step + "' needs platform=postgresql");
			Assert.isTrue(step.server() != Step.Server.BROKER || !step.action().needsDatabase(),
					() -> "'" + step + "' needs the server database or inbox");
			Assert.isTrue(step.action() != Step.Action.EDIT || setup.provided(),
					() -> "'" + step + "' needs provided=true");
			Assert.isTrue(step.action() != Step.Action.GUEST || setup.guest(), () -> "'" + step + "' needs guest=true");
			Assert.isTrue((step.action() != Step.Action.REPLAY && step.action() != Step.Action.ERASE)
					|| setup.retention() > 0, () -> "'" + step + "' needs retention=<seconds>");
		}
		steps = steps.stream().sorted(Comparator.comparingDouble(Step::at)).toList();
	}

	static Schedule parse(String line) {
		String[] parts = line.split(";");
		return new Schedule(Setup.parse(parts[0]),
				Stream.of(parts).skip(1).filter((part) -> !part.isBlank()).map(Step::parse).toList());
	}

	@Override
	public String toString() {
		return Stream.concat(Stream.of(this.setup), this.steps.stream())
			.map(Object::toString)
			.collect(Collectors.joining("; "));
	}

}
