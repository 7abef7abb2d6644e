package io.gobridge.mqtt.sample.fleet;

import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.sample.fleet.FleetController.Replica;
import io.gobridge.mqtt.sample.fleet.FleetController.State;

import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.RequestEntity;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.util.UriComponentsBuilder;

/**
 * Does what a load balancer would: sends each request to the next replica that runs,
 * whether that one leads or not.
 */
@RestController
@Profile("plant")
class Balancer {

	private final RestClient client = RestClient.builder().requestFactory(new JdkClientHttpRequestFactory()).build();

	private final AtomicInteger turn = new AtomicInteger();

	private final FleetController fleet;

	Balancer(FleetController fleet) {
		this.fleet = fleet;
	}

	@RequestMapping("/actuator/**")
	ResponseEntity<?> forward(RequestEntity<byte[]> request, HttpMethod method) {
		List<Replica> running = this.fleet.replicas()
			.stream()
			.filter((replica) -> replica.state() == State.LEADS || replica.state() == State.STANDS_BY)
			.toList();
		if (running.isEmpty()) {
			return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).body("No replica has started yet. Try again.");
		}
		Replica next = running.get(Math.floorMod(this.turn.getAndIncrement(), running.size()));
		URI url = UriComponentsBuilder.fromUri(request.getUrl())
			.host("127.0.0.1")
			.port(next.port())
			.build(true)
			.toUri();
		RestClient.RequestBodySpec forwarded = this.client.method(method)
			.uri(url)
			.headers((headers) -> headers.addAll(endToEnd(request.getHeaders())))
			// A replica needs the original host to tell the web console's requests from
			// cross-site requests.
			.header("X-Forwarded-Host", request.getUrl().getAuthority());
		byte[] body = request.getBody();
		return ((body != null) ? forwarded.body(body) : forwarded)
			.exchangeForRequiredValue((sent, answer) -> ResponseEntity.status(answer.getStatusCode())
				.headers(endToEnd(answer.getHeaders()))
				.body(answer.getBody().readAllBytes()));
	}

	/**
	 * Answers 502 if the replica does not respond, as when it is killed during the
	 * request.
	 */
	@ExceptionHandler(ResourceAccessException.class)
	ResponseEntity<Void> unanswered() {
		return ResponseEntity.status(HttpStatus.BAD_GATEWAY).build();
	}

	private static HttpHeaders endToEnd(HttpHeaders headers) {
		HttpHeaders copy = HttpHeaders.copyOf(headers);
		List.of(HttpHeaders.CONNECTION, HttpHeaders.TRANSFER_ENCODING).forEach(copy::remove);
		return copy;
	}

}
