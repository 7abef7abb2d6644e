package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.Map;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;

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
		assertThat(this.sites.engine("b").session().snapshot().lastError()).contains("and proxy.url");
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
	void theRemedyOfAProblemTellsOwnKeysFromInheritedOnes() {
		start();
		this.sites.connect("a");
		String prefix = SessionSettings.prefix("a");
		this.sites.engine("a")
			.degradations()
			.begin(Degradation.Reason.PUBLISH_STALLED, "", "stalled",
					"Set " + prefix + "publish.ack-timeout, " + prefix + "session.will or " + prefix + "url.");
		assertThat(this.sites.engine("a").degradations().current()).map(Degradation::remedy)
			.contains("Set gobridge.mqtt.publish.ack-timeout, session.will or url.");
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
