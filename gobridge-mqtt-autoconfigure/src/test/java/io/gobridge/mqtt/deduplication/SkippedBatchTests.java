package io.gobridge.mqtt.deduplication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.router.inbox.SkipResult;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests skipping one message of a batch whose handler hangs. The other messages must get
 * through, although the hanging transaction has locked their de-duplication keys.
 */
@Tag("slow")
class SkippedBatchTests {

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.pool);

	private final Semaphore end = new Semaphore(0);

	@TempDir
	Path directory;

	@AfterEach
	void endHang() {
		this.end.release();
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void theOtherMessagesCommitWhileTheCallStillRuns(DatabaseKind kind) {
		this.pool.setDataSource(kind.createEmpty());
		this.jdbc.execute("create table reading (id int)");
		KeyedRoutes.application(this.pool)
			.withBean(HikariDataSource.class, () -> this.pool)
			.withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withPropertyValues("gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.auto-startup=true",
					"gobridge.mqtt.client-id=meters", "gobridge.mqtt.inbox.enabled=true",
					"gobridge.mqtt.dead-letter.store=jdbc", "gobridge.mqtt.store.path=" + this.directory)
			.run((context) -> {
				hangInABatch(context);

				SkipResult.Skipped skipped = (SkipResult.Skipped) context.getBean(SessionEngines.class)
					.get("default")
					.router()
					.skip("readings", 2)
					.get();

				await().until(() -> rows().equals(List.of(1, 3)));
				skipped.stored().get();
				assertThat(redrive(context, skipped).message()).contains("still running");
				this.end.release();
				awaitActive(context);
				assertThat(rows()).containsExactly(1, 3);
				assertThat(redrive(context, skipped).outcome()).isEqualTo(RedriveResult.Outcome.HANDLED);
				assertThat(rows()).containsExactly(1, 2, 3);
			});
	}

	private void hangInABatch(ApplicationContext context) {
		new KeyedRoutes(context).register(KeyedRoutes.route("readings")
			.batchSize(3)
			.batchTimeout(Duration.ofSeconds(20))
			.batchHandler(Reading.class, (readings, messages) -> {
				readings.forEach((reading) -> this.jdbc.update("insert into reading values (?)", reading.id()));
				if (readings.size() == 3) {
					this.end.acquireUninterruptibly();
				}
			}));
		awaitActive(context);
		await().until(
				() -> context.getBean(SessionEngines.class).get("default").router().watch().activities().size() == 1);
		for (int id = 1; id <= 3; id++) {
			this.broker.connections()
				.get(0)
				.send(Packets.publish("a").qos(1, id).payload("{\"id\":" + id + "}").build());
		}
		await().until(this.end::hasQueuedThreads);
	}

	private static RedriveResult redrive(ApplicationContext context, SkipResult.Skipped skipped) {
		return context.getBean(MqttDeadLetters.class).redrive(skipped.deadLetter()).join();
	}

	private List<Integer> rows() {
		return this.jdbc.queryForList("select id from reading order by id", Integer.class);
	}

	record Reading(int id) {
	}

}
