package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import io.gobridge.mqtt.harness.DataSources;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests de-duplication keys with a database for each tenant, behind an
 * {@link AbstractRoutingDataSource}.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class TenantKeysTests {

	private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

	private static final String READING = "{\"id\":1}";

	private final DataSource north = DatabaseKind.H2.createEmpty();

	private final DataSource south = DatabaseKind.H2.createEmpty();

	@AfterEach
	void clearTenant() {
		TENANT.remove();
	}

	@ParameterizedTest
	@ValueSource(strings = { "plain", "lazy", "delegates", "nested", "jpa" })
	void eachTenantHasItsOwnKeysWhichExpire(String setup, CapturedOutput output) {
		DataSource fallback = DatabaseKind.H2.createEmpty();
		List<DataSource> databases = List.of(this.north, this.south, fallback);
		application(setup, router(Map.of("north", this.north, "south", this.south), fallback)).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings", "alarms");
			assertThat(output.getAll()).containsOnlyOnce("MqttHandlerInterceptor");
			assertThat(databases).map(KeyedRoutes::keys).containsExactly(0, 0, 0);

			for (String tenant : List.of("north", "south", "unknown")) {
				assertThat(handle(routes, tenant)).isEqualTo(Verdict.NEW);
				assertThat(handle(routes, tenant)).isEqualTo(Verdict.DUPLICATE);
			}
			assertThat(databases).map(KeyedRoutes::keys).containsExactly(1, 1, 1);

			databases.forEach(TenantKeysTests::expire);
			context.getBean(JdbcDeduplication.class).deleteExpired();
			assertThat(databases).map(KeyedRoutes::keys).containsExactly(0, 0, 0);
		});
	}

	@Test
	void aSingleDatabaseGetsNoWarning(CapturedOutput output) {
		KeyedRoutes.application(new LazyConnectionDataSourceProxy(this.north))
			.run((context) -> new KeyedRoutes(context).registerRaw("readings"));
		assertThat(output.getAll()).doesNotContain("MqttHandlerInterceptor");
	}

	@Test
	void tenantsMayHaveDifferentProducts() {
		Map<Object, Object> targets = Map.of("north", DatabaseKind.POSTGRESQL.createEmpty(), "south",
				DatabaseKind.MARIADB.createEmpty());
		KeyedRoutes.application(router(targets, null)).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			for (String tenant : List.of("north", "south")) {
				assertThat(handle(routes, tenant)).isEqualTo(Verdict.NEW);
				assertThat(handle(routes, tenant)).isEqualTo(Verdict.DUPLICATE);
			}
		});
	}

	@Test
	void aTenantThatIsDownGetsItsTableLater(CapturedOutput output) {
		AtomicBoolean down = new AtomicBoolean(true);
		DataSource failing = DataSources.refusingWhile(this.south, down::get);
		KeyedRoutes.application(router(Map.of("north", this.north, "south", failing), null)).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			assertThat(output.getAll()).contains("database 'south' is checked once it can be reached");
			assertThat(handle(routes, "north")).isEqualTo(Verdict.NEW);
			assertThatThrownBy(() -> handle(routes, "south")).matches(DatabaseFailures::isUnavailable);

			down.set(false);
			assertThat(handle(routes, "south")).isEqualTo(Verdict.NEW);
		});
	}

	@Test
	void aTenantThatDoesNotAnswerHoldsUpNoDeletion() {
		AtomicBoolean silent = new AtomicBoolean();
		CompletableFuture<Void> asked = new CompletableFuture<>();
		CompletableFuture<Void> answers = new CompletableFuture<>();
		DataSource hanging = new DelegatingDataSource(this.south) {
			@Override
			public Connection getConnection() throws SQLException {
				if (silent.get()) {
					asked.complete(null);
					answers.join();
				}
				return super.getConnection();
			}
		};
		KeyedRoutes.application(router(Map.of("north", this.north, "south", hanging), null)).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			JdbcDeduplication deduplication = context.getBean(JdbcDeduplication.class);
			silent.set(true);
			try {
				CompletableFuture.runAsync(deduplication::deleteExpired);
				await().until(asked::isDone);
				handle(routes, "north");
				expire(this.north);
				await().untilAsserted(() -> {
					deduplication.deleteExpired();
					assertThat(KeyedRoutes.keys(this.north)).isZero();
				});
			}
			finally {
				answers.complete(null);
			}
		});
	}

	@Test
	void aTenantWithoutTheTableIsNamedAndFailsNoStart(CapturedOutput output) {
		KeyedRoutes.application(this.north).run((context) -> new KeyedRoutes(context).registerRaw("readings"));
		KeyedRoutes.application(router(Map.of("south", this.south), this.north))
			.withPropertyValues("gobridge.mqtt.jdbc.initialize-schema=never")
			.run((context) -> {
				KeyedRoutes routes = new KeyedRoutes(context);
				routes.registerRaw("readings");
				assertThat(output.getAll()).contains("cannot be used in database 'south'", "deduplication/h2");
				assertThatThrownBy(() -> handle(routes, "south")).matches(DatabaseFailures::isUnavailable);
				assertThat(handle(routes, "north")).isEqualTo(Verdict.NEW);
			});
	}

	@Test
	void aTenantThatIsAddedLaterGetsTheTableAndLosesExpiredKeys() {
		AbstractRoutingDataSource router = router(Map.of("north", this.north), null);
		KeyedRoutes.application(router).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			router.setTargetDataSources(Map.of("north", this.north, "south", this.south));
			router.initialize();

			assertThat(handle(routes, "south")).isEqualTo(Verdict.NEW);
			expire(this.south);
			context.getBean(JdbcDeduplication.class).deleteExpired();
			assertThat(KeyedRoutes.keys(this.south)).isZero();
		});
	}

	private static ApplicationContextRunner application(String setup, DataSource router) {
		return switch (setup) {
			case "lazy" -> KeyedRoutes.application(new LazyConnectionDataSourceProxy(router));
			case "delegates" ->
				KeyedRoutes.application(new TransactionAwareDataSourceProxy(new DelegatingDataSource(router)));
			case "nested" -> KeyedRoutes.application(router(Map.of(), router));
			case "jpa" -> KeyedRoutes.application()
				.withBean(JpaTransactionManager.class)
				.withBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class, () -> {
					LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
					factory.setDataSource(new LazyConnectionDataSourceProxy(router));
					factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
					factory.setPackagesToScan(TenantKeysTests.class.getPackageName());
					return factory;
				});
			default -> KeyedRoutes.application(router);
		};
	}

	private static AbstractRoutingDataSource router(Map<Object, Object> targets, DataSource fallback) {
		AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
			@Override
			protected Object determineCurrentLookupKey() {
				return TENANT.get();
			}
		};
		router.setTargetDataSources(targets);
		router.setDefaultTargetDataSource(fallback);
		router.initialize();
		return router;
	}

	private static Verdict handle(KeyedRoutes routes, String tenant) throws Exception {
		TENANT.set(tenant);
		try {
			return routes.handle("readings", READING).get(0);
		}
		finally {
			TENANT.remove();
		}
	}

	private static void expire(DataSource database) {
		new JdbcTemplate(database).update("update GOBRIDGE_MESSAGE_KEY set EXPIRES_AT = 1");
	}

}
