package io.gobridge.mqtt.outbox;

import java.lang.reflect.Method;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.TestDatabase;
import org.apache.tomcat.jdbc.pool.DataSource;
import org.apache.tomcat.jdbc.pool.interceptor.AbstractCreateStatementInterceptor;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the outbox closes its statements. It uses Tomcat's pool, which unlike Hikari
 * does not close the statements that a borrower leaves open.
 */
@EnabledIfMariaDb
class JdbcOutboxStatementTests {

	private static final List<Statement> STATEMENTS = new CopyOnWriteArrayList<>();

	@Test
	void idlePollingClosesItsStatements() {
		DataSource pool = new DataSource();
		try (MariaDb database = MariaDb.start()) {
			TestDatabase.create(database.dataSource(), "mysql");
			pool.setDataSource(new DelegatingDataSource(database.dataSource()));
			pool.setJdbcInterceptors(Recorder.class.getName());
			Outbox outbox = new JdbcOutbox(new JdbcStore(pool, Runnable::run), "idle", 10, "gobridge.mqtt.",
					SessionClock.SYSTEM);
			outbox.hold().join();
			outbox.read(Set.of(), 10).join();
			outbox.size().join();
			assertThat(STATEMENTS).isNotEmpty().allSatisfy((statement) -> assertThat(statement.isClosed()).isTrue());
		}
		finally {
			pool.close();
		}
	}

	/** Records the statements of the pool. */
	public static class Recorder extends AbstractCreateStatementInterceptor {

		@Override
		public Object createStatement(Object proxy, Method method, Object[] args, Object statement, long time) {
			STATEMENTS.add((Statement) statement);
			return statement;
		}

		@Override
		public void closeInvoked() {
		}

	}

}
