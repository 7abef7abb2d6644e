package io.gobridge.mqtt.actuate;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.Releases;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reads the recorded requests and answers that replicas of earlier releases exchanged, so
 * that their format stays readable.
 */
@ParameterizedClass
@MethodSource("releases")
class ReleasedRequestFormatTests {

	private static final LeaderRequest.Caller OPERATOR = new LeaderRequest.Caller("operator", List.of("OPERATOR"),
			null);

	@Parameter
	String release;

	@Test
	void aReleasedWriteRequestAndItsAnswerAreReadable() throws IOException {
		assertThat(request("pause/step-0")).isEqualTo(new LeaderRequest(1, "mqtt", OperationType.WRITE, 4, true,
				Map.of("session", "default", "kind", "routes", "id", "readings", "action", "pause", "persist", "true"),
				OPERATOR, null));
		LeaderAnswer answer = answer("pause/step-3");
		assertThat(answer.status()).isEqualTo(200);
		assertThat(answer.body().path("state").asString()).isEqualTo("PAUSED");
	}

	@Test
	void aReleasedReadRequestAndItsExportAreReadable() throws IOException {
		assertThat(request("export/step-2")).isEqualTo(
				new LeaderRequest(
						1, "mqtt", OperationType.READ, 4, false, Map.of("session", "default", "kind", "routes", "id",
								"readings", "action", "backlog", "format", "lines", "values", "required"),
						OPERATOR, null));
		EndpointHeaders.Body export = (EndpointHeaders.Body) answer("export/step-3").toResponse().getBody();
		assertThat(export.values()).isEqualTo("shown");
		try (InputStream lines = export.stream) {
			assertThat(new String(lines.readAllBytes(), StandardCharsets.UTF_8)).startsWith("{\"id\":\"1\",")
				.contains("\"payload\":\"21,5 °C\"");
		}
	}

	static Stream<String> releases() {
		return Releases.since("2658347e");
	}

	private LeaderRequest request(String step) throws IOException {
		return JsonMapper.shared().readValue(open(step), LeaderRequest.class);
	}

	private LeaderAnswer answer(String step) throws IOException {
		InputStream part = open(step);
		assertThat(part.read()).as("no other part follows").isZero();
		return LeaderAnswer.read(part);
	}

	private InputStream open(String step) throws IOException {
		return new ClassPathResource("released-data/" + this.release + "/requests/" + step).getInputStream();
	}

}
