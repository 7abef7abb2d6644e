package io.gobridge.mqtt.autoconfigure.properties;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Holds the metadata against the table of the contract.
 */
class ConfigurationMetadataTests {

	private static final String PREFIX = "gobridge.mqtt.";

	private static final String NONE = "";

	@Test
	void hasEveryKeyWithTypeDescriptionAndDefault() throws IOException {
		Map<String, JsonNode> properties = metadata("properties");
		properties.values().removeIf((property) -> property.has("deprecation"));
		Map<String, String> table = table();
		table.forEach((key, defaultValue) -> {
			JsonNode property = properties.get(PREFIX + key);
			assertThat(property).as(key).isNotNull();
			assertThat(property.path("description").asString("")).as(key).endsWith(".");
			assertThat(property.path("type").asString("")).as(key).isNotEmpty();
			JsonNode value = property.path("defaultValue");
			String text = value.isArray() ? value.get(0).asString() : value.isMissingNode() ? NONE : value.asString();
			assertThat(text).as(key).isEqualTo(defaultValue);
		});
		assertThat(properties.keySet().stream().filter((name) -> name.startsWith(PREFIX)))
			.containsExactlyInAnyOrderElementsOf(table.keySet().stream().map(PREFIX::concat).toList());
	}

	@Test
	void hasTheAccessKeyOfEveryEndpoint() throws IOException {
		assertThat(metadata("properties")).containsKeys("management.endpoint.mqtt.access",
				"management.endpoint.mqttdeadletters.access", "management.endpoint.mqttconsole.access");
	}

	@Test
	void explainsEveryValueOfAnEnum() throws IOException {
		Map<String, JsonNode> hints = metadata("hints");
		metadata("properties").forEach((name, property) -> {
			Class<?> type = ClassUtils.isPresent(property.path("type").asString(""), null)
					? ClassUtils.resolveClassName(property.path("type").asString(), null) : String.class;
			if (!name.startsWith(PREFIX) || !type.isEnum()) {
				return;
			}
			Map<String, String> explained = new LinkedHashMap<>();
			JsonNode hint = hints.getOrDefault(name, MissingNode.getInstance());
			hint.path("values")
				.forEach((value) -> explained.put(value.path("value").asString(),
						value.path("description").asString("")));
			assertThat(explained.values()).as("hints for %s", name).allMatch((text) -> text.endsWith("."));
			assertThat(explained.keySet()).as("hints for %s", name)
				.containsExactlyInAnyOrderElementsOf(Arrays.stream(type.getEnumConstants())
					.map((constant) -> ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-'))
					// Only a route can say it.
					.filter((value) -> !"default".equals(value))
					.toList());
		});
	}

	private static Map<String, String> table() {
		Map<String, String> table = new LinkedHashMap<>();
		table.put("enabled", "true");
		table.put("keep-jvm-alive", "auto");
		table.put("topology.refresh-interval", "5s");
		table.put("topology.max-sessions", "200");
		table.put("json-mapper", NONE);
		table.put("max-busy-lanes", NONE);
		table.put("lifecycle.consumer-phase", Integer.toString(LifecycleProperties.DEFAULT_CONSUMER_PHASE));
		table.put("lifecycle.publisher-phase", Integer.toString(LifecycleProperties.DEFAULT_PUBLISHER_PHASE));
		table.put("url", "mqtt://localhost:1883");
		table.put("cluster-id", NONE);
		table.put("client-id", "${spring.application.name}");
		table.put("client-id-suffix", "none");
		table.put("assert-stable-identity", "false");
		table.put("username", NONE);
		table.put("password", NONE);
		table.put("allow-plaintext-credentials", "false");
		table.put("auto-startup", "true");
		table.put("ssl.bundle", NONE);
		table.put("ssl.verify-hostname", "true");
		table.put("ssl.alpn", NONE);
		table.put("proxy.url", NONE);
		table.put("proxy.username", NONE);
		table.put("proxy.password", NONE);
		table.put("session.mode", "persistent");
		table.put("session.expiry", "7d");
		table.put("session.clean-start", "false");
		table.put("session.keep-alive", "30s");
		table.put("session.connect-timeout", "30s");
		table.put("session.fail-fast", "false");
		table.put("session.receive-maximum", "60000");
		table.put("session.max-payload-size", NONE);
		table.put("session.ack-order", "received");
		table.put("session.no-local", "false");
		table.put("session.on-loss", "continue");
		table.put("session.protocol", "5");
		table.put("session.broker-type", "auto");
		table.put("session.birth.topic", NONE);
		table.put("session.birth.payload", NONE);
		table.put("session.birth.qos", "0");
		table.put("session.birth.retain", "false");
		table.put("session.will.topic", NONE);
		table.put("session.will.payload", NONE);
		table.put("session.will.qos", "0");
		table.put("session.will.retain", "false");
		table.put("session.will.delay", NONE);
		table.put("reconnect.initial-delay", "1s");
		table.put("reconnect.max-delay", "5s");
		table.put("reconnect.multiplier", "2");
		table.put("reconcile.timeout", "30s");
		table.put("reconcile.max-filters-per-packet", "8");
		table.put("reconcile.orphan-unsubscribe-timeout", "10s");
		table.put("reconcile.qos-recheck-interval", "1h");
		table.put("router.unmatched-grace", "30s");
		table.put("subscriptions", NONE);
		table.put("route.concurrency", "1");
		table.put("route.await-completion", NONE);
		table.put("route.retry.max-retries", "3");
		table.put("route.retry.initial-interval", "500ms");
		table.put("route.retry.multiplier", "2");
		table.put("route.retry.max-interval", "10s");
		table.put("route.retry.not-retryable", NONE);
		table.put("route.retry.retryable", NONE);
		table.put("route.retry-later.max-retries", "10");
		table.put("route.retry-later.initial-interval", "1m");
		table.put("route.retry-later.multiplier", "2");
		table.put("route.retry-later.max-interval", "1h");
		table.put("route.retry-later.max-records", "10000");
		table.put("route.on-failure", "dead-letter");
		table.put("route.on-outage", NONE);
		table.put("route.outage-exceptions", NONE);
		table.put("route.outage-test-interval", "5m");
		table.put("route.outage-timeout", "1h");
		table.put("route.deduplication-retention", "7d");
		table.put("route.deduplication-keys", "digest");
		table.put("inbox.enabled", "true");
		table.put("inbox.min-qos", "0");
		table.put("inbox.store", "embedded");
		table.put("inbox.retention", NONE);
		table.put("inbox.route-window", NONE);
		table.put("inbox.failover-buffer", NONE);
		table.put("route.transaction-idle-timeout", "0s");
		table.put("publish.own-connection", "false");
		table.put("jdbc.url", NONE);
		table.put("jdbc.username", NONE);
		table.put("jdbc.password", NONE);
		table.put("preset", "resilient");
		table.put("route.http-outages", "true");
		table.put("route.isolate-failures", "true");
		table.put("store.on-locked", "wait");
		table.put("inbox.max-size", "1GB");
		table.put("route.max-redeliveries", "3");
		table.put("route.stuck-after", "1m");
		table.put("route.max-lag", NONE);
		table.put("route.queue-capacity", "1024");
		table.put("route.error-replies", "false");
		table.put("store.path", "./.gobridge");
		table.put("store.import-from", NONE);
		table.put("ledger.store", "embedded");
		table.put("ledger.baseline", NONE);
		table.put("ledger.unknown-history", "fail");
		table.put("dead-letter.store", "embedded");
		table.put("dead-letter.topic", "dead-letter/{clientId}");
		table.put("dead-letter.max-records", "10000");
		table.put("dead-letter.retention", NONE);
		table.put("dead-letter.hourly-limit-per-topic", NONE);
		table.put("jdbc.initialize-schema", "embedded");
		table.put("exclusive.role", "gobridge-mqtt");
		table.put("publish.timeout", "30s");
		table.put("publish.buffer-size", "1000");
		table.put("publish.buffer-memory", NONE);
		table.put("publish.rate-limit", "0");
		table.put("publish.ack-timeout", "10s");
		table.put("publish.on-overflow", "wait");
		table.put("publish.outbox.store", "none");
		table.put("publish.outbox.default-durable", "false");
		table.put("publish.outbox.max-records", "100000");
		table.put("publish.outbox.name", NONE);
		table.put("integration.manual-acks", "false");
		table.put("publish.reply-topic", "{clientId}/replies/{instance}");
		table.put("shutdown.drain-timeout", "25s");
		table.put("sessions", NONE);
		table.put("routes", NONE);
		table.put("retired", NONE);
		return table;
	}

	private static Map<String, JsonNode> metadata(String section) throws IOException {
		Map<String, JsonNode> entries = new LinkedHashMap<>();
		for (URL url : Collections
			.list(MqttProperties.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
			try (InputStream in = url.openStream()) {
				JsonMapper.builder()
					.build()
					.readTree(in)
					.path(section)
					.forEach((entry) -> entries.put(entry.path("name").asString(), entry));
			}
		}
		return entries;
	}

}
