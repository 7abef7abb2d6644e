package io.gobridge.mqtt.autoconfigure;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.AbstractDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The message of a failed start names a bean's class even if the class is anonymous. */
class AnonymousBeanTests {

	private final ApplicationContextRunner runner = TestApplication.runner(MqttJdbcAutoConfiguration.class)
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(), "spring.application.name=meters");

	@Test
	void theFailureNamesADataSourceThatCannotBeCopied() {
		DataSource database = TestDatabase.h2();
		this.runner.withPropertyValues("gobridge.mqtt.preset=replicated")
			.withBean(DataSource.class, () -> new AbstractDataSource() {

				@Override
				public Connection getConnection() throws SQLException {
					return database.getConnection();
				}

				@Override
				public Connection getConnection(String user, String password) throws SQLException {
					return getConnection();
				}

			})
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("the application's AnonymousBeanTests$1 cannot be copied"));
	}

	@Test
	void theFailureNamesABeanWithAnInvalidRoute() {
		this.runner.withBean("routes", Object.class, () -> new Object() {

			@MqttRoute(topic = "a/#/b")
			void read(String payload) {
			}

		})
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("method AnonymousBeanTests$2.read(String)"));
	}

}
