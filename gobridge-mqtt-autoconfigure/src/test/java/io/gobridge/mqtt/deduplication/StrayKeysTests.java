package io.gobridge.mqtt.deduplication;

import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how a key that the database has lost is told from a key in a tenant's table. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class StrayKeysTests {

	private static final String WARNING = "their keys never expire";

	/** A tenant is selected by changing the target, which the engine cannot see. */
	private WatchedDatabase database;

	private DataSource main;

	private ApplicationContext context;

	private int lastId;

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, false", "POSTGRESQL, true", "MARIADB, false", "MARIADB, true" })
	void aLostKeyCausesNoWarningAndItsExtraQueryEnds(DatabaseKind kind, boolean handledAgain, CapturedOutput output) {
		run(kind, () -> {
			handleNew(this.main);
			new JdbcTemplate(this.main).update("DELETE FROM GOBRIDGE_MESSAGE_KEY");
			cleanUp();
			if (handledAgain) {
				handle(this.main, this.lastId);
			}
			handleNew(this.main);
			cleanUp();

			this.database.reset();
			handleNew(this.main);
			assertThat(this.database.lookUps()).isZero();
		});
		assertThat(output).doesNotContain(WARNING);
	}

	@Test
	void aTenantsKeysOfTheOtherFormatAreFoundEvenAfterItWasQuiet(CapturedOutput output) {
		DataSource north = tenantWithSortedKey();
		run(DatabaseKind.H2, () -> {
			handleNew(north);
			cleanUp();
			assertThat(handle(north, 0)).containsExactly(Verdict.DUPLICATE);
			roundsWithoutTenant(10);
			assertThat(handle(north, 0)).containsExactly(Verdict.DUPLICATE);
		});
		assertThat(output).containsOnlyOnce(WARNING);
	}

	@Test
	void aTenantThatRarelySendsGetsItsWarningBesideABusyDefaultDatabase(CapturedOutput output) {
		DataSource north = tenantWithSortedKey();
		run(DatabaseKind.H2, () -> {
			for (int i = 0; i < 5; i++) {
				handleNew(north);
				cleanUp();
				roundsWithoutTenant(5);
			}
			assertThat(handle(north, 0)).containsExactly(Verdict.DUPLICATE);
		});
		assertThat(output).containsOnlyOnce(WARNING);
	}

	@Test
	void aTenantGetsItsWarningAlthoughManyOtherKeysWereMissedInBetween(CapturedOutput output) {
		DataSource north = tenantWithSortedKey();
		run(DatabaseKind.H2, () -> {
			handleNew(north);
			cleanUp();
			for (int i = 0; i < 20; i++) {
				handleNew(this.main);
				new JdbcTemplate(this.main).update("DELETE FROM GOBRIDGE_MESSAGE_KEY");
				cleanUp();
			}
			handleNew(north);
			cleanUp();
		});
		assertThat(output).containsOnlyOnce(WARNING);
	}

	private static DataSource tenantWithSortedKey() {
		DataSource tenant = DatabaseKind.H2.createEmpty();
		KeyedRoutes.application(tenant)
			.withPropertyValues("gobridge.mqtt.route.deduplication-keys=sorted")
			.run((earlier) -> {
				KeyedRoutes routes = new KeyedRoutes(earlier);
				routes.registerRaw("readings");
				routes.handle("readings", "{\"id\":0}");
			});
		return tenant;
	}

	private void run(DatabaseKind kind, Executable test) {
		this.main = kind.createEmpty();
		this.database = new WatchedDatabase(this.main);
		KeyedRoutes.application(this.database).run((started) -> {
			this.context = started;
			new KeyedRoutes(started).registerRaw("readings");
			test.execute();
		});
	}

	private void roundsWithoutTenant(int rounds) throws Exception {
		for (int i = 0; i < rounds; i++) {
			handleNew(this.main);
			cleanUp();
		}
	}

	private void handleNew(DataSource target) throws Exception {
		this.lastId++;
		handle(target, this.lastId);
	}

	private List<Verdict> handle(DataSource target, int id) throws Exception {
		this.database.setTargetDataSource(target);
		List<Verdict> verdicts = new KeyedRoutes(this.context).handle("readings", "{\"id\":" + id + "}");
		this.database.setTargetDataSource(this.main);
		return verdicts;
	}

	private void cleanUp() {
		this.context.getBean(JdbcDeduplication.class).deleteExpired();
	}

}
