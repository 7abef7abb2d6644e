package io.gobridge.mqtt.sample.fleet;

import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import org.apache.commons.logging.LogFactory;
import org.h2.engine.SysProperties;
import org.h2.tools.Server;

import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.util.Assert;

/**
 * The broker and the database of the sample, unless the properties name others. They
 * listen on free ports of the loopback interface, and keep nothing beyond the run.
 */
@Configuration(proxyBeanMethods = false)
@Profile("plant")
class PlantConfiguration {

	@EventListener
	void announce(WebServerInitializedEvent event) {
		LogFactory.getLog(PlantConfiguration.class)
			.info("Watch the fleet at http://127.0.0.1:" + event.getWebServer().getPort());
	}

	@Configuration(proxyBeanMethods = false)
	@Profile("plant")
	@ConditionalOnExpression("!environment.containsProperty('gobridge.mqtt.url')")
	static class Broker {

		@Bean(initMethod = "start", destroyMethod = "close")
		EmbeddedHiveMq embeddedBroker() {
			return new EmbeddedHiveMq(0);
		}

		@Bean
		MqttConnectionDetails embeddedBrokerConnectionDetails(EmbeddedHiveMq embeddedBroker) {
			String url = embeddedBroker.url();
			return () -> List.of(url);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@Profile("plant")
	@ConditionalOnExpression("!environment.containsProperty('spring.datasource.url')")
	static class Database {

		private static final String LOOPBACK = "127.0.0.1";

		static {
			// H2 reads this once, and otherwise listens on all interfaces.
			System.setProperty("h2.bindAddress", LOOPBACK);
		}

		/** The only database name that the server accepts, so it serves as a password. */
		private final String key = UUID.randomUUID().toString();

		@Bean(destroyMethod = "stop")
		Server embeddedDatabase() throws SQLException {
			Assert.state(LOOPBACK.equals(SysProperties.BIND_ADDRESS),
					"Start the JVM with -Dh2.bindAddress=" + LOOPBACK);
			return Server
				.createTcpServer("-tcpPort", "0", "-tcpDaemon", "-ifNotExists", "-key", this.key, "mem:" + this.key)
				.start();
		}

		@Bean
		JdbcConnectionDetails embeddedDatabaseConnectionDetails(Server embeddedDatabase) {
			String url = "jdbc:h2:tcp://" + LOOPBACK + ":" + embeddedDatabase.getPort() + "/" + this.key
					+ ";DB_CLOSE_ON_EXIT=FALSE;DB_CLOSE_DELAY=-1;NETWORK_TIMEOUT=30000";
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

}
