package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.sql.SQLException;
import java.util.UUID;

import org.h2.engine.SysProperties;
import org.h2.tools.Server;

import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.util.Assert;

/**
 * An H2 server inside the application, on a free port of the loopback interface. It keeps
 * nothing beyond the run.
 */
@Configuration(proxyBeanMethods = false)
@Profile("demo")
class EmbeddedDatabaseConfiguration {

	private static final String LOOPBACK = "127.0.0.1";

	static {
		// H2 reads this property only once, and listens on all interfaces without it.
		System.setProperty("h2.bindAddress", LOOPBACK);
	}

	/** The only database name that the server accepts, so it serves as a password. */
	private final String key = UUID.randomUUID().toString();

	@Bean(destroyMethod = "stop")
	Server embeddedDatabase() throws SQLException {
		Assert.state(LOOPBACK.equals(SysProperties.BIND_ADDRESS), "Start the JVM with -Dh2.bindAddress=" + LOOPBACK);
		return Server
			.createTcpServer("-tcpPort", "0", "-tcpDaemon", "-ifNotExists", "-key", this.key, "mem:" + this.key)
			.start();
	}

	@Bean
	JdbcConnectionDetails embeddedDatabaseConnectionDetails(Server embeddedDatabase) {
		String url = "jdbc:h2:tcp://" + LOOPBACK + ":" + embeddedDatabase.getPort() + "/" + this.key
				+ ";MODE=PostgreSQL;DB_CLOSE_ON_EXIT=FALSE;DB_CLOSE_DELAY=-1;NETWORK_TIMEOUT=30000";
		return new JdbcConnectionDetails() {

			@Override
			public String getJdbcUrl() {
				return url;
			}

			@Override
			public String getUsername() {
				return "sa";
			}

			@Override
			public String getPassword() {
				return "";
			}

		};
	}

}
