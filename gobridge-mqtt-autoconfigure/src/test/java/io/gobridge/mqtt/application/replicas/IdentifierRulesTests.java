package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests publishing to a broker whose ACL grants topics by client identifier. By default,
 * a replica publishes on a second connection with another identifier.
 */
@EnabledIfMosquitto
@Tag("slow")
class IdentifierRulesTests extends ResourceFixture {

	private static final String TOPIC = "services/fleet/commands";

	/**
	 * Apart from the topic {@code open}, a client may publish only below its own
	 * identifier ({@code %c}).
	 */
	private final MosquittoBroker broker = open(
			MosquittoBroker.builder().acl("topic read #", "pattern write services/%c/#", "pattern write open").start());

	private final TestClient device = open(TestClient.connect(this.broker.port()));

	@TempDir
	Path directory;

	private MqttTemplate template(String... keys) {
		this.device.subscribe("#", 1);
		return open(new FleetReadings(DatabaseKind.H2.create(), this.directory)).replica(this.broker.url(), keys)
			.awaitLeading()
			.template();
	}

	private List<String> awaitTopics(String last) {
		return await().until(() -> this.device.messages().stream().map(TestClient.Received::topic).toList(),
				(topics) -> topics.contains(last));
	}

	@Test
	void aRefusalNamesTheIdentifierAndTheKey() {
		MqttTemplate template = template();
		for (CompletableFuture<?> sent : List.of(template.publish(TOPIC, "open"),
				template.request(TOPIC, "open", String.class))) {
			Throwable refusal = catchThrowable(sent::join).getCause();
			assertThat(refusal).hasMessageContainingAll("0x87", "gobridge.mqtt.publish.own-connection=false");
			Matcher identifier = Pattern.compile("'(fleet-\\w+)'").matcher(refusal.getMessage());
			assertThat(identifier.find()).isTrue();
			String allowed = "services/" + identifier.group(1) + "/commands";
			template.publish(allowed, "open").join();
			assertThat(awaitTopics(allowed)).doesNotContain(TOPIC);
		}
	}

	@Test
	void overMqtt311TheBrokerConfirmsWhatItDrops() {
		MqttTemplate template = template("session.protocol=3.1.1");
		template.publish(TOPIC, "open").join();
		template.publish("open", "behind it").join();
		assertThat(awaitTopics("open")).doesNotContain(TOPIC);
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void publishingOnTheSessionsConnectionPassesTheAcl(String version) {
		template("session.protocol=" + version, "publish.own-connection=false").publish(TOPIC, "open").join();
		assertThat(awaitTopics(TOPIC)).containsExactly(TOPIC);
	}

	@Test
	void aRefusalOnTheSessionsConnectionDoesNotNameTheKey() {
		assertThat(catchThrowable(template("publish.own-connection=false").publish("other", "open")::join))
			.hasMessageContaining("0x87")
			.hasMessageNotContaining("own-connection");
	}

}
