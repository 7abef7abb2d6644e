package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.retire.Retirements;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests that the query and the user information of a URL are never shown or stored. */
@Tag("slow")
class UrlSecretTests extends SiteFixture {

	private static final String SECRET = "s3cr3t";

	private static void assertNoSecretIn(CharSequence text) {
		assertThat(text.toString().lines().filter((line) -> line.contains(SECRET))).isEmpty();
	}

	@AfterEach
	void resetLogLevel() {
		LoggingSystem.get(getClass().getClassLoader()).setLogLevel("io.gobridge", null);
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	@EnabledIfMosquitto
	void aTokenInTheQueryReachesNoLogLevelEndpointOrStore(String preset, CapturedOutput log) throws IOException {
		try (MosquittoBroker mosquitto = MosquittoBroker.builder().webSocketListener().start()) {
			String url = "ws://127.0.0.1:" + mosquitto.webSocketPort() + "/mqtt?token=" + SECRET;
			site("a", url);
			RunningTopology instance = subscribed(start(with(preset).properties("logging.level.io.gobridge=trace"),
					"url=" + url, "retired[0].client-id=old", "retired[0].url=" + url), "a", "default");
			mosquitto.stop();
			await().until(() -> log.toString().contains("Session 'a' could not connect"));

			assertNoSecretIn(instance.health().toString() + instance.endpoint(Show.ALWAYS));
			assertNoSecretIn(manager(instance).session("a").snapshot().toString());
			instance.context()
				.getBeanProvider(DataSource.class)
				.ifAvailable((tables) -> assertNoSecretIn(new JdbcTemplate(tables).queryForList("script").toString()));
			instance.close();
		}
		assertNoSecretIn(log);
		assertThat(log).contains("dials ws://");
		try (Stream<Path> files = Files.walk(this.directory)) {
			for (Path file : files.filter(Files::isRegularFile).toList()) {
				assertNoSecretIn(Files.readString(file, StandardCharsets.ISO_8859_1));
			}
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "url=ws://127.0.0.1/mqtt?scope=a,b&token=s3cr3t", "url=mqtt://me:s3cr3t,x@127.0.0.1",
			"url=s3cr3t:x@127.0.0.1", "url=ws://127.0.0.1/mqtt?token=a,s3cr3t:b", "urls=ws://127.0.0.1?s3cr3t",
			"sessions.a=ws://127.0.0.1?s3cr3t", "sessions.url=ws://127.0.0.1?s3cr3t", "url[1]=ws://127.0.0.1?s3cr3t",
			"proxy=http://me:s3cr3t@127.0.0.1", "jdbc=jdbc:h2:mem:a;password=s3cr3t",
			"proxy.url=http://me:s3cr3t@127.0.0.1" })
	void aStartThatFailsOverAUrlQuotesNoSecret(String key, CapturedOutput log) {
		assertThatThrownBy(() -> start(key, "cluster-id=one")).hasStackTraceContaining("gobridge.mqtt.");
		assertNoSecretIn(log);
	}

	@Test
	void aServerThatEchoesTheWebSocketRequestDoesNotGetItsQueryLogged(CapturedOutput log) throws IOException {
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			RunningTopology instance = start("url=ws://127.0.0.1:" + server.getLocalPort() + "/mqtt?token=" + SECRET);
			try (Socket client = server.accept()) {
				client.getInputStream().transferTo(client.getOutputStream());
			}
			assertThat(await().until(() -> instance.parts().session().snapshot().lastError(), Objects::nonNull))
				.contains("GET /mqtt")
				.doesNotContain(SECRET);
		}
		assertNoSecretIn(log);
	}

	@Test
	void aPurgeAtAnUnknownBrokerDoesNotRepeatItsAddress() {
		RunningTopology instance = start("url=" + this.broker.url());
		MqttEndpoint endpoint = FixedSessions.endpoint(List.of(instance.parts()), instance.bean(Retirements.class),
				Show.NEVER);

		assertThat(endpoint.confirm("default", "purge", "old", "ws://127.0.0.1?" + SECRET, null, null).getBody())
			.asString()
			.contains("none to be ended")
			.doesNotContain(SECRET);
	}

}
