package io.gobridge.mqtt.topology;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.runtime.ThreadShortage;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionDegradedEvent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests applications that cannot start a thread for a while. */
@EnabledIfMosquitto
@Tag("slow")
class ThreadShortageTests extends SiteFixture {

	private static final int ROUTES = 20;

	@AutoClose
	private final MosquittoBroker mosquitto = MosquittoBroker.run();

	@AutoClose
	private final PlainClient device = PlainClient.connect(this.mosquitto.port());

	private final ThreadShortage shortage = new ThreadShortage();

	private final Set<String> failed = ConcurrentHashMap.newKeySet();

	private volatile boolean down;

	@AfterEach
	void endShortage() {
		this.shortage.close();
	}

	@Tag("promise")
	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void routesThatMeetAnOutageWithoutNewThreadsHandleEveryMessageOnceAndInOrder(String preset) {
		List<MqttSessionDegradedEvent> events = new CopyOnWriteArrayList<>();
		this.answer = this::provideMeters;
		RunningTopology instance = subscribed(start(with(preset).customize((builder) -> builder.listeners((event) -> {
			if (event instanceof MqttSessionDegradedEvent degraded) {
				events.add(degraded);
			}
		}))), "meters");
		publishToEachRoute(1);
		await().until(() -> this.handled.size() == ROUTES);
		// The outage's event must find no thread.
		await().until(() -> threads("gobridge-mqtt-").stream()
			.noneMatch((thread) -> thread.getName().matches(".*-(events|callers).*")));
		events.clear();
		this.shortage.begin();
		this.down = true;
		publishToEachRoute(2);
		await().until(() -> !this.failed.isEmpty());
		this.shortage.awaitRetries();
		publishToEachRoute(3);
		assertThat(events).isEmpty();

		this.shortage.close();
		await().until(() -> this.failed.size() == ROUTES && !events.isEmpty());
		this.down = false;
		publishToEachRoute(4);
		await().until(() -> this.handled.size() >= 4 * ROUTES);
		for (int i = 0; i < ROUTES; i++) {
			String prefix = "m" + i + ":";
			assertThat(this.handled).filteredOn((text) -> text.startsWith(prefix))
				.containsExactly(prefix + 1, prefix + 2, prefix + 3, prefix + 4);
		}
		await().until(manager(instance).session("meters")::state, SessionState.ACTIVE::equals);
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aRefreshThatChangesSessionsWithoutNewThreadsCompletesOnceThereAreSome(String preset) {
		site("changed", this.mosquitto.url());
		site("removed", this.mosquitto.url());
		RunningTopology instance = subscribed(start(with(preset)), "changed", "removed");
		this.shortage.begin();
		site("changed", this.mosquitto.url(), "session.keep-alive", "17s");
		site("added", this.mosquitto.url());
		this.sites.remove("removed");
		CompletableFuture<Void> refresh = instance.refresh();
		this.shortage.awaitRetries();
		assertThat(refresh).isNotDone();

		this.shortage.close();
		assertThat(refresh).succeedsWithin(Duration.ofSeconds(60));
		subscribed(instance, "changed", "added");
		// A refresh does not wait for a removed session to stop.
		await().untilAsserted(() -> assertThat(sessions(instance)).containsExactlyInAnyOrder("changed", "added"));
		this.device.publish("t/1", 1, "1");
		awaitHandled("changed:1", "added:1");
	}

	private void provideMeters(MqttTopology topology) {
		topology.session("meters", (keys) -> keys.put("url", this.mosquitto.url()));
		for (int i = 0; i < ROUTES; i++) {
			String id = "m" + i;
			topology.route(id, (route) -> route.session("meters").topic(id).handler(String.class, (text, context) -> {
				if (this.down) {
					this.failed.add(id);
					throw new SQLException("Connection refused", "08001");
				}
				this.handled.add(id + ":" + text);
			}));
		}
	}

	private void publishToEachRoute(int number) {
		for (int i = 0; i < ROUTES; i++) {
			this.device.publish("m" + i, 1, String.valueOf(number));
		}
	}

}
