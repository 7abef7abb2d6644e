package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.Environment;

import static org.awaitility.Awaitility.await;

/**
 * Base class for tests of the actuator endpoints of applications whose sessions come from
 * an {@link MqttTopologyProvider}, one for each site.
 */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
abstract class OperatedSitesFixture extends ResourceFixture {

	static final String RESILIENT = "gobridge.mqtt.preset=resilient";

	final MosquittoBroker broker = open(MosquittoBroker.run());

	private final DataSource database = DatabaseKind.H2.create();

	@TempDir
	Path directory;

	/**
	 * Starts an instance with its own list of sites. The refresh interval is so long that
	 * only an explicit refresh reads changes.
	 */
	OperatedReplica start(String... properties) {
		Stream<String> common = Stream.of("gobridge.mqtt.topology.refresh-interval=1h",
				"management.endpoint.health.show-details=always",
				"management.endpoints.web.exposure.include=health,mqtt,mqttdeadletters");
		return open(new OperatedReplica(null, this.database, this.directory,
				Stream.concat(common, Stream.of(properties)).toArray(String[]::new)));
	}

	void add(OperatedReplica instance, SessionState state, String... sites) {
		Stream.of(sites).forEach((site) -> sites(instance).urls.put(site, this.broker.url()));
		refresh(instance);
		Stream.of(sites).forEach((site) -> instance.awaitState(site, state));
	}

	static void remove(OperatedReplica instance, String site) {
		sites(instance).urls.remove(site);
		refresh(instance);
		await().until(() -> instance.bean(SessionEngines.class).set().find(site) == null);
		// A second refresh waits for the round that removed the session, which also
		// notifies the listeners of the session set.
		refresh(instance);
	}

	static void refresh(OperatedReplica instance) {
		instance.bean(MqttTopologyManager.class).refresh().exceptionally((failure) -> null).join();
	}

	static Sites sites(OperatedReplica instance) {
		return instance.bean(Sites.class);
	}

	/** Provides a session and a route for each site, both named after the site. */
	static class Sites implements MqttTopologyProvider {

		final Map<String, String> urls = new ConcurrentSkipListMap<>();

		final Map<String, String> filters = new ConcurrentSkipListMap<>();

		volatile boolean failing;

		volatile Consumer<String> handler = (topic) -> {
		};

		Sites(Environment environment) {
			this.failing = environment.containsProperty("failing");
		}

		@Override
		public void provide(MqttTopology topology) throws SQLException {
			if (this.failing) {
				throw new SQLException("s3cret");
			}
			this.urls.forEach((site, url) -> {
				topology.session(site,
						(keys) -> keys.putAll(Map.of("url", url, "username", site, "password", "s3cret")));
				topology.route(site,
						(route) -> route.session(site)
							.topic(this.filters.getOrDefault(site, site + "/#"))
							.handler((delivery) -> this.handler.accept(delivery.topic())));
			});
		}

	}

}
