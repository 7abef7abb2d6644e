package io.gobridge.mqtt.actuate;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.deadletter.StandbyException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Redrives one dead letter, that is, hands it to a route again, unchanged or with a
 * corrected payload.
 *
 * @param patience how long a caller waits for the handler
 */
record RedriveOperation(MqttDeadLetters deadLetters, DeadLetterDescriber describer, ValueAccess access,
		Duration patience) {

	WebEndpointResponse<Object> redrive(SecurityContext security, String id, @Nullable String targetRoute,
			@Nullable String payload, @Nullable String payloadEncoding) {
		boolean shown = this.access.isShown(security);
		if (payload == null) {
			return (payloadEncoding != null) ? Responses.badRequest("Field 'payloadEncoding' needs a 'payload'")
					: await(id, this.deadLetters.redrive(id, targetRoute), shown);
		}
		if (!shown) {
			return this.access.forbidden("A corrected payload", security);
		}
		return await(id, correct(id, payload, payloadEncoding, targetRoute), true);
	}

	private CompletableFuture<RedriveResult> correct(String id, String payload, @Nullable String encoding,
			@Nullable String targetRoute) {
		if (SanitizableData.SANITIZED_VALUE.equals(payload)) {
			throw new IllegalArgumentException(
					"Field 'payload' is the placeholder of a masked value. If you mean it, send it as base64");
		}
		if (encoding == null || MessageDescriber.TEXT.equalsIgnoreCase(encoding)) {
			if (!StandardCharsets.UTF_8.newEncoder().canEncode(payload)) {
				throw new IllegalArgumentException("Field 'payload' is not valid Unicode; send it as base64");
			}
			return this.deadLetters.redriveCorrectedText(id, payload, targetRoute);
		}
		if (!MessageDescriber.BASE64.equalsIgnoreCase(encoding)) {
			throw new IllegalArgumentException("Field 'payloadEncoding' may be utf-8 or base64");
		}
		return this.deadLetters.redriveCorrected(id, decodeBase64(payload), targetRoute);
	}

	private static byte[] decodeBase64(String payload) {
		try {
			// Remove line breaks, since the base64 command-line tool wraps its output.
			return Base64.getDecoder().decode(payload.replaceAll("[\r\n]", ""));
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException("Field 'payload' is not Base64, although 'payloadEncoding' says so", ex);
		}
	}

	private WebEndpointResponse<Object> await(String id, CompletableFuture<RedriveResult> redrive, boolean shown) {
		CompletableFuture<@Nullable RedriveResult> ended = redrive
			.<@Nullable RedriveResult>thenApply((result) -> result);
		RedriveResult result = ended.completeOnTimeout(null, this.patience.toMillis(), TimeUnit.MILLISECONDS).join();
		if (result == null) {
			return new WebEndpointResponse<>(
					Map.of("id", id, "redrive", "RUNNING", "message", "The handler has not ended within "
							+ this.patience.toSeconds() + " s; the dead letter is deleted if it ends well"),
					Responses.ACCEPTED);
		}
		if (result.failure() instanceof StandbyException standby && standby.isReplica()) {
			return Referral.to(standby.session());
		}
		Map<String, @Nullable Object> described = this.describer.redriven(result, shown);
		return switch (result.outcome()) {
			case HANDLED -> new WebEndpointResponse<>(described);
			case FAILED -> new WebEndpointResponse<>(described, Responses.CONFLICT);
			case NOT_DELETED -> new WebEndpointResponse<>(described, WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
			case NOT_FOUND -> Responses.notFound();
		};
	}

}
