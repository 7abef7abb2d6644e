package io.gobridge.mqtt.comparison;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.gobridge.mqtt.comparison.Case.Redrive;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.RouteRegistration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs a case as a route of its own. */
final class RouteRun implements AutoCloseable {

	private final RouteApplication application;

	private final Case subject;

	private final Run run;

	private final String id;

	RouteRun(RouteApplication application, Case subject) {
		this.application = application;
		this.subject = subject;
		this.run = new Run(subject, application.beans, application::publish);
		this.id = "run" + this.run.id;
		RouteApplication.await(application.routes.register(definition(subject.route())));
	}

	private MqttRouteDefinition definition(RouteSettings settings) {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder(this.id)
			.topic(this.id + "/+")
			.autoStartup(false)
			.concurrency(settings.lanes())
			.retry(MqttRetry.DEFAULT.withMaxRetries(settings.retries()))
			.deduplicateBy(settings.deduplicates() ? "payload.number" : null);
		if (settings.isBatch()) {
			route.batchSize(settings.size()).batchTimeout(Duration.ofMillis(10));
		}
		if (settings.isShared()) {
			route.transactionSize(settings.size());
		}
		return route
			.handler(this.application.beans.handlers(),
					settings.annotation().method + (settings.isBatch() ? "Batch" : ""))
			.build();
	}

	/** Returns the live phase, and the redrive if the case has one. */
	List<Phase> phases() {
		List<Phase> phases = new ArrayList<>(List.of(deliver()));
		if (this.subject.redrive() != Redrive.NONE && !phases.getFirst().deadLetters().isEmpty()) {
			phases.add(redrive(phases.getFirst().deadLetters()));
		}
		return phases;
	}

	/** Lets all messages wait first, so that batches and shared transactions fill. */
	private Phase deliver() {
		List<Integer> messages = this.subject.messages();
		messages.forEach((message) -> this.application.send(this.id + "/" + this.subject.keyOf(message),
				"{\"run\":%d,\"number\":%d}".formatted(this.run.id, message)));
		this.application.awaitSent(this.run);
		assertThat(this.run.calls).as("calls of a paused route").isEmpty();
		RouteApplication.await(this.application.routes.resume(this.id));
		RouteRegistration counts = this.application.routes.find(this.id);
		awaitAtLeast("settled messages", messages.size(),
				() -> counts.snapshot().handled() + counts.snapshot().deadLettered() + counts.duplicates());
		// A dead letter may be counted before it can be listed.
		awaitAtLeast("listed dead letters", counts.snapshot().deadLettered(), () -> (long) deadLetters().size());
		return phase(messages);
	}

	private static void awaitAtLeast(String what, long expected, Callable<Long> count) {
		await(what).pollInSameThread()
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(5))
			.atMost(Duration.ofMinutes(1))
			.until(count, (actual) -> actual >= expected);
	}

	private Phase redrive(List<Integer> deadLetters) {
		this.run.repaired = true;
		if (this.subject.redrive() == Redrive.IN_BULK) {
			this.application.redriveInBulk(DeadLetterFilter.ALL.withRoute(this.id));
		}
		else {
			deadLetters()
				.forEach((letter) -> RouteApplication.await(this.application.deadLetters.redrive(letter.id())));
		}
		return phase(deadLetters);
	}

	private Phase phase(List<Integer> given) {
		boolean redrive = this.run.repaired;
		return new Phase(redrive, given, this.run.calls.stream().filter((call) -> call.isRedrive() == redrive).toList(),
				deadLetters().stream().map(this::number).toList());
	}

	private List<DeadLetterMetadata> deadLetters() {
		return this.application.deadLetters.list(DeadLetterFilter.ALL.withRoute(this.id), null, 100);
	}

	private int number(DeadLetterMetadata letter) {
		byte[] payload = this.application.deadLetters.find(letter.id()).orElseThrow().delivery().payload();
		return Integer.parseInt(new String(payload, StandardCharsets.UTF_8).replaceAll(".*:|}", ""));
	}

	Run.Effects effects() {
		this.subject.allSteps()
			.filter(Publish.class::isInstance)
			.map((step) -> ((Publish) step).durable())
			.distinct()
			.forEach((durable) -> this.application.awaitPublished(this.run, durable));
		return this.run.effects();
	}

	@Override
	public void close() {
		RouteApplication.await(this.application.routes.unregister(this.id));
		// Each listing reads the whole store.
		deadLetters().forEach((letter) -> this.application.deadLetters.delete(letter.id()));
		this.run.close();
	}

}
