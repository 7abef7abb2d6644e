package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.InboxName;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that advice names keys as a provided session can set them. */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ProvidedAdviceTests {

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	private void start(String... keys) {
		this.sites = new Sites("resilient", DatabaseKind.H2, this.store);
		this.sites.start(keys);
	}

	@Test
	void connectionKeysHaveAPrefixOnlyForAConfiguredSession(CapturedOutput output) {
		String nowhere = Sites.withoutBroker().get("url");
		start("sessions.north.url=" + nowhere);
		this.sites.enter("a", Map.of("url", nowhere, "username", "meter", "password", "secret\r"));
		this.sites.enter("b", Map.of("url", nowhere, "proxy.url", nowhere.replace("mqtt:", "http:")));
		eventually().untilAsserted(() -> assertThat(output).contains("the broker is running, and url",
				"the proxy is running, and proxy.url", "Session 'a': password ",
				"the broker is running, and gobridge.mqtt.sessions.north.url"));
		assertThat(this.sites.engine("b").parts().session().fullSnapshot().lastError()).contains("and proxy.url");
		assertThat(output).doesNotContain("sessions.a.", "sessions.b.");
	}

	@Test
	void inheritedKeysAreAdvisedDirectlyUnderTheRoot(CapturedOutput output) {
		start("session.max-payload-size=1KB");
		this.sites.connect("a");
		this.sites.publish("1".repeat(2000));
		eventually().untilAsserted(() -> assertThat(output).contains("(gobridge.mqtt.session.max-payload-size)",
				"raise gobridge.mqtt.session.max-payload-size"));
		assertThat(output).doesNotContain("sessions.a.");
	}

	@Test
	void aDeclaredSubscriptionIsNamedByItsKeyInTheEntry() {
		start();
		this.sites.connect("a", Map.of("url", this.sites.broker.url(), "subscriptions[0].filter", "alarms/#"));
		assertThat(this.sites.engine("a").settings().declared()).map(Demand::owner).containsExactly("subscriptions[0]");
	}

	@Test
	void aRouteThatNeedsAnInboxIsAdvisedTheCommonPreset() {
		start("inbox.enabled=false", "routes.alarms.inbox-min-qos=0");
		this.sites.connect("a");
		assertThatExceptionOfType(MqttConfigurationException.class)
			.isThrownBy(() -> this.sites.bean(RouteConfiguration.class).inboxMinQos("alarms", "a"))
			.satisfies((failure) -> assertThat(failure.action()).startsWith("Set gobridge.mqtt.preset="));
	}

	@Test
	void aLockedInboxIsAdvisedTheCommonDirectory() {
		start();
		this.sites.connect("a");
		this.sites.publish("1");
		eventually().until(() -> this.sites.handled.contains("a:1"));
		EngineSettings settings = this.sites.engine("a").settings();
		assertThatExceptionOfType(StoreException.class)
			.isThrownBy(() -> UnreadInbox.read("inbox", "a", InboxName.directory(settings), settings))
			.withMessageContaining("gobridge.mqtt.store.path")
			.withMessageNotContaining("sessions.a.");
	}

	@Test
	void theRemedyOfAFailedFirstConnectionNamesTheKeysOfTheEntry() {
		start();
		this.sites.enter("a", Map.of("url", "mqtts://127.0.0.1:" + this.sites.broker.port()));
		assertThatExceptionOfType(ExecutionException.class)
			.isThrownBy(() -> this.sites.engine("a").session().awaitFirstConnection(Duration.ofSeconds(20)))
			.havingCause()
			.isInstanceOfSatisfying(SessionConnectException.class,
					(failure) -> assertThat(failure.remedy()).contains("(check url)", "(set ssl.bundle"));
	}

	@Test
	void aMigrationOffersNoKeyThatAProvidedSessionCannotHave(CapturedOutput output) {
		start();
		this.sites.connect("a");
		this.sites.enter("a", Map.of("url", this.sites.broker.url(), "session.protocol", "3.1.1"));
		eventually().untilAsserted(() -> assertThat(output).contains("set session.protocol=5", "another client-id"));
		// The ledger has no history under this address and cluster id.
		this.sites.enter("a", Map.of("url", "mqtt://localhost:" + this.sites.broker.port(), "cluster-id", "other"));
		eventually().untilAsserted(() -> assertThat(output).contains("by ledger.unknown-history=clean",
				"(gobridge.mqtt.store.path", "behind by POST to ledger/baseline"));
		assertThat(output).doesNotContain("sessions.a.", "session.clean-start", "ledger.baseline");
	}

}
