package io.gobridge.mqtt.topology;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Base class for tests of an application without a configured session. Its topology
 * provider declares a session and a route for each entry of {@code sites}.
 */
abstract class SiteFixture extends ProviderFixture {

	/**
	 * The properties of each session, by its name. Each session has one route with that
	 * name.
	 */
	final Map<String, Map<String, Object>> sites = new ConcurrentSkipListMap<>();

	volatile String topic = "t/#";

	private DataSource database;

	SiteFixture() {
		this.answer = this::provideSites;
	}

	void provideSites(MqttTopology topology) {
		this.sites.forEach((name, row) -> {
			topology.session(name, (keys) -> keys.putAll(row));
			topology.route(name,
					(route) -> route.session(name).topic(this.topic).handler(String.class, (text, context) -> {
						this.handled.add(name + ":" + text);
						if (text.equals("slow")) {
							this.gate.join();
						}
					}));
		});
	}

	void site(String name, String url, Object... keysAndValues) {
		Map<String, Object> row = new HashMap<>(Map.of("url", url));
		for (int i = 0; i < keysAndValues.length; i += 2) {
			row.put((String) keysAndValues[i], keysAndValues[i + 1]);
		}
		this.sites.put(name, row);
	}

	@Override
	String[] defaultSession() {
		return new String[0];
	}

	TestApplication with(String preset, Class<?>... beans) {
		TestApplication application = application(beans).properties("gobridge.mqtt.preset=" + preset);
		if (preset.equals("replicated")) {
			this.database = (this.database != null) ? this.database : createDatabase();
			application.sources(ProviderStandbyTests.Jdbc.class).bean(DataSource.class, this.database);
		}
		return application;
	}

	DataSource createDatabase() {
		return DatabaseKind.H2.create();
	}

	static MqttTopologyManager manager(RunningTopology instance) {
		return instance.bean(MqttTopologyManager.class);
	}

	static List<String> sessions(RunningTopology instance) {
		return instance.bean(SessionEngines.class).all().stream().map((engine) -> engine.session().name()).toList();
	}

	/**
	 * Refreshes the topology from {@code sites}, and waits until the named sessions have
	 * subscribed.
	 */
	static RunningTopology subscribed(RunningTopology instance, String... names) {
		instance.refresh().join();
		for (String name : names) {
			await().pollInterval((polls, previous) -> Duration.ofMillis(Math.min(5L * polls, 50)))
				.atMost(Duration.ofSeconds(60))
				.until(() -> manager(instance).session(name).state(),
						Set.of(SessionState.ACTIVE, SessionState.DEGRADED)::contains);
		}
		return instance;
	}

	/**
	 * Refreshes the topology from {@code sites}, and returns the reason for each refused
	 * session or route, by its name.
	 */
	static Map<String, String> refused(RunningTopology instance, TopologyStatus.Kind kind) {
		instance.refresh().join();
		return instance.bean(ProviderPoll.class)
			.status()
			.refused()
			.stream()
			.filter((entry) -> entry.kind() == kind)
			.collect(Collectors.toMap(TopologyStatus.Refusal::id, (entry) -> entry.cause().toString()));
	}

	static Map<String, String> refused(RunningTopology instance) {
		return refused(instance, TopologyStatus.Kind.SESSION);
	}

	void awaitHandled(String... messages) {
		await().untilAsserted(() -> assertThat(this.handled).containsExactlyInAnyOrder(messages));
	}

}
