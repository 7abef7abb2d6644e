package io.gobridge.mqtt.application.routes;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests replacing a route's topic filter when Mosquitto still has messages queued for the
 * old filter, or disconnects because of that filter.
 */
@Tag("slow")
@Timeout(120)
@EnabledIfMosquitto
class DroppedFilterOnMosquittoTests extends PanelFixture {

	@Tag("promise")
	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void brokersQueueOfADroppedFilterReachesTheNewVersion(String protocol) {
		String[] texts = IntStream.range(0, 50).mapToObj(Integer::toString).toArray(String[]::new);
		// Without an inbox, the pause leaves the messages beyond the Receive Maximum in
		// the broker's queue.
		application("none", "session.protocol=" + protocol, "session.receive-maximum=20").run((context) -> {
			routes(context).register(route("a", "old").build()).join();
			routes(context).pause("a");
			publish("old", texts);
			routes(context).replace(route("a", "new").build()).join();
			publish("old", "unsubscribed");
			routes(context).resume("a");
			assertThat(handledUntilNow("a", "new")).containsExactly(texts);
		});
	}

	@Test
	void sessionRecoversOnceAFilterThatEndsTheConnectionIsCorrected() {
		// Uses MQTT 3.1.1, since in MQTT 5 Mosquitto's reason code would delay each
		// reconnect by 15 s or more.
		application("resilient", "session.protocol=3.1.1", "router.unmatched-grace=1s").run((context) -> {
			routes(context).register(route("a", "site/\t1").build());
			await().until(() -> engine(context).session().snapshot().epoch() > 1);
			routes(context).replace(route("a", "site/1").build());
			await().atMost(Duration.ofMinutes(1))
				.until(() -> engine(context).reconciler().snapshot().recorded().equals(List.of("site/1"))
						&& engine(context).session().state() == SessionState.ACTIVE);
			publish("site/1", "1");
			assertThat(handledUntilNow("a", "site/1")).containsExactly("1");
		});
	}

}
