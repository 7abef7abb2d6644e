package io.gobridge.mqtt.sample.telemetry;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.gobridge.mqtt.sample.telemetry.CustomerBrokers.Broker;
import io.gobridge.mqtt.sample.telemetry.CustomerBrokers.Customer;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the requests of {@code customers.html}. */
@RestController
@RequestMapping("/customers")
@ConditionalOnBooleanProperty("sample.customers")
class CustomersController {

	/** One address, without the login or query in which a secret could hide. */
	private static final Pattern URL = Pattern
		.compile("(?:mqtts?|tcp|ssl|tls|wss?)://([\\w.-]+)(?::\\d+)?(?:/[\\w/-]*)?");

	private final CustomerBrokers brokers;

	private final List<String> hosts;

	CustomersController(CustomerBrokers brokers, SampleProperties properties) {
		this.brokers = brokers;
		this.hosts = properties.customerHosts();
	}

	@GetMapping
	List<Customer> list() {
		return this.brokers.list();
	}

	@PostMapping("/test")
	CompletableFuture<ResponseEntity<Answer>> test(@RequestBody Form form) {
		return whenConnected(form.broker(), () -> "The connection works.");
	}

	@PostMapping
	CompletableFuture<ResponseEntity<Answer>> add(@RequestBody Form form) {
		if (!StringUtils.hasText(form.name())) {
			return CompletableFuture.completedFuture(answer(HttpStatus.BAD_REQUEST, "Enter the customer's name."));
		}
		return whenConnected(form.broker(), () -> {
			this.brokers.add(form.name().strip(), form.broker());
			return "The broker is added.";
		});
	}

	private CompletableFuture<ResponseEntity<Answer>> whenConnected(Broker broker, Supplier<String> action) {
		// The starter connects to any address, even one inside your own network.
		Matcher url = URL.matcher(String.valueOf(broker.url()));
		if (!url.matches() || !this.hosts.contains(url.group(1))) {
			return CompletableFuture.completedFuture(answer(HttpStatus.BAD_REQUEST,
					"Enter one address like mqtt://host:1883, with one of the hosts " + this.hosts + "."));
		}
		return this.brokers.test(broker)
			.handle((none, failure) -> (failure == null) ? answer(HttpStatus.OK, action.get())
					: answer(HttpStatus.BAD_REQUEST, failure.getMessage()));
	}

	/** The text of a failed erasure is for operators, who find it in the log. */
	@DeleteMapping("/{id}")
	CompletableFuture<ResponseEntity<Answer>> erase(@PathVariable long id) {
		return this.brokers.erase(id)
			.handle((none, failure) -> (failure == null) ? answer(HttpStatus.OK, "The customer's data is erased.")
					: answer(HttpStatus.SERVICE_UNAVAILABLE, "Not everything is erased yet. Try again."));
	}

	@ExceptionHandler({ DataAccessResourceFailureException.class, TransientDataAccessResourceException.class })
	ResponseEntity<Answer> databaseUnavailable() {
		return answer(HttpStatus.SERVICE_UNAVAILABLE, "The database is unavailable. Start it on the page Telemetry.");
	}

	private static ResponseEntity<Answer> answer(HttpStatus status, @Nullable String message) {
		return ResponseEntity.status(status).body(new Answer(message));
	}

	record Form(@JsonProperty(required = true) String name, @JsonProperty(required = true) Broker broker) {
	}

	record Answer(@Nullable String message) {
	}

}
