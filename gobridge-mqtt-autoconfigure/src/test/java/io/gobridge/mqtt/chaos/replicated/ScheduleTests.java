package io.gobridge.mqtt.chaos.replicated;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class ScheduleTests {

	private static final String SETUP = "platform=mariadb databases=1 replicas=2 sessions=1 handler=batch "
			+ "deduplicate=true concurrency=1";

	@Test
	void aSeedsScheduleIsRepeatableAndSurvivesPrintingAndParsing() {
		for (long seed = 0; seed < 200; seed++) {
			Schedule schedule = RandomSchedule.of(seed);
			assertThat(schedule.toString()).doesNotContain("\n");
			assertThat(Schedule.parse(schedule.toString())).isEqualTo(RandomSchedule.of(seed));
		}
	}

	@Test
	void theSeedsUseEveryAction() {
		assertThat(
				LongStream.range(0, 20).mapToObj(RandomSchedule::of).flatMap((schedule) -> schedule.steps().stream()))
			.extracting(Step::action)
			.contains(Step.Action.values());
	}

	@Test
	void eachFaultOfTheLeadersLinkToTheBrokerCanOutlastTheAckTimeout() {
		assertThat(
				LongStream.range(0, 20).mapToObj(RandomSchedule::of).flatMap((schedule) -> schedule.steps().stream()))
			.filteredOn((step) -> step.seconds() >= 15)
			.extracting((step) -> step.toString().replaceAll("[0-9.]", "").strip())
			.contains("silence leader broker", "flap leader", "narrow-up leader", "narrow-down leader");
	}

	@Test
	void aProviderOnlyAddsEditsToTheStepsOfASeed() {
		for (long seed = 0; seed < 20; seed++) {
			assertThat(RandomSchedule.of(seed, true, true).steps())
				.filteredOn((step) -> step.action() != Step.Action.EDIT && step.action() != Step.Action.GUEST)
				.isEqualTo(RandomSchedule.of(seed, false, true).steps());
		}
	}

	@Test
	void aRetentionOnlyAddsReplaysAndErasuresToTheStepsOfASeed() {
		for (long seed = 0; seed < 20; seed++) {
			assertThat(RandomSchedule.of(seed).steps())
				.filteredOn((step) -> step.action() != Step.Action.REPLAY && step.action() != Step.Action.ERASE)
				.isEqualTo(RandomSchedule.of(seed, null, false).steps());
		}
	}

	@Test
	void aLineThatCannotRunIsRefused() {
		assertThatIllegalArgumentException().isThrownBy(() -> Schedule.parse(SETUP + "; 1 cut leader 5"))
			.withMessageContaining("'1 cut leader 5' is no step")
			.withMessageContaining("<second> cut <replica> <server> <duration>");
		assertThatIllegalArgumentException().isThrownBy(() -> Schedule.parse(SETUP + "; 1 failover inbox 2"))
			.withMessageContaining("needs platform=postgresql");
		assertThatIllegalArgumentException().isThrownBy(() -> Schedule.parse(SETUP + "; 1 edit leader 0"))
			.withMessageContaining("needs provided=true");
		assertThatIllegalArgumentException().isThrownBy(() -> Schedule.parse(SETUP + "; 1 guest leader 0"))
			.withMessageContaining("needs guest=true");
		assertThatIllegalArgumentException().isThrownBy(() -> Schedule.parse(SETUP + "; 1 replay leader 5"))
			.withMessageContaining("needs retention=");
		assertThatIllegalArgumentException().isThrownBy(() -> Schedule.parse("platform=mariadb"))
			.withMessageContaining("lacks databases=");
	}

}
