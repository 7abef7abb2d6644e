package io.gobridge.mqtt.application.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.publish.PublishStatistics;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcClientAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.awaitility.Awaitility.await;

/**
 * The child process of {@link OutboundMemoryTests}, which publishes more data than fits
 * on its heap. Its arguments are a scenario's name, followed by properties.
 */
final class SmallHeapPublisher {

	static final String RESULT = "result: ";

	private SmallHeapPublisher() {
	}

	public static void main(String[] args) {
		ApplicationContextRunner runner = TestApplication.runner()
			.withPropertyValues("spring.application.name=small-heap", "gobridge.mqtt.auto-startup=false")
			.withPropertyValues(Arrays.copyOfRange(args, 1, args.length));
		if (Arrays.asList(args).contains("gobridge.mqtt.publish.outbox.store=jdbc")) {
			runner = runner.withConfiguration(
					AutoConfigurations.of(MqttJdbcAutoConfiguration.class, DataSourceAutoConfiguration.class,
							JdbcTemplateAutoConfiguration.class, JdbcClientAutoConfiguration.class));
		}
		runner.run((context) -> {
			MqttTemplate mqtt = context.getBean(MqttTemplate.class);
			MqttSession session = context.getBean(MqttSession.class);
			System.out.println(RESULT + switch (args[0]) {
				case "backlog" -> backlog(mqtt, session);
				case "burst" -> burst(mqtt);
				case "overflow" -> overflow(mqtt, session);
				case "requests" -> requests(mqtt, session);
				default -> throw new IllegalArgumentException(args[0]);
			});
		});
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
