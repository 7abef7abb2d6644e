package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.reconcile.UnknownHistory;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.EmbeddedStore;

import org.springframework.util.FileSystemUtils;

/**
 * Warms up the JVM for a standby's takeover, by running the takeover's steps with a
 * throwaway engine in a temporary directory. The JVM links a lambda only when it first
 * runs, and a takeover runs hundreds of lambdas. No application code runs, and no
 * connection is opened.
 */
final class Rehearsal {

	private static final String NAME = "warm-up";

	/**
	 * The smallest allowed inbox size, so that any temporary directory has enough space.
	 */
	private static final long INBOX_BYTES = 1 << 20;

	private Rehearsal() {
	}

	static void run(EngineSettings used, Path parent) throws IOException {
		Path directory = Files.createTempDirectory(parent, "gobridge-mqtt-" + NAME);
		try {
			// Run twice, so that the second run opens existing files, as a real takeover
			// does.
			takeOver(settings(used, directory));
			takeOver(settings(used, directory));
		}
		finally {
			FileSystemUtils.deleteRecursively(directory);
		}
	}

	private static void takeOver(EngineSettings settings) {
		EnginePorts ports = EnginePorts.of(NAME, (event) -> {
		}, null, SessionClock.SYSTEM);
		ports.registry().declare(MqttRouteDefinition.builder(NAME).topic(NAME + "/+").handler((delivery) -> {
		}).build());
		try (EmbeddedStore embedded = new EmbeddedStore(settings.stores().path());
				SessionEngine engine = new SessionEngine(settings, SessionStore.of(embedded), ports)) {
			try {
				SessionEngine.activate(List.of(engine), EngineState.STOPPED, Grant.PERMANENT);
			}
			finally {
				SessionEngine.await(engine.stop());
			}
		}
	}

	private static EngineSettings settings(EngineSettings used, Path directory) {
		SessionSettings session = SessionSettings.builder(NAME)
			.clientId(NAME)
			.addresses(used.session().addresses().get(0))
			.build();
		RouterSettings router = used.router();
		RouterSettings.Inbox inbox = new RouterSettings.Inbox(true, INBOX_BYTES, false, router.inbox().minQos(),
				router.inbox().isolateFailures())
			.withRetention(router.inbox().retention());
		return new InternalSettings(used, session).inbox(inbox)
			.stores(new StoreSettings(directory, used.stores().ledger(), List.of(), UnknownHistory.FAIL,
					DeadLetterStorage.NONE, used.stores().deadLetterTopic(), 1, null))
			.build();
	}

}
