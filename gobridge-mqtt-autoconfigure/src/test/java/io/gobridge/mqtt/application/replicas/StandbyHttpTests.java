package io.gobridge.mqtt.application.replicas;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a controller on a standby replica can publish and send MQTT requests, since
 * a load balancer sends HTTP calls to standbys too.
 */
@EnabledIfMosquitto
@Tag("slow")
class StandbyHttpTests {

	@TempDir
	Path directories;

	@Test
	void aCommandReachesTheDeviceAndARequestGetsItsReply() {
		DataSource database = DatabaseKind.H2.create();
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				FleetReplica leader = new FleetReplica(broker.url(), new DatabaseLink(database),
						this.directories.resolve("leader"), List.of())
					.awaitLeading();
				RunningApplication standby = startWebApplication(broker.url(), database)) {
			device.subscribe("devices/7/#", 1);
			RestClient http = RestClient.create("http://127.0.0.1:" + standby.port());

			post(http, "/devices/7/command", "reboot");
			await().until(() -> device.count() == 1);

			CompletableFuture<String> answer = CompletableFuture
				.supplyAsync(() -> post(http, "/devices/7/request", "version"), (task) -> new Thread(task).start());
			await().until(() -> device.count() == 2);
			Mqtt5Publish request = device.messages().get(1).publish();
			device.publish(request.getResponseTopic().orElseThrow().toString(), 1,
					"1.2".getBytes(StandardCharsets.UTF_8),
					(reply) -> reply.correlationData(request.getCorrelationData().orElseThrow()));

			assertThat(answer.join()).isEqualTo("1.2");
			assertThat(device.messages()).extracting((message) -> message.topic() + " " + message.payload())
				.containsExactly("devices/7/command reboot", "devices/7/request version");
			assertThat(standby.session().state()).isEqualTo(SessionState.STANDBY);
			assertThat(leader.session.snapshot().takeovers()).isZero();
		}
	}

	private static String post(RestClient http, String path, String body) {
		return http.post().uri(path).body(body).retrieve().body(String.class);
	}

	private RunningApplication startWebApplication(String broker, DataSource database) {
		return TestApplication.of(Commands.class)
			.web(WebApplicationType.SERVLET)
			.bean(DataSource.class, new DatabaseLink(database))
			.properties("spring.application.name=fleet")
			.mqtt("preset=replicated", "url=" + broker, "store.path=" + this.directories.resolve("standby"),
					"keep-jvm-alive=never")
			.start();
	}

	@RestController
	@ImportAutoConfiguration({ TomcatServletWebServerAutoConfiguration.class, DispatcherServletAutoConfiguration.class,
			MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
	static class Commands {

		private final MqttTemplate template;

		Commands(MqttTemplate template) {
			this.template = template;
		}

		@PostMapping("/devices/{device}/command")
		void command(@PathVariable String device, @RequestBody String command) {
			this.template.publish("devices/" + device + "/command", command).join();
		}

		@PostMapping("/devices/{device}/request")
		String request(@PathVariable String device, @RequestBody String request) {
			return this.template.request("devices/" + device + "/request", request, String.class).join();
		}

	}

}
