package io.gobridge.mqtt.sample.fleet;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;
import org.jspecify.annotations.Nullable;

import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** What the page shows, and its button. */
@RestController
@Profile("plant")
class FleetController {

	private static final Duration SILENCE = Duration.ofSeconds(4);

	private final Map<String, Heard> heard = new ConcurrentHashMap<>();

	private final ReplicaProcesses processes;

	private final Publisher publisher;

	private final Messages messages;

	FleetController(ReplicaProcesses processes, Publisher publisher, Messages messages) {
		this.processes = processes;
		this.publisher = publisher;
		this.messages = messages;
	}

	@MqttRoute(id = "replicas", topic = "fleet/replicas/{name}", qos = 0)
	void beat(@TopicVariable String name, Heartbeat.Beat beat) {
		this.heard.put(name, new Heard(beat, Instant.now()));
	}

	@GetMapping("/fleet")
	Fleet fleet() {
		List<Messages.Count> topics = Stream.of(FleetRoutes.REPLICATED, FleetRoutes.SHARED)
			.map((topic) -> this.messages.count(topic, this.publisher.sent(topic)))
			.toList();
		return new Fleet(replicas(), topics, this.messages.shares());
	}

	/** It asks for JSON, which a page of another site cannot send here. */
	@PostMapping(path = "/fleet/kill-leader", consumes = MediaType.APPLICATION_JSON_VALUE)
	ResponseEntity<Replica> killLeader() {
		for (Replica replica : replicas()) {
			if (replica.state() == State.LEADS) {
				this.processes.kill(replica.name());
				return ResponseEntity.ok(replica);
			}
		}
		return ResponseEntity.status(HttpStatus.CONFLICT).build();
	}

	List<Replica> replicas() {
		return this.processes.all()
			.entrySet()
			.stream()
			.map((entry) -> replica(entry.getKey(), entry.getValue()))
			.toList();
	}

	private Replica replica(String name, Process process) {
		Heard last = this.heard.get(name);
		return new Replica(name, process.pid(), (last != null) ? last.beat().port() : 0, state(process, last));
	}

	private static State state(Process process, @Nullable Heard last) {
		if (!process.isAlive()) {
			return State.KILLED;
		}
		if (last == null || last.beat().pid() != process.pid()) {
			return State.STARTS;
		}
		if (last.at().plus(SILENCE).isBefore(Instant.now())) {
			return State.SILENT;
		}
		return last.beat().leader() ? State.LEADS : State.STANDS_BY;
	}

	private record Heard(Heartbeat.Beat beat, Instant at) {

	}

	/**
	 * The fleet at this moment.
	 *
	 * @param replicas the replicas, by name
	 * @param topics the rows of each topic against what was sent
	 * @param shares how many of them each replica has inserted
	 */
	record Fleet(List<Replica> replicas, List<Messages.Count> topics, List<Messages.Share> shares) {

	}

	/**
	 * A replica.
	 *
	 * @param name its name, which its replacement has too
	 * @param pid its process
	 * @param port that of its web server, while it leads or stands by
	 * @param state what it does
	 */
	record Replica(String name, long pid, int port, State state) {

	}

	enum State {

		STARTS, LEADS, STANDS_BY, SILENT, KILLED

	}

}
