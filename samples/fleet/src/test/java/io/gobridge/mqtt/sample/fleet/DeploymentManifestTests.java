package io.gobridge.mqtt.sample.fleet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.TestSocketUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a takeover between two instances that have the settings of the manual's
 * Kubernetes Deployment, on an empty PostgreSQL.
 */
@EnabledIf(value = "postgreSqlIsInstalled", disabledReason = "there is no /usr/lib/postgresql")
@Tag("slow")
class DeploymentManifestTests {

	private static final Duration PATIENCE = Duration.ofSeconds(60);

	private final int port = TestSocketUtils.findAvailableTcpPort();

	@TempDir
	Path folder;

	static boolean postgreSqlIsInstalled() {
		return Files.isDirectory(Path.of("/usr/lib/postgresql"));
	}

	@BeforeEach
	void startDatabase() throws Exception {
		Files.setPosixFilePermissions(this.folder, PosixFilePermissions.fromString("rwxrwxrwx"));
		postgreSql("initdb", "-U", "telemetry", "-A", "trust", "-N");
		postgreSql("pg_ctl", "-l", "log", "-w", "-o", "-p " + this.port + " -h 127.0.0.1 -k " + this.folder, "start");
	}

	@AfterEach
	void stopDatabase() throws Exception {
		postgreSql("pg_ctl", "-m", "immediate", "-w", "stop");
	}

	@Test
	void oneInstanceLeadsAndTheOtherTakesOver() throws IOException {
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq(0)) {
			broker.start();
			try (ConfigurableApplicationContext first = instance(broker)) {
				awaitState(first, SessionState.ACTIVE);
				try (ConfigurableApplicationContext second = instance(broker)) {
					awaitState(second, SessionState.STANDBY);
					first.stop();
					awaitState(second, SessionState.ACTIVE);
				}
			}
		}
	}

	private static void awaitState(ApplicationContext instance, SessionState state) {
		await().atMost(PATIENCE).until(() -> instance.getBean(MqttSession.class).state() == state);
	}

	private ConfigurableApplicationContext instance(EmbeddedHiveMq broker) throws IOException {
		String manifests = Files.readString(Path.of("../../docs/operations/kubernetes/deployment.yaml"));
		Map<?, ?> configMap = (Map<?, ?>) new Yaml().loadAll(manifests).iterator().next();
		Path settings = Files.writeString(this.folder.resolve("application.properties"),
				(String) ((Map<?, ?>) configMap.get("data")).get("application.properties"));
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.run("--spring.config.location=" + settings.toUri(), "--gobridge.mqtt.url=" + broker.url(),
					"--spring.datasource.url=jdbc:postgresql://127.0.0.1:" + this.port + "/postgres");
	}

	private void postgreSql(String program, String... arguments) throws Exception {
		List<String> command = new ArrayList<>();
		if ("root".equals(System.getProperty("user.name"))) {
			command.addAll(List.of("/sbin/runuser", "-u", "nobody", "--"));
		}
		try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
			command.add(versions.max(Comparator.naturalOrder()).orElseThrow() + "/bin/" + program);
		}
		command.addAll(List.of("-D", "data"));
		command.addAll(List.of(arguments));
		Path output = this.folder.resolve("output");
		int exitCode = new ProcessBuilder(command).directory(this.folder.toFile())
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start()
			.waitFor();
		assertThat(exitCode).as(Files.readString(output)).isZero();
	}

	@EnableAutoConfiguration
	static class Application {

	}

}
