package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.Assert;

/** Times an operator's requests about one route. All times are in seconds. */
final class OperatedRoute {

	private final Deployment deployment;

	private final Fleet fleet;

	private final Endpoints endpoints;

	private final String path;

	/** The fields of the last count of a replay. */
	private String range = "";

	OperatedRoute(Deployment deployment, Ingest ingest) throws Exception {
		this.deployment = deployment;
		this.fleet = Fleet.healthy(ingest, 1);
		this.endpoints = new Endpoints(deployment.application().ask("port"));
		this.path = "/actuator/mqtt/default/routes/" + ingest.id() + "/";
	}

	/** Lets messages wait for the paused route, and times them from its resume. */
	double timeBacklog(long firstId, int messages) throws Exception {
		pauseAndSend(firstId, messages);
		return timeRows(messages, this.path + "resume", "{}");
	}

	private void pauseAndSend(long firstId, int messages) throws Exception {
		this.endpoints.post(this.path + "pause", "{}");
		send(firstId, messages);
	}

	private void send(long firstId, int messages) throws Exception {
		Traffic.start(List.of(this.deployment), this.fleet, 40_000, firstId, messages).await();
		this.deployment.awaitAlarms();
	}

	/** Returns the answer to the first request of a replay that ends now. */
	JsonNode countReplay(Instant from) throws Exception {
		return countReplay(from, Instant.now());
	}

	JsonNode countReplay(Instant from, Instant until) throws Exception {
		this.range = "{\"from\": \"" + from + "\", \"until\": \"" + until + "\"";
		return post(this.path + "replay", this.range + "}");
	}

	/** Times the replay that was counted last, from the request that confirms it. */
	double timeReplay(JsonNode counted, int messages) throws Exception {
		double seconds = timeRows(messages, this.path + "replay",
				this.range + ", \"confirm\": " + counted.required("confirm") + "}");
		Await.until("the end of the replay", this::hasNoOperation);
		return seconds;
	}

	/** Lets messages wait for the paused route, and times both requests of a discard. */
	double timeDiscard(int messages) throws Exception {
		pauseAndSend(1, messages);
		long start = System.nanoTime();
		JsonNode counted = post(this.path + "discard", "{}");
		Assert.state(counted.required("count").asInt() == messages, counted::toString);
		post(this.path + "discard", "{\"confirm\": " + counted.required("confirm") + "}");
		double seconds = secondsUntil(this::hasNoOperation, start);
		Assert.state(this.deployment.application().ask("backlog") == 0, "The discard has left messages");
		post(this.path + "resume", "{}");
		return seconds;
	}

	/** Lets the table refuse messages, and times their redrive at an unlimited rate. */
	double timeRedrive(int messages) throws Exception {
		JdbcTemplate sql = PostgreSql.sql(this.deployment.table().url());
		sql.execute("alter table reading add constraint refuse check (id < 0) not valid");
		send(1, messages);
		Await.until("the dead letters", () -> this.deployment.application().ask("dead-letters") == messages);
		sql.execute("alter table reading drop constraint refuse");
		double seconds = timeRows(messages, "/actuator/mqttdeadletters",
				"{\"action\": \"redrive\", \"rate\": 1000000}");
		Await.until("the end of the redrive",
				() -> !this.endpoints.send("GET /actuator/mqttdeadletters/run").contains("RUNNING"));
		return seconds;
	}

	private boolean hasNoOperation() throws Exception {
		return JsonMapper.shared()
			.readTree(this.endpoints.send("GET /actuator/mqtt/default"))
			.at("/inbox/operations")
			.valueStream()
			.noneMatch((operation) -> operation.path("state").asString().equals("RUNNING"));
	}

	private JsonNode post(String path, String json) throws Exception {
		return JsonMapper.shared().readTree(this.endpoints.post(path, json));
	}

	private double timeRows(int messages, String path, String json) throws Exception {
		long rows = this.deployment.stored() + messages;
		long start = System.nanoTime();
		this.endpoints.post(path, json);
		return secondsUntil(() -> this.deployment.stored() >= rows, start);
	}

	private double secondsUntil(Callable<Boolean> done, long start) throws Exception {
		while (!this.deployment.application().isAliveAnd(done.call())) {
			if (System.nanoTime() - start > Await.TIMEOUT.toNanos()) {
				throw new TimeoutException("An operation on " + this.path + " has not ended");
			}
			LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
		}
		return secondsSince(start);
	}

	static double secondsSince(long start) {
		return (System.nanoTime() - start) / 1e9;
	}

}
