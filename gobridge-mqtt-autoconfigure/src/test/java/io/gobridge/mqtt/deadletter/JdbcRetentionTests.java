package io.gobridge.mqtt.deadletter;

import java.time.Duration;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetterRetention.Rule;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@link DeadLetterRetention} in a database that instances and applications share.
 */
@Tag("slow")
class JdbcRetentionTests {

	private static final Duration DAY = Duration.ofDays(1);

	private final SteppedClock clock = new SteppedClock();

	@ParameterizedTest
	@EnumSource
	void deletesOnlyTheOldRowsOfItsApplicationAndSession(DatabaseKind kind) throws Exception {
		try (SingleConnectionDataSource database = new SingleConnectionDataSource(kind.create().getConnection(),
				true)) {
			DeadLetterStore ours = open(database, "ours");
			DeadLetterStore theirs = open(database, "theirs");
			int many = DeadLetterCatalog.PAGE + 1;
			for (int i = 0; i < many; i++) {
				write(ours, "plant");
			}
			List.of("plant/ended", "Plant", "plant ", "plant-b").forEach((session) -> write(ours, session));
			write(theirs, "plant");
			this.clock.advance(Duration.ofMillis(2));
			write(ours, "plant");
			DeadLetterRetention first = retention(ours);
			DeadLetterRetention second = retention(open(database, "ours"));

			this.clock.advance(DAY.minusMillis(1));
			first.sweep(() -> false);
			second.sweep(() -> false);

			assertThat(ours.list(null, 10)).extracting(DeadLetterMetadata::session)
				.containsExactlyInAnyOrder("plant", "Plant", "plant ", "plant-b");
			assertThat(theirs.count()).isOne();
			assertThat(first.expired("plant")).isEqualTo(many + 1);
			assertThat(second.expired("plant")).isZero();
		}
	}

	private DeadLetterRetention retention(DeadLetterStore store) {
		DeadLetterRetention retention = new DeadLetterRetention(List.of(store), null, this.clock);
		retention.add(new Rule("plant", DAY, () -> true, Losses.unobserved()));
		return retention;
	}

	private String write(DeadLetterStore store, String session) {
		DeadLetter letter = DeadLetter
			.of(DeadLetterFixture.plain("t", new byte[0]), DeadLetterCode.REJECTED, this.clock.now())
			.build()
			.reassign(session, "route");
		store.write(letter).join();
		return letter.id();
	}

	private static DeadLetterStore open(DataSource database, String application) {
		return new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), System::nanoTime, application, true);
	}

}
