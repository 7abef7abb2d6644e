package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.PostgreSql;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A service with an outbox and the properties of the page "Broker clusters". It has one
 * instance with the preset {@code resilient}, and two with {@code replicated}.
 */
final class ClusterRecipe implements AutoCloseable {

	static final String PAGE = "broker-clusters.md";

	private static final Pattern NODE = Pattern.compile("mqtt://node(\\d)\\.example\\.org");

	private final List<RunningRecipe> instances = new ArrayList<>();

	private final Set<String> received = ConcurrentHashMap.newKeySet();

	private final Set<String> stored = ConcurrentHashMap.newKeySet();

	private final String preset;

	/** The name is unique, since a cluster keeps the sessions of earlier tests. */
	private final String name;

	private final @Nullable PostgreSql database;

	ClusterRecipe(String preset) {
		this.preset = preset;
		this.name = preset + "-" + UUID.randomUUID().toString().substring(0, 8);
		this.database = "replicated".equals(preset) ? PostgreSql.shared() : null;
	}

	void start(List<TestBroker> nodes, Path folder) {
		if (this.database == null) {
			start(RunningRecipe.resilient(), "embedded", nodes, folder);
			return;
		}
		start(RunningRecipe.replicated(this.database), "jdbc", nodes, folder);
		start(RunningRecipe.replicated(this.database), "jdbc", nodes, folder);
	}

	private void start(TestApplication application, String outbox, List<TestBroker> nodes, Path folder) {
		String properties = NODE.matcher(Recipe.block(PAGE, "properties", "cluster-id"))
			.replaceAll((node) -> nodes.get(Integer.parseInt(node.group(1)) - 1).url());
		assertThat(properties).doesNotContain("example.org");
		this.instances.add(new RunningRecipe(application.web(WebApplicationType.NONE)
			.bean(Routes.class, new Routes(this.received))
			.properties(properties.split("\n"))
			.properties("spring.application.name=" + this.name, "gobridge.mqtt.publish.outbox.store=" + outbox)
			.mqtt("store.path=" + folder.resolve(this.preset))));
	}

	/** Has each instance store a durable publish with a unique payload. */
	void publishDurably(String topic) {
		for (RunningRecipe instance : this.instances) {
			String payload = this.preset + "-" + this.stored.size();
			instance.bean(MqttOperations.class).publishDurably(topic, payload).stored().join();
			this.stored.add(payload);
		}
	}

	Set<String> stored() {
		return Set.copyOf(this.stored);
	}

	/** Returns those of the payloads that no instance has handled. */
	List<String> missing(Set<String> payloads) {
		return payloads.stream().filter((payload) -> !this.received.contains(payload)).sorted().toList();
	}

	long deadLetters() {
		return this.instances.get(0).bean(MqttDeadLetters.class).count();
	}

	boolean isActiveOn(TestBroker node) {
		return this.instances.stream()
			.map((instance) -> instance.bean(MqttSession.class).snapshot())
			.anyMatch((session) -> session.state() == SessionState.ACTIVE && node.url().equals(session.broker()));
	}

	void assertUp() {
		assertThat(this.instances).as("the instances of %s", this)
			.anyMatch((instance) -> instance.bean(MqttSession.class).state() == SessionState.ACTIVE)
			.extracting((instance) -> instance.bean(HealthEndpoint.class).healthForPath("mqtt").getStatus())
			.containsOnly(Status.UP);
	}

	@Override
	public void close() {
		this.instances.forEach(RunningRecipe::close);
		if (this.database != null) {
			this.database.close();
		}
	}

	@Override
	public String toString() {
		return this.preset;
	}

	record Routes(Set<String> received) {

		@MqttRoute(id = "readings", topic = "readings/+")
		void handle(String payload) {
			this.received.add(payload);
		}

	}

}
