package io.gobridge.mqtt.application.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.publish.PublishStatistics;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import static org.awaitility.Awaitility.await;

/**
 * The child process of {@link OutboundMemoryTests}, which publishes more data than fits
 * on its heap. Each question names a scenario.
 */
final class SmallHeapPublisher implements ChildApplication.Answers {

	@Override
	public Object answer(RunningApplication application, String question) {
		MqttTemplate mqtt = application.template();
		MqttSession session = application.bean(MqttSession.class);
		return switch (question) {
			case "backlog" -> backlog(mqtt, session);
			case "burst" -> burst(mqtt);
			case "overflow" -> overflow(mqtt, session);
			case "requests" -> requests(mqtt, session);
			default -> throw new IllegalArgumentException(question);
		};
	}

	private static void connect(MqttSession session) {
		session.start();
		await().until(() -> session.snapshot().state() == SessionState.ACTIVE);
	}

	private static String overflow(MqttTemplate mqtt, MqttSession session) {
		session.start().join();
		for (int i = 0; i < 1000; i++) {
			mqtt.publish("large", new byte[255 * 1024]);
		}
		PublishStatistics statistics = mqtt.statistics();
		return (statistics.count(PublishOutcome.BUFFER_FULL) + statistics.waiting() + statistics.inFlight())
				+ " rejected or buffered";
	}

	private static String requests(MqttTemplate mqtt, MqttSession session) {
		connect(session);
		PublishOptions options = PublishOptions.builder().timeout(Duration.ofMinutes(5)).build();
		List<CompletableFuture<String>> replies = new ArrayList<>();
		for (int i = 0; i < 600; i++) {
			replies.add(mqtt.request("large", new byte[250_000], String.class, options));
		}
		mqtt.publish("last", null, options).join();
		return replies.stream().filter((reply) -> !reply.isDone()).count() + " open";
	}

	private static String burst(MqttTemplate mqtt) {
		byte[] payload = new byte[250_000];
		List<CompletableFuture<Void>> stored = new ArrayList<>();
		for (int i = 0; i < 1000; i++) {
			stored.add(mqtt.publishDurably("large", payload).stored());
		}
		stored.forEach(CompletableFuture::join);
		return stored.size() + " stored";
	}

	private static String backlog(MqttTemplate mqtt, MqttSession session) {
		PublishOptions options = PublishOptions.builder().timeout(Duration.ofMinutes(2)).build();
		List<DurablePublish> publishes = new ArrayList<>();
		for (int i = 0; i < 600; i++) {
			publishes.add(mqtt.publishDurably("large", new byte[250_000], options));
			publishes.get(i).stored().join();
		}
		session.start();
		publishes.forEach((publish) -> publish.published().join());
		return mqtt.statistics().count(PublishOutcome.NO_MATCHING_SUBSCRIBERS) + " confirmed";
	}

}
