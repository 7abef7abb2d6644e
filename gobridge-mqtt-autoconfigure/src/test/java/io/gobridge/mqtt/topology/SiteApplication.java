package io.gobridge.mqtt.topology;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.support.JdbcTransactionManager;

/**
 * An application with one provided session. Releases have stored its data in
 * {@code released-data}, so its names must not change.
 */
final class SiteApplication {

	/** Has each kind of character that the name of an inbox's directory escapes. */
	static final String SESSION = "Site_1.a";

	final List<String> handled = new CopyOnWriteArrayList<>();

	private final ScriptedBroker broker;

	SiteApplication(ScriptedBroker broker) {
		this.broker = broker;
	}

	ApplicationContextRunner resilient(Path store) {
		return runner(null).withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.store.path=" + store,
				"gobridge.mqtt.publish.outbox.store=embedded");
	}

	/**
	 * The route de-duplicates, since only then does a leader record its oldest arrival.
	 */
	ApplicationContextRunner replicated(DataSource database) {
		return runner("userProperties.id").withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withBean(DataSource.class, () -> database)
			.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
			.withPropertyValues("gobridge.mqtt.preset=replicated", "gobridge.mqtt.jdbc.initialize-schema=never",
					"gobridge.mqtt.route.deduplication-retention=36500d", "gobridge.mqtt.publish.outbox.store=jdbc");
	}

	private ApplicationContextRunner runner(String deduplicateBy) {
		return TestApplication.runner()
			.withBean(MqttTopologyProvider.class, () -> (topology) -> provide(topology, deduplicateBy))
			.withPropertyValues("spring.application.name=sites", "gobridge.mqtt.route.retry.max-retries=0");
	}

	private void provide(MqttTopology topology, String deduplicateBy) {
		topology.session(SESSION, (keys) -> {
			keys.put("url", this.broker.url());
			// The cluster keeps the ledger valid although the broker's port changes.
			keys.put("cluster-id", "north");
		});
		topology.route("meters",
				(route) -> route.session(SESSION)
					.topic("meters/#")
					.deduplicateBy(deduplicateBy)
					.handler(String.class, (text, context) -> {
						if (text.equals("bad")) {
							throw new IllegalArgumentException("Not a reading");
						}
						this.handled.add(text + " at QoS " + context.delivery().qos());
					}));
	}

}
