package io.gobridge.mqtt.application.replay;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.router.inbox.BacklogControl;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;

/**
 * An application that keeps its handled messages. Releases have stored its data in
 * {@code released-data}, so its names must not change.
 */
final class KeepingApplication {

	final List<String> handled = new CopyOnWriteArrayList<>();

	/** Is given each payload before it counts as handled, and may throw. */
	volatile Consumer<String> check = (text) -> {
	};

	private final ScriptedBroker broker;

	KeepingApplication(ScriptedBroker broker) {
		this.broker = broker;
	}

	ApplicationContextRunner resilient(Path store) {
		return runner().withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.store.path=" + store);
	}

	/** Only here does the route de-duplicate, since its keys need a database. */
	ApplicationContextRunner replicated(DataSource database) {
		return runner().withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withBean(DataSource.class, () -> database)
			.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
			.withPropertyValues("gobridge.mqtt.preset=replicated", "gobridge.mqtt.jdbc.initialize-schema=never",
					"gobridge.mqtt.routes.meters.deduplicate-by=userProperties.id",
					"gobridge.mqtt.route.deduplication-retention=36500d");
	}

	private ApplicationContextRunner runner() {
		// The cluster keeps the stores valid although the broker's port changes.
		return TestApplication.runner()
			.withBean(KeepingApplication.class, () -> this)
			.withPropertyValues("spring.application.name=keeping", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.cluster-id=north", "gobridge.mqtt.inbox.retention=36000d",
					"gobridge.mqtt.route.retry.max-retries=0");
	}

	static SessionEngine engine(ApplicationContext context) {
		return context.getBean(SessionEngines.class).get("default");
	}

	/** Starts a replay of all kept messages. */
	static BacklogOrder replay(ApplicationContext context) {
		BacklogControl control = engine(context).router().backlogs();
		BacklogSelection all = BacklogSelection.of("meters", null, null).since(Instant.EPOCH);
		BacklogCount count = control.count(control.plan(all)).join();
		return control.replay(control.plan(count.selection())).join();
	}

	@MqttRoute(id = "meters", topic = "meters/#")
	void handle(String text) {
		this.check.accept(text);
		this.handled.add(text);
	}

}
