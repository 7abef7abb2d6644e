package io.gobridge.mqtt.sample.telemetry;

import io.gobridge.mqtt.sample.telemetry.SpoiledRows.Step;
import jakarta.servlet.ServletRequest;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.TransactionException;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClientResponseException;

/** Serves the button that spoils rows and repairs them. Each answer has the step. */
@RestController
@RequestMapping("/spoiled-rows")
class SpoiledRowsController {

	private final SpoiledRows rows;

	SpoiledRowsController(SpoiledRows rows) {
		this.rows = rows;
	}

	@GetMapping
	Status status() {
		return new Status(this.rows.step(), null);
	}

	@PutMapping
	Status spoil() {
		this.rows.spoil();
		return status();
	}

	@DeleteMapping
	ResponseEntity<Status> repair(ServletRequest request) {
		String address = request.getLocalAddr();
		String host = address.contains(":") ? "[" + address + "]" : address;
		return this.rows.repair(new RouteEndpoint("http://" + host + ":" + request.getLocalPort()))
				? answer(HttpStatus.OK, "The spoiled rows are deleted, and the route handles their messages again.")
				: answer(HttpStatus.CONFLICT,
						"The rows stay spoiled, since the inbox may lack some of their messages.");
	}

	@ExceptionHandler
	ResponseEntity<Status> refused(RestClientResponseException refusal) {
		JsonNode body = refusal.getResponseBodyAs(JsonNode.class);
		String status = "HTTP " + refusal.getStatusCode().value();
		return answer(HttpStatus.CONFLICT,
				"The repair has stopped: " + ((body != null) ? body.path("message").asString(status) : status));
	}

	@ExceptionHandler({ DataAccessException.class, TransactionException.class })
	ResponseEntity<Status> databaseUnavailable() {
		return answer(HttpStatus.SERVICE_UNAVAILABLE,
				"The database is unavailable. Start it, and press the button again.");
	}

	private ResponseEntity<Status> answer(HttpStatus status, String message) {
		return ResponseEntity.status(status).body(new Status(this.rows.step(), message));
	}

	record Status(Step step, @Nullable String message) {
	}

}
