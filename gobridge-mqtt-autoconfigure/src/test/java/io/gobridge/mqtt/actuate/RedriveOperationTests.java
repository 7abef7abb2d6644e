package io.gobridge.mqtt.actuate;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link RedriveOperation}.
 */
class RedriveOperationTests {

	private final AtomicReference<DeadLetter> redriven = new AtomicReference<>();

	@AutoClose
	private EmbeddedStore embedded;

	private MqttDeadLettersEndpoint endpoint;

	private String id;

	@BeforeEach
	void storeAnOutboundText(@TempDir Path directory) {
		this.embedded = new EmbeddedStore(directory);
		DeadLetterStore store = new EmbeddedDeadLetterStore(this.embedded, 10, "gobridge.mqtt.");
		DeadLetter letter = DeadLetter
			.of(new StoredDelivery("t", new byte[] { 'a' }, 1, false, false, "text/plain", null, null, null, true,
					UserProperties.empty(), List.of(), "default", Instant.EPOCH), DeadLetterCode.PUBLISH_REFUSED,
					Instant.EPOCH)
			.outbound()
			.build();
		store.write(letter).join();
		this.id = letter.id();
		Redrive redrive = (deadLetter) -> {
			this.redriven.set(deadLetter);
			return CompletableFuture.failedFuture(new IllegalStateException("hush"));
		};
		this.endpoint = new MqttDeadLettersEndpoint(
				FixedSessions.deadLetters(List.of(store), Map.of("default", redrive), (filter) -> (topic) -> true,
						Runnable::run, InstantSource.system(), System::nanoTime),
				Duration.ofSeconds(30), List.of(), Show.WHEN_AUTHORIZED, Set.of("OPERATOR"));
	}

	@Test
	void theCallersRoleDecidesOnTheExceptionMessageAndTheCorrection() {
		assertThat(redrive("OPERATOR", null, null).getBody()).asString().contains("hush");
		assertThat(redrive("VIEWER", null, null).getBody()).asString().doesNotContain("hush");
		assertThat(this.endpoint.act(this.id, "redrive").getBody()).asString().doesNotContain("hush");
		this.redriven.set(null);
		WebEndpointResponse<Object> refused = redrive("VIEWER", "b", null);
		assertThat(refused.getStatus()).isEqualTo(403);
		assertThat(refused.getBody()).asString().contains("OPERATOR");
		assertThat(this.redriven).hasNullValue();
	}

	@Test
	void aCorrectionKeepsThePropertiesThatStillHold() {
		redrive("OPERATOR", "ä", null);
		assertThat(this.redriven.get().delivery().payloadIsUtf8()).isTrue();
		redrive("OPERATOR", "/wA=\n", "base64");
		assertThat(this.redriven.get().delivery().payload()).containsExactly(-1, 0);
		assertThat(this.redriven.get().delivery().payloadIsUtf8()).isFalse();
		assertThat(this.redriven.get().delivery().contentType()).isEqualTo("text/plain");
	}

	private WebEndpointResponse<Object> redrive(String role, String payload, String encoding) {
		SecurityContext caller = mock(SecurityContext.class);
		given(caller.getPrincipal()).willReturn(() -> "user");
		given(caller.isUserInRole(role)).willReturn(true);
		return this.endpoint.redrive(caller, this.id, "redrive", null, payload, encoding);
	}

}
