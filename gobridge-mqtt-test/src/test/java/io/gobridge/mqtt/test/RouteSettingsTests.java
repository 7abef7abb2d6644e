package io.gobridge.mqtt.test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.ContextConfiguration;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@link MqttRouteTester} with de-duplication, outages and an inbox, and without a
 * database.
 */
@MqttTest(properties = { "gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.routes.readings.content-encoding=gzip" })
@ContextConfiguration(classes = RouteSettingsTests.Meters.class)
class RouteSettingsTests {

	@Autowired
	private MqttRouteTester tester;

	@Autowired
	private Meters meters;

	@BeforeEach
	void reset() {
		this.meters.stored.clear();
		this.meters.outages.set(0);
	}

	@RepeatedTest(2)
	void deduplicationKeysAreKeptUntilTheTestMethodEnds() {
		assertThat(this.tester.send("readings", "{\"id\":1}").outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(this.tester.send("readings", "{\"id\":1}").outcome()).isEqualTo(Outcome.DUPLICATE);
		assertThat(this.tester.send("readings", "{\"id\": 1}").deadLetters())
			.extracting((letter) -> letter.metadata().code())
			.containsExactly(DeadLetterCode.KEY_REUSED);
		assertThat(this.tester.send("readings", "{}").deadLetters()).extracting((letter) -> letter.metadata().code())
			.containsExactly(DeadLetterCode.KEY_MISSING);
		assertThat(this.meters.stored).containsExactly(1);
	}

	@Test
	void payloadsAreInflated() throws IOException {
		ByteArrayOutputStream payload = new ByteArrayOutputStream();
		try (GZIPOutputStream gzip = new GZIPOutputStream(payload)) {
			gzip.write("{\"id\":1}".getBytes(StandardCharsets.UTF_8));
		}
		assertThat(this.tester.send(TestMessage.to("readings").payload(payload.toByteArray())).outcome())
			.isEqualTo(Outcome.HANDLED);
		assertThat(this.meters.stored).containsExactly(1);
	}

	@Test
	void withAnInboxAnOutageIsWaitedOutUnlessTheRouteDropsFailures() {
		this.meters.outages.set(4);
		assertThat(this.tester.send("readings", "{\"id\":1}").outcome()).isEqualTo(Outcome.HANDLED);
		this.meters.outages.set(4);
		assertThat(this.tester.send("dropping", "{\"id\":2}").outcome()).isEqualTo(Outcome.DROPPED);
		assertThat(this.meters.stored).containsExactly(1);
	}

	@Test
	void aMessageThatStillWaitsDoesNotReachTheNextTest() {
		assertThat(this.tester.send(TestMessage.to("readings").payload("{\"id\":-1}"), Duration.ofMillis(50)).outcome())
			.isEqualTo(Outcome.UNSETTLED);
		MqttRouteResult next = this.tester.send("readings", "{\"id\":2}");
		assertThat(next.outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(next.deadLetters()).isEmpty();
		assertThat(this.meters.stored).containsExactly(2);
	}

	@Test
	void theOutageTimeoutIsShorterThanTheTestersSendTimeout(@Autowired MqttProperties properties) {
		assertThat(properties.getRoute().getOutageTimeout()).hasSeconds(5);
	}

	record Reading(Integer id) {
	}

	static class Meters {

		final List<Integer> stored = new CopyOnWriteArrayList<>();

		final AtomicInteger outages = new AtomicInteger();

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload.id")
		@MqttRoute(id = "dropping", topic = "dropping", onFailure = OnFailure.DROP)
		void store(Reading reading) throws ConnectException {
			if (reading.id() < 0 || this.outages.getAndDecrement() > 0) {
				throw new ConnectException("Connection refused");
			}
			this.stored.add(reading.id());
		}

	}

}
