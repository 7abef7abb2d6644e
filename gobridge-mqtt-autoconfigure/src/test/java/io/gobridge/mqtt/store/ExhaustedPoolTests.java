package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.stores.UnpooledDataSource;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.transaction.ApplicationPools;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/** Tests that dealing with a blocked statement needs no connection of its pool. */
@Tag("slow")
@Timeout(120)
class ExhaustedPoolTests {

	private static final String WRITE = "INSERT INTO counter VALUES (1)";

	private static final Duration PATIENCE = Duration.ofSeconds(20);

	@AutoClose("shutdownNow")
	private final ExecutorService threads = Executors.newCachedThreadPool();

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	/**
	 * The server waits ten minutes for an absent standby, so only a cancel ends a wait.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "shared", "hikari", "routing", "lazy routing", "unknown" })
	@EnabledIfMariaDb
	void aBlockedCommitIsCancelledWhileItsPoolStaysExhausted(String kind) throws Exception {
		assumeFalse(MariaDb.isMySql(), "MySQL's driver cannot cancel a commit");
		try (MariaDb server = MariaDb.startWith("--log-bin", "--rpl-semi-sync-master-timeout=600000")) {
			configurePool(server.url() + "&socketTimeout=3000");
			DataSource source = kind.equals("shared") ? withShortTimeout(server) : wrapPool(kind);
			JdbcTemplate root = new JdbcTemplate(server.dataSource());
			root.batchUpdate("CREATE TABLE counter (n INT)", "SET GLOBAL rpl_semi_sync_master_enabled = ON");
			Callable<List<Long>> waiting = () -> root.queryForList(
					"SELECT ID FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for semi-sync ACK%'",
					Long.class);
			JdbcStore store = new JdbcStore(source, this.threads);
			// The oldest wait is spared, unless the server cannot be asked for it.
			assertThat(store.submit((sql) -> sql.update(WRITE))).failsWithin(PATIENCE);
			List<Long> spared = await().during(Duration.ofSeconds(1))
				.until(waiting, (ids) -> ids.size() == (kind.equals("unknown") ? 0 : 1));

			CompletableFuture<Future<Connection>> nextBorrower = new CompletableFuture<>();
			assertThat(store.submit((sql) -> {
				nextBorrower.complete(this.threads.submit(() -> source.getConnection()));
				return sql.update(WRITE);
			})).failsWithin(PATIENCE);
			Connection only = nextBorrower.get().get();
			await().atMost(PATIENCE).until(waiting, spared::equals);
			DataSourceUtils.releaseConnection(only, source);
		}
	}

	@Test
	@EnabledIfPostgreSql
	@ExtendWith(OutputCaptureExtension.class)
	void aHandlerWaitsForItsTimedOutStatementWhileItsPoolIsExhausted(CapturedOutput output) {
		try (PostgreSql server = PostgreSql.shared()) {
			configurePool(((PGSimpleDataSource) server.dataSource()).getUrl() + "&user=app&socketTimeout=2");
			new JdbcTemplate(server.dataSource()).execute("CREATE TABLE counter (n INT)");
			Future<?> call;
			try (WriteBlock block = WriteBlock.byLock(server.dataSource(), "LOCK TABLE counter")) {
				call = this.threads.submit(() -> new ApplicationPools(() -> List.of(this.pool)).call("counts", () -> {
					try {
						return CompletableFuture.completedFuture(new JdbcTemplate(this.pool).update(WRITE));
					}
					finally {
						this.pool.getConnection();
					}
				}));
				await().atMost(PATIENCE).failFast(call::isDone).until(() -> output.getAll().contains("but still runs"));
				assertThat(block.busyConnections()).isNotEmpty();
				assertThat(call).isNotDone();
			}
			await().until(call::isDone);
		}
	}

	private void configurePool(String url) {
		this.pool.setJdbcUrl(url);
		this.pool.setMaximumPoolSize(1);
	}

	private DataSource wrapPool(String kind) {
		if (kind.equals("hikari")) {
			return this.pool;
		}
		IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
		router.setTargetDataSources(Map.of());
		router.setDefaultTargetDataSource(this.pool);
		router.initialize();
		if (kind.equals("lazy routing")) {
			return new LazyConnectionDataSourceProxy(router);
		}
		UserCredentialsDataSourceAdapter opaque = new UserCredentialsDataSourceAdapter();
		opaque.setTargetDataSource(this.pool);
		return kind.equals("routing") ? router : opaque;
	}

	/** Returns shared connections whose 30 s for a store's statement last only 3 s. */
	private static DataSource withShortTimeout(MariaDb server) {
		return new SharedConnections(UnpooledDataSource.of(new DriverManagerDataSource(server.url()) {

			@Override
			public Connection getConnection() throws SQLException {
				ProxyFactory proxy = new ProxyFactory(super.getConnection());
				proxy.addAdvice((MethodBeforeAdvice) (method, arguments, target) -> {
					if (method.getName().equals("setNetworkTimeout")) {
						arguments[1] = 3000;
					}
				});
				return (Connection) proxy.getProxy();
			}

		}, () -> {
		}));
	}

}
