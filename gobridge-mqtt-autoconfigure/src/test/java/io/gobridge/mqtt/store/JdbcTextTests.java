package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how often {@link JdbcText} queries the database for a column's character set. */
@Tag("slow")
class JdbcTextTests {

	private static final String INSERT = "INSERT INTO NOTE VALUES (?)";

	private final List<String> statements = new CopyOnWriteArrayList<>();

	private static void insert(JdbcTemplate jdbc, String text) {
		jdbc.update(INSERT, JdbcText.of("NOTE", "CONTENT", text));
	}

	private static List<String> stored(JdbcTemplate jdbc) {
		return jdbc.queryForList("SELECT CONTENT FROM NOTE", String.class);
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aPooledConnectionIsAskedOnlyForItsFirstText(DatabaseKind kind) {
		try (HikariDataSource pool = new HikariDataSource()) {
			pool.setDataSource(recorded(kind.createEmpty()));
			pool.setMaximumPoolSize(1);
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			jdbc.execute("CREATE TABLE NOTE (CONTENT VARCHAR(20))"
					+ ((kind == DatabaseKind.MARIADB) ? " CHARACTER SET utf8mb4" : ""));
			insert(jdbc, "ä");
			assertThat(this.statements).hasSize((kind == DatabaseKind.MARIADB) ? 3 : 2);
			this.statements.clear();

			insert(jdbc, "ж");
			insert(jdbc, "\uD83D\uDE01");

			assertThat(this.statements).containsExactly(INSERT, INSERT);
			assertThat(stored(jdbc)).containsExactlyInAnyOrder("ä", "ж", "\uD83D\uDE01");
		}
	}

	@Test
	void aConnectionThatChangesItsDatabaseIsAskedAgain() throws SQLException {
		try (Connection connection = DatabaseKind.MARIADB.createEmpty().getConnection()) {
			JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
			jdbc.execute("CREATE TABLE NOTE (CONTENT VARCHAR(20)) CHARACTER SET utf8mb4");
			insert(jdbc, "ж");
			String narrow = connection.getCatalog() + "_narrow";
			jdbc.execute("CREATE DATABASE " + narrow);
			connection.setCatalog(narrow);
			jdbc.execute("CREATE TABLE NOTE (CONTENT VARCHAR(20)) CHARACTER SET latin1");

			insert(jdbc, "äж");

			assertThat(stored(jdbc)).containsExactly("ä\u001F{436}");
		}
	}

	private DataSource recorded(DataSource database) {
		return new DelegatingDataSource(database) {

			@Override
			public Connection getConnection() throws SQLException {
				ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) (call) -> {
					if (call.getMethod().getName().equals("prepareStatement")) {
						JdbcTextTests.this.statements.add((String) call.getArguments()[0]);
					}
					return call.proceed();
				});
				proxy.setTarget(super.getConnection());
				return (Connection) proxy.getProxy();
			}

		};
	}

}
