package io.gobridge.mqtt.documentation;

import java.nio.file.Path;

import io.gobridge.mqtt.actuate.StarterWithEndpoints;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.PostgreSql;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;

import static org.awaitility.Awaitility.await;

/**
 * A running instance of the manual's service "telemetry", with a web server for the
 * {@code mqtt} Actuator endpoint.
 */
final class RunningRecipe extends RunningApplication {

	RunningRecipe(TestApplication application) {
		super(application.start().context());
	}

	static TestApplication application(Class<?>... beans) {
		// A graceful shutdown would wait for open event streams.
		return TestApplication.of(StarterWithEndpoints.class)
			.sources(beans)
			.web(WebApplicationType.SERVLET)
			.properties("spring.application.name=telemetry", "server.shutdown=immediate",
					"management.endpoints.web.exposure.include=health,mqtt");
	}

	static TestApplication resilient(Class<?>... beans) {
		return application(beans)
			.properties("spring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName());
	}

	static TestApplication replicated(PostgreSql database, Class<?>... beans) {
		return application(beans).properties(replicaKeys(database));
	}

	static String[] replicaKeys(PostgreSql database) {
		return new String[] { "gobridge.mqtt.preset=replicated", "gobridge.mqtt.jdbc.initialize-schema=always",
				"spring.datasource.username=app", "spring.datasource.url=" + url(database) };
	}

	static String url(PostgreSql database) {
		return ((PGSimpleDataSource) database.dataSource()).getUrl().split("\\?")[0];
	}

	/** Starts an instance whose store directory is {@code .gobridge} in the folder. */
	static RunningRecipe start(TestApplication application, MosquittoBroker broker, Path folder) {
		return new RunningRecipe(application.mqtt("url=" + broker.url(), "store.path=" + folder.resolve(".gobridge")));
	}

	String address() {
		return "127.0.0.1:" + port();
	}

	/** Waits for the primary session only. */
	@Override
	public RunningRecipe awaitState(SessionState state) {
		await().until(bean(MqttSession.class)::state, state::equals);
		return this;
	}

	void awaitActive(String session) {
		await()
			.until(() -> context().getBean(session + "MqttSession", MqttSession.class).state() == SessionState.ACTIVE);
	}

	@EnableAutoConfiguration
	static class AllAutoConfigurations {

	}

}
