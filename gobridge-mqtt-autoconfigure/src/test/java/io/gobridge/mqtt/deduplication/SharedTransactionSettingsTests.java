package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests transactions that several messages share, under various settings of the session,
 * route and database.
 */
@EnabledIfMosquitto
@Tag("slow")
class SharedTransactionSettingsTests extends HangingCallFixture {

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	private DataSource database = DatabaseKind.H2.createEmpty();

	private void start(String... settings) {
		this.application = new SharingApplication(BROKER, this.database, false, this.beans, settings);
	}

	@AfterEach
	@Override
	void stop() {
		super.stop();
		this.application = null;
	}

	private static List<String> ofDevices(int count, int devices) {
		return range(1, count).stream().map((id) -> "d" + id % devices + " {\"id\":" + id + "}").toList();
	}

	private void publish(List<Integer> ids, IntFunction<String> topic) {
		ids.stream().map((id) -> this.application.peer.publishAsync(topic.apply(id), 1, payload(id), (properties) -> {
		})).toList().forEach(CompletableFuture::join);
	}

	private static byte[] payload(int id) {
		return ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8);
	}

	private int queued(String route) {
		return this.application.router().watch().activities().get(route).queued();
	}

	private long deadLetters() {
		return this.application.context.getBean(MqttDeadLetters.class).count();
	}

	@Test
	void aMessageThatHasExpiredIsLeftOutAndLeavesNoKey() {
		start("inbox.enabled=true", "store.path=" + this.folder, "routes.readings.deduplicate-by=payload.id");
		this.application.script = (id, acknowledgment) -> {
			if (id == 1) {
				hang();
			}
		};
		publish(List.of(1), (id) -> "readings/a");
		await().until(this.reached::tryAcquire);
		publish(List.of(2), (id) -> "readings/a");
		this.application.peer.publish("readings/a", 1, payload(3), (properties) -> properties.messageExpiryInterval(2));
		publish(List.of(4, 5), (id) -> "readings/a");
		await().during(Duration.ofSeconds(2)).until(() -> queued("readings") == 4);

		this.proceed.release();

		this.application.awaitHandled(4);
		assertThat(this.application.transactions()).containsExactly(List.of(1), List.of(2), List.of(4, 5));
		publish(List.of(3), (id) -> "readings/a");
		await().untilAsserted(() -> assertThat(this.application.rows()).isEqualTo(range(1, 5)));
	}

	@Test
	void aStoredRetryGetsATransactionOfItsOwnThatRollsBack() {
		start("route.on-failure=retry-later", "route.retry-later.initial-interval=10ms");
		AtomicInteger failures = new AtomicInteger();
		this.application.script = (id, acknowledgment) -> {
			// Message 2 fails four times: in the shared transaction, alone, at its
			// immediate retry, and at its first stored retry.
			if (id == 2 && failures.incrementAndGet() <= 4) {
				throw new Exception("not yet");
			}
		};

		this.application.deliver(4);

		await().untilAsserted(() -> assertThat(this.application.replies()).containsExactlyInAnyOrder(1, 2, 3, 4));
		assertThat(this.application.rows()).isEqualTo(range(1, 4));
		assertThat(deadLetters()).isZero();
	}

	@Test
	void mqtt311SharesAndRepeatsAlike() {
		start("session.protocol=3.1.1");
		this.application.script = (id, acknowledgment) -> {
			if (id == 2) {
				throw new IllegalStateException("bad");
			}
		};

		this.application.deliver(5);

		this.application.awaitHandled(4);
		this.application.awaitDeadLetters(1);
		assertThat(this.application.transactions()).endsWith(range(3, 5));
		assertThat(this.application.rows()).containsExactly(1, 3, 4, 5);
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient" })
	void lanesKeepTheOrderOfEachSiteThroughRollbacks(String preset) {
		Sites sites = new Sites();
		this.beans = (context) -> context.registerBean(Sites.class, () -> sites);
		start("preset=" + preset, "store.path=" + this.folder);

		publish(range(1, 600), (id) -> "sites/s" + id % 7 + "/m" + id % 3);

		await().until(() -> sites.committed.size() >= 600);
		assertThat(sites.committed).containsExactlyInAnyOrderElementsOf(range(1, 600));
		range(0, 6).forEach((site) -> assertThat(sites.committed).filteredOn((id) -> id % 7 == site).isSorted());
		assertThat(deadLetters()).isZero();
	}

	@Test
	void eachTenantsRowsReachItsDatabaseBehindALazyProxy() {
		Tenants tenants = new Tenants();
		DataSource lazy = new LazyConnectionDataSourceProxy(tenants);
		this.beans = (context) -> {
			context.registerBean("tenantManager", JdbcTransactionManager.class, () -> new JdbcTransactionManager(lazy),
					(definition) -> definition.setFallback(true));
			context.registerBean(MqttHandlerInterceptor.class, ChooseTenant::new);
			context.registerBean(TenantRoute.class, () -> new TenantRoute(new JdbcTemplate(lazy), this::hang));
		};
		start();
		publish(List.of(0), (id) -> "tenants/0");
		await().until(this.reached::tryAcquire);
		publish(range(1, 8), (id) -> "tenants/" + id % 2);
		await().until(() -> queued("tenants") == 8);

		this.proceed.release();

		this.application.awaitDeadLetters(1);
		await().untilAsserted(() -> {
			assertThat(tenants.rows("tenants/0")).containsExactly(0, 2, 4, 6, 8);
			assertThat(tenants.rows("tenants/1")).containsExactly(1, 3, 7);
		});
	}

	@Test
	void aDurablePublishThatFailsAfterTheCommitRepeatsNothing() {
		start("preset=resilient", "store.path=" + this.folder);
		this.application.script = (id, acknowledgment) -> TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void afterCommit() {
					if (id == 2) {
						publishWithoutOutbox();
					}
				}
			});

		this.application.deliver(ofDevices(8, 8));

		this.application.awaitDeadLetters(8);
		assertThat(this.application.transactions()).containsExactly(range(1, 8));
		assertThat(this.application.rows()).isEqualTo(range(1, 8));
	}

	private void publishWithoutOutbox() {
		this.application.jdbc.execute("alter table gobridge_outbox add constraint refuses check (1 = 0)");
		this.application.context.getBean(MqttTemplate.class)
			.publishDurably("stored", "0", PublishOptions.builder().qos(1).build());
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "payload.id" })
	@EnabledIfPostgreSql
	void aDatabaseOutageUnderThePresetMakesNoDeadLetterAndBreaksNoKey(String key) {
		try (PostgreSql server = PostgreSql.start()) {
			HikariDataSource pool = SharingApplication.pooled(server.dataSource());
			// With Hikari's default timeout, each attempt during the outage would take 30
			// s.
			pool.setConnectionTimeout(250);
			this.database = pool;
			start("preset=resilient", "store.path=" + this.folder, "routes.readings.deduplicate-by=" + key);
			AtomicBoolean first = new AtomicBoolean(true);
			this.application.script = (id, acknowledgment) -> {
				if (id == 7 && first.getAndSet(false)) {
					server.stop();
					this.reached.release();
				}
			};

			this.application.deliver(ofDevices(120, 12));
			await().until(this.reached::tryAcquire);
			await().until(() -> this.application.router().watch().activities().get("readings").heldKeys() == 12);
			server.startAgain();

			await().untilAsserted(() -> assertThat(this.application.replies()).hasSize(120));
			assertThat(this.application.rows()).isEqualTo(range(1, 120));
			range(0, 11)
				.forEach((device) -> assertThat(this.application.replies()).filteredOn((id) -> id % 12 == device)
					.isSorted());
			assertThat(deadLetters()).isZero();
			// Check that the outage has not marked device d7 as broken: its messages
			// would then no longer share a transaction.
			this.application.deliver(range(121, 124).stream().map((id) -> "d7 {\"id\":" + id + "}").toList());
			this.application.awaitHandled(124);
			assertThat(this.application.transactions()).last().isEqualTo(range(121, 124));
			stop();
		}
	}

	static class Sites {

		final List<Integer> committed = new CopyOnWriteArrayList<>();

		private final Map<Integer, Integer> calls = new ConcurrentHashMap<>();

		@MqttRoute(id = "sites", topic = "sites/{site}/+", orderBy = "{site}", concurrency = "3",
				transactionSize = "20")
		void store(SharingApplication.Reading reading) {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void afterCommit() {
					Sites.this.committed.add(reading.id());
				}
			});
			if (this.calls.merge(reading.id(), 1, Integer::sum) == 1 && reading.id() % 23 == 0) {
				throw new IllegalStateException("a deadlock");
			}
		}

	}

	static class TenantRoute {

		private final JdbcTemplate jdbc;

		private final Runnable hang;

		TenantRoute(JdbcTemplate jdbc, Runnable hang) {
			this.jdbc = jdbc;
			this.hang = hang;
		}

		@MqttRoute(id = "tenants", topic = "tenants/+", transactionSize = "10")
		@Transactional("tenantManager")
		void store(SharingApplication.Reading reading) {
			this.jdbc.update("insert into stored values (?)", reading.id());
			if (reading.id() == 0) {
				this.hang.run();
			}
			if (reading.id() == 5) {
				throw new IllegalStateException("bad");
			}
		}

	}

	private static final class Tenants extends AbstractRoutingDataSource {

		private static final ThreadLocal<String> CURRENT = new ThreadLocal<>();

		Tenants() {
			setTargetDataSources(
					Map.of("tenants/0", DatabaseKind.H2.createEmpty(), "tenants/1", DatabaseKind.H2.createEmpty()));
			afterPropertiesSet();
			getResolvedDataSources().values()
				.forEach((target) -> new JdbcTemplate(target).execute("create table stored (id int)"));
		}

		@Override
		protected @Nullable Object determineCurrentLookupKey() {
			return CURRENT.get();
		}

		List<Integer> rows(String tenant) {
			return new JdbcTemplate(getResolvedDataSources().get(tenant))
				.queryForList("select id from stored order by id", Integer.class);
		}

	}

	private static final class ChooseTenant implements MqttHandlerInterceptor {

		@Override
		public String group(String route, MqttDelivery delivery) {
			return delivery.topic();
		}

		@Override
		public void beforeAttempt(MqttAttempt attempt) {
			Tenants.CURRENT.set(attempt.group());
		}

		@Override
		public void afterAttempt(MqttAttempt attempt, @Nullable Throwable failure) {
			Tenants.CURRENT.remove();
		}

	}

}
