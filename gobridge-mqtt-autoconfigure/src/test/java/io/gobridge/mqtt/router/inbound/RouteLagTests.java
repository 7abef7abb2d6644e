package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;

import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.inbox.InboxRouterFixture;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A route whose oldest message in the inbox is older than its {@code max-lag}. */
class RouteLagTests extends InboxRouterFixture {

	private static final int ROUTES = Integer.getInteger("lag.routes", 30);

	private int packetId;

	@BeforeEach
	void limit() {
		this.maxLag = Duration.ofSeconds(10);
	}

	@Override
	public void deploy(MqttRouteDefinitionBuilder... declared) {
		super.deploy(declared);
		this.router.lag().start();
	}

	@Test
	void degradesBeyondTheLimitAndRecovers() {
		deploy(paused("slow", "t"), running("quick", "t"));
		arrive();
		pass(Duration.ofSeconds(9));
		assertThat(reported(Reason.ROUTE_LAG)).isEmpty();
		pass(Duration.ofSeconds(2));
		assertThat(this.degradations.current()).singleElement()
			.extracting(Degradation::text)
			.asString()
			.contains("route 'slow'", "11 s ago", "max-lag is 10 s", "resume it", "runbooks.md#route-lag");
		this.router.dispatcher().resume(this.routes.get(0));
		pass(Duration.ofSeconds(2));
		assertThat(this.handled).contains("slow:1");
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void hasNoLimitByDefault() {
		this.maxLag = null;
		deploy(paused("slow", "t"));
		arrive();
		this.loop.advance(Duration.ofMinutes(17));
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void countsTheTimeBeforeARestart() {
		deploy(paused("slow", "t"));
		arrive();
		pass(Duration.ofSeconds(11));
		this.router.lag().stop();
		assertThat(reported(Reason.ROUTE_LAG)).isEmpty();
		deploy(paused("slow", "t"));
		pass(Duration.ofSeconds(1));
		assertThat(reported(Reason.ROUTE_LAG)).containsExactly("slow");
	}

	@Test
	void aStepForwardOfTheClockIsNoLag() {
		deploy(paused("slow", "t"));
		arrive();
		this.clock.setWrong(Duration.ofHours(1));
		pass(Duration.ofSeconds(9));
		assertThat(reported(Reason.ROUTE_LAG)).isEmpty();
		pass(Duration.ofSeconds(2));
		assertThat(reported(Reason.ROUTE_LAG)).containsExactly("slow");
	}

	@Test
	void aStepBackOfTheClockDoesNotHideTheLag() {
		deploy(paused("slow", "t"));
		arrive();
		this.clock.setWrong(Duration.ofHours(-1));
		pass(Duration.ofSeconds(12));
		assertThat(reported(Reason.ROUTE_LAG)).containsExactly("slow");
	}

	@Test
	void manyRoutesShareAReport() {
		deploy(IntStream.range(0, ROUTES)
			.mapToObj((number) -> paused("r" + number, "t" + number))
			.toArray(MqttRouteDefinitionBuilder[]::new));
		IntStream.range(0, ROUTES).forEach((number) -> arrive("t" + number));
		pass(Duration.ofSeconds(12));
		assertThat(this.degradations.current()).hasSize(21)
			.anyMatch((lag) -> lag.problem().startsWith((ROUTES - 20) + " more routes"));
	}

	private void arrive() {
		arrive("t");
	}

	private void arrive(String topic) {
		epoch().accept(new Arrival(topic, this.clock.now()), ++this.packetId, NONE);
		work();
	}

	private record Arrival(String topic, Instant receivedAt) implements FirstDelivery {

		@Override
		public byte[] payload() {
			return new byte[] { '1' };
		}

	}

}
