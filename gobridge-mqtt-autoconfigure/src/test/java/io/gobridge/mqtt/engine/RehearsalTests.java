package io.gobridge.mqtt.engine;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.transport.DialWarmUp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests the warm-up, in which a standby rehearses its takeover. The tests call its steps
 * directly, because the warm-up itself swallows failures.
 */
@ExtendWith(OutputCaptureExtension.class)
class RehearsalTests {

	@Test
	void leavesNoFileNoLogLineAndNoConnection(@TempDir Path store, @TempDir Path temporary, CapturedOutput output)
			throws Exception {
		try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			String url = "mqtt://127.0.0.1:" + broker.getLocalPort();
			TestApplication.runner()
				.withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.client-id=spare",
						"gobridge.mqtt.url=" + url, "gobridge.mqtt.store.path=" + store,
						"gobridge.mqtt.auto-startup=false")
				.run((context) -> {
					EngineSettings settings = context.getBean(SessionEngines.class).get("default").settings();
					DialWarmUp.run(ConnectRequest.of(settings.session(), url, ProtocolVersion.MQTT_5, false));
					Rehearsal.run(settings, temporary);
				});
			broker.setSoTimeout(1);
			assertThatExceptionOfType(SocketTimeoutException.class).isThrownBy(broker::accept);
		}
		assertThat(temporary).isEmptyDirectory();
		assertThat(store).isEmptyDirectory();
		assertThat(output).doesNotContain("warm-up");
	}

	@Test
	void aClusterIsRehearsedToo(@TempDir Path store, @TempDir Path temporary) {
		TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.client-id=spare",
					"gobridge.mqtt.url=mqtt://127.0.0.1:%d,mqtt://127.0.0.1:%d".formatted(Ports.free(), Ports.free()),
					"gobridge.mqtt.cluster-id=plant", "gobridge.mqtt.store.path=" + store,
					"gobridge.mqtt.auto-startup=false")
			.run((context) -> {
				EngineSettings settings = context.getBean(SessionEngines.class).get("default").settings();
				assertThatNoException().isThrownBy(() -> Rehearsal.run(settings, temporary));
			});
	}

}
