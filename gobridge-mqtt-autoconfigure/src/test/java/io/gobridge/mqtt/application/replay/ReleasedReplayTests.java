package io.gobridge.mqtt.application.replay;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.harness.ShortLeases;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.store.DatabaseKind;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a replay continues with what a killed process of 1f792a52 has left of it.
 * The route had got "one", "bad", "erased", "fails later", "two" and "three". "bad"
 * became a dead letter, and "erased" was discarded. In the replay, "fails later" became a
 * dead letter, and the process was killed at the end of the call for "two". "waiting" is
 * in the backlog.
 */
@Tag("slow")
class ReleasedReplayTests {

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	private final KeepingApplication application = new KeepingApplication(this.broker);

	@Test
	void aReplayContinuesFromItsDirectory(@TempDir Path store) throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data/1f792a52/replay"), store);
		this.application.resilient(store).run((context) -> assertContinues(context, "two", "three", "waiting"));
	}

	/** The key that the replay has committed for "two" suppresses its repeat. */
	@ParameterizedTest
	@EnumSource
	void aReplayContinuesFromItsDatabase(DatabaseKind kind) {
		DataSource database = kind.createAsOf("1f792a52");
		new ResourceDatabasePopulator(false, false, "UTF-8", kind.released("1f792a52/replay")).execute(database);
		this.application.replicated(database)
			.withBean(ShortLeases.class)
			.run((context) -> assertContinues(context, "three", "waiting"));
	}

	private void assertContinues(ApplicationContext context, String... rest) {
		SessionEngine engine = KeepingApplication.engine(context);
		eventually().until(() -> this.application.handled.contains("waiting") && engine.router().backlog() == 0);
		assertThat(this.application.handled).containsExactly(rest);
		eventually().until(() -> engine.router().backlogs().orders().getLast().outcome() != null);

		this.application.handled.clear();
		BacklogOrder replay = KeepingApplication.replay(context);
		eventually().until(() -> replay.outcome() != null);
		assertThat(this.application.handled).as("the kept messages").containsExactly("one", "two", "three", "waiting");

		assertTheLetterOfTheReplayIsRedriven(context.getBean(MqttDeadLetters.class));
		assertThat(engine.degradations().current()).extracting(Degradation::reason)
			.doesNotContain(Degradation.Reason.INBOX_DAMAGED, Degradation.Reason.INBOX_STRANDED);
	}

	/** Without the number of its replay, the key of its first call would suppress it. */
	private void assertTheLetterOfTheReplayIsRedriven(MqttDeadLetters letters) {
		assertThat(letters.count()).isEqualTo(2);
		List<DeadLetter> replayed = letters.list(DeadLetterFilter.ALL, null, 2)
			.stream()
			.map((letter) -> letters.find(letter.id()).orElseThrow())
			.filter((letter) -> Replayable.replayOf(letter.delivery()) != Replayable.NO_REPLAY)
			.toList();
		assertThat(replayed).hasSize(1);
		this.application.handled.clear();
		letters.redrive(replayed.getFirst().metadata().id()).join();
		assertThat(this.application.handled).containsExactly("fails later");
	}

	private static ConditionFactory eventually() {
		return Awaitility.await().atMost(Duration.ofMinutes(1));
	}

}
