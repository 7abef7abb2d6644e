package io.gobridge.mqtt.sample.kafkabridge.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.stereotype.Component;

/**
 * Creates the topic of the readings, and the workers' dead-letter topic.
 * <p>
 * A {@link NewTopic} bean would hold up the start while Kafka is away, and then give up.
 * The first send would then create the topic with one partition, which only one worker
 * can read. Such a bean also adds partitions to an existing topic, which breaks each
 * device's order.
 */
@Component
@Profile("bridge")
class KafkaTopics {

	private static final Log logger = LogFactory.getLog(KafkaTopics.class);

	private final KafkaAdmin settings;

	private final List<NewTopic> topics;

	KafkaTopics(KafkaAdmin settings, @Value("${bridge.to}") String name,
			@Value("${bridge.partitions}") int partitions) {
		this.settings = settings;
		this.topics = List.of(TopicBuilder.name(name + "-dlt").partitions(partitions).build(),
				TopicBuilder.name(name).partitions(partitions).build());
	}

	/**
	 * Creates the missing topics, retrying each second until both exist or the thread is
	 * interrupted.
	 */
	void createMissing() {
		try {
			while (!tryToCreateMissing()) {
				TimeUnit.SECONDS.sleep(1);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private boolean tryToCreateMissing() throws InterruptedException {
		try {
			Admin admin = Admin.create(this.settings.getConfigurationProperties());
			try {
				Set<String> existing = admin.listTopics().names().get();
				admin.createTopics(this.topics.stream().filter((topic) -> !existing.contains(topic.name())).toList())
					.all()
					.get();
				return true;
			}
			finally {
				admin.close(Duration.ZERO);
			}
		}
		catch (ExecutionException | KafkaException ex) {
			logger.warn("Nothing is forwarded until Kafka has the topics %s: %s".formatted(
					this.topics.stream().map(NewTopic::name).toList(), NestedExceptionUtils.getMostSpecificCause(ex)));
			return false;
		}
	}

}
