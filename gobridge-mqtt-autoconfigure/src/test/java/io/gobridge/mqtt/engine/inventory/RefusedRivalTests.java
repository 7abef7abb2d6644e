package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.autoconfigure.MqttSessionCustomizer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the work that a poll spends on a refused rival. */
@EnabledIfMosquitto
@Tag("slow")
class RefusedRivalTests {

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	@Test
	void aRefusedRivalIsBoundOnceAndStartsWhenTheWinnerLeaves() {
		AtomicInteger bindings = new AtomicInteger();
		MqttSessionCustomizer counter = new MqttSessionCustomizer() {
			@Override
			public void customize(String session, SessionSettings.Builder settings) {
				bindings.incrementAndGet();
			}

			@Override
			public boolean appliesToProvidedSession(String session) {
				return "b".equals(session);
			}
		};
		this.sites = new Sites("resilient", DatabaseKind.H2, this.store);
		this.sites.start(TestApplication.of()
			.beans((context) -> context.getBeanFactory().registerSingleton("counter", counter)));
		Map<String, String> keys = Map.of("url", this.sites.broker.url(), "client-id", "one");
		this.sites.connect("a", keys);
		this.sites.enter("b", keys);
		this.sites.refresh();
		assertThat(this.sites.sessions()).containsExactly("a");
		assertThat(bindings).hasValue(1);
		this.sites.remove("a");
		eventually().until(() -> this.sites.sessions().contains("b"));
		this.sites.awaitSubscription("b");
	}

}
