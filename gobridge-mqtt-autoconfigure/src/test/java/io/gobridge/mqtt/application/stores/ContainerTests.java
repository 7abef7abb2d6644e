package io.gobridge.mqtt.application.stores;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/** Starts applications on a container's own layer, and on its volumes. */
@EnabledIfMosquitto
@Tag("slow")
class ContainerTests {

	private static final String LAYER = "on this container's own layer";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@TempDir
	Path directory;

	private Container container;

	@BeforeEach
	void createContainer() throws Exception {
		this.container = new Container(this.directory);
	}

	@Test
	void anInboxOnTheLayerFailsTheStartAndNamesTheChoices() {
		assertThat(failure(start(this.container.production(), Readings.class, url()))).contains(
				"/app/.gobridge/inbox/default", LAYER, "Mount a volume", "'replicated'", "'none'",
				"For a trial, set gobridge.mqtt.store.path");
	}

	@Test
	void soDoTheInboxesOfAProvider() {
		assertThat(failure(start(this.container.production(), Provider.class))).contains(LAYER);
	}

	@Test
	void soDoesAnInboxWhoseRoutesAProviderMayGive() {
		assertThat(failure(start(this.container.production(), Provider.class, url()))).contains(LAYER);
	}

	@Test
	void aSessionThatOnlyPublishesStartsAndTakesNoRouteLater() {
		try (ChildProcess publisher = start(this.container.production(), Publisher.class, url())) {
			assertThat(publisher.awaitAnswer("state", "ACTIVE").ask("register")).contains(LAYER, "Mount a volume");
		}
	}

	@Test
	void aVolumeKeepsTheBacklogForTheNextContainer() {
		String path = "gobridge.mqtt.store.path=/volume";
		try (ChildProcess first = start(this.container.production(), Readings.class, url(), path,
				"gobridge.mqtt.routes.readings.auto-startup=false")) {
			first.awaitAnswer("state", "ACTIVE");
			publish(8);
			first.awaitAnswer("backlog", "8");
		}
		try (ChildProcess second = start(this.container.production(), Readings.class, url(), path)) {
			assertThat(second.awaitAnswer("handled", "8").log()).noneMatch((line) -> line.contains(LAYER));
		}
	}

	@ParameterizedTest
	@CsvSource({ "false, store.path=./.gobridge", "false, preset=none", "true, preset=resilient" })
	void aSetPathNoInboxAndATestRunWithOneWarning(boolean test, String property) {
		try (ChildProcess application = start(test ? this.container.test() : this.container.production(),
				Readings.class, url(), "gobridge.mqtt." + property)) {
			application.awaitAnswer("state", "ACTIVE");
			publish(3);
			assertThat(application.awaitAnswer("handled", "3").log()).filteredOn((line) -> line.contains(LAYER))
				.singleElement()
				.asString()
				.contains("WARN");
		}
	}

	@Test
	void aTrainingRunEndsWell() {
		try (ChildProcess training = start(this.container.production().options("-Dspring.context.exit=onRefresh"),
				Readings.class, url())) {
			assertThat(training.awaitExit()).as(() -> String.join("\n", training.log())).isZero();
		}
	}

	@ParameterizedTest
	@CsvSource({ "/read-only, the file system is read-only, Mount a writable volume",
			"/full, the disk or the quota is full, Make room" })
	void aFirstStartOnAnUnusableVolumeNamesTheCause(String volume, String cause, String remedy) {
		assertThat(failure(start(this.container.production(), Readings.class, url(),
				"gobridge.mqtt.store.path=" + volume + "/store")))
			.contains(cause, remedy)
			.doesNotContain("permission", "Let the user", "no restart");
	}

	private String url() {
		return "gobridge.mqtt.url=" + this.broker.url();
	}

	private void publish(int count) {
		try (TestClient device = TestClient.connect(this.broker.port())) {
			for (int i = 0; i < count; i++) {
				device.publish("readings", 1, "reading " + i);
			}
		}
	}

	/** Does not use {@link TestApplication#fork}, which sets {@code store.path}. */
	private ChildProcess start(ChildJvm jvm, Class<?> source, String... properties) {
		return jvm.log(this.directory.resolve("log"))
			.start(ChildApplication.class, Stream
				.concat(Stream.of(TestApplication.Starter.class.getName() + "," + source.getName(),
						"spring.application.name=meters", "gobridge.mqtt.preset=resilient"), Stream.of(properties))
				.toArray(String[]::new));
	}

	/** Returns Spring Boot's report of the failed start. */
	private static String failure(ChildProcess application) {
		try (application) {
			application.say("started");
			assertThat(application.line()).as("the answer of an application that has started").isNull();
			String log = String.join("\n", application.log());
			assertThat(log).contains("APPLICATION FAILED TO START");
			return log.substring(log.indexOf("APPLICATION FAILED TO START"));
		}
	}

	static class Readings implements ChildApplication.Answers {

		private final Set<String> handled = ConcurrentHashMap.newKeySet();

		@MqttRoute(id = "readings", topic = "readings")
		void store(String reading) {
			this.handled.add(reading);
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			return question.equals("handled") ? this.handled.size() : application.engine().router().backlog();
		}

	}

	static class Publisher implements ChildApplication.Answers {

		@Override
		public Object answer(RunningApplication application, String question) {
			try {
				application.bean(MqttRouteRegistry.class)
					.register(MqttRouteDefinition.builder("late").topic("readings").handler((delivery) -> {
					}).build());
				return "registered";
			}
			catch (InvalidRouteException ex) {
				return ex.getMessage();
			}
		}

	}

	static class Provider {

		@Bean
		MqttTopologyProvider customers() {
			return (topology) -> {
			};
		}

	}

}
