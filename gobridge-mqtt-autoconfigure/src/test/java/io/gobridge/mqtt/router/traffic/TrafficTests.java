package io.gobridge.mqtt.router.traffic;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

class TrafficTests {

	private static final int SMALL = 64 << 10;

	private final SteppedClock clock = new SteppedClock();

	private final Traffic traffic = new Traffic(this.clock, new InboundMemory(1));

	@Test
	void aRouteKeepsItsLastHundredMessagesAndTheFirstKibibyteOfEach() {
		start(16 << 20, true);
		RouteTraffic route = this.traffic.add("r");
		IntStream.range(0, 150).forEach((number) -> route.arrived(message("t/" + number, 1, 5000)));

		assertThat(route.recent()).extracting(RecentMessage::topic)
			.containsExactlyElementsOf(IntStream.range(0, 100).mapToObj((back) -> "t/" + (149 - back)).toList());
		assertThat(route.recent().get(0).payload()).hasSize(1024);
		assertThat(route.recent().get(0).payloadSize()).isEqualTo(5000);
	}

	@Test
	void noPayloadIsKeptUnlessItMayBeShown() {
		start(SMALL, false);
		RouteTraffic route = this.traffic.add("r");
		route.arrived(message("t", 1, 10));

		assertThat(route.recent().get(0).payload()).isNull();
	}

	@Test
	void busyRoutesDoNotPushOutAQuietOneAndAllStayWithinTheirBytes() {
		start(1 << 20, true);
		RouteTraffic quiet = this.traffic.add("quiet");
		quiet.arrived(message("first", 1, 10));
		List<RouteTraffic> busy = IntStream.range(0, 50).mapToObj((id) -> this.traffic.add("busy" + id)).toList();
		Random random = new Random(1);
		for (int i = 0; i < 20_000; i++) {
			busy.get(random.nextInt(busy.size())).arrived(message("t", 1, random.nextInt(2000)));
		}
		RouteTraffic late = this.traffic.add("late");
		late.arrived(message("last", 1, 1000));

		assertThat(quiet.recent()).hasSize(1);
		assertThat(late.recent()).hasSize(1);
		assertThat(busy).allSatisfy((route) -> assertThat(route.recent()).isNotEmpty());
		assertThat(busy.stream()
			.flatMap((route) -> route.recent().stream())
			.mapToInt((kept) -> kept.payload().length)
			.sum()).isBetween(1 << 17, 1 << 18);
	}

	@Test
	void aMessageLargerThanThePoolIsNotKept() {
		start(SMALL, true);
		RouteTraffic route = this.traffic.add("r");
		route.arrived(message("t".repeat(60_000), 1, 1));
		route.arrived(message("t", 1, 1));

		assertThat(route.recent()).extracting(RecentMessage::topic).containsExactly("t");
	}

	@Test
	void aFullListKeepsTheSilentTopicAndStillCountsTheKnownOnes() {
		start(SMALL, false);
		RouteTraffic route = this.traffic.add("r");
		route.arrived(message("silent", 1, 1));
		IntStream.range(0, 1000).forEach((number) -> route.arrived(message("t/" + number, 1, 1)));
		route.arrived(message("t/0", 1, 1));

		assertThat(route.topics().stream()).extracting(TopicActivity::topic, TopicActivity::count)
			.contains(tuple("silent", 1L), tuple("t/0", 2L));
		assertThat(route.topics().unlisted()).isPositive().isEqualTo(1001 - route.topics().stream().count());
	}

	@Test
	void aRemovedRouteFreesItsRoom() {
		start(SMALL, false);
		RouteTraffic removed = this.traffic.add("removed");
		IntStream.range(0, 1000).forEach((number) -> removed.arrived(message("t/" + number, 1, 1)));
		this.traffic.remove("removed");
		removed.arrived(message("late", 1, 1));
		RouteTraffic next = this.traffic.add("next");
		IntStream.range(0, 100).forEach((number) -> next.arrived(message("t/" + number, 1, 1)));

		assertThat(this.traffic.of("removed")).isNull();
		assertThat(removed.recent()).isEmpty();
		assertThat(next.topics().stream()).hasSize(100);
	}

	@Test
	void theOutcomeFindsItsMessageAmongIdenticalOnes() {
		start(SMALL, false);
		RouteTraffic route = this.traffic.add("r");
		List<LongConsumer> numbers = new ArrayList<>();
		for (int qos : new int[] { 1, 1, 0, 1, 1 }) {
			numbers.add(route.arrivedForInbox(message("t", qos, 1)));
		}
		numbers.get(0).accept(7);
		numbers.get(1).accept(9);
		numbers.get(2).accept(0);
		numbers.get(3).accept(0);
		route.stored(9).ended(ArrivalOutcome.DEAD_LETTERED);
		route.stored(8).ended(ArrivalOutcome.HANDLED);
		route.stored(7).givenBack();

		assertThat(route.recent()).extracting(RecentMessage::outcome)
			.containsExactly(ArrivalOutcome.PENDING, ArrivalOutcome.LEFT, ArrivalOutcome.DROPPED,
					ArrivalOutcome.DEAD_LETTERED, ArrivalOutcome.PENDING);
	}

	@Test
	void aMessageThatWaitedForTheRouteCountsOnceAndOneOfAnEarlierProcessNever() {
		MqttDelivery old = message("old", 1, 1);
		this.clock.advance(Duration.ofSeconds(1));
		start(SMALL, false);
		MqttDelivery early = message("early", 1, 1);
		RouteTraffic route = this.traffic.add("r");
		MqttDelivery live = message("live", 1, 1);
		route.arrivedForInbox(live).accept(3);
		route.read(1, old);
		route.read(2, early);
		route.read(3, live);
		route.stored(2).ended(ArrivalOutcome.HANDLED);

		assertThat(route.recent()).extracting(RecentMessage::topic, RecentMessage::outcome)
			.containsExactly(tuple("live", ArrivalOutcome.PENDING), tuple("early", ArrivalOutcome.HANDLED));
		assertThat(route.topics().stream()).extracting(TopicActivity::count).containsExactly(1L, 1L);
	}

	@Test
	void withoutARecordingOnlyTheLastTimeIsKept() {
		this.traffic.start();
		RouteTraffic route = this.traffic.add("r");

		assertThat(route.arrived(message("t", 1, 1))).isSameAs(Arrival.NONE);
		assertThat(route.lastReceivedAt()).isEqualTo(this.clock.now().truncatedTo(ChronoUnit.MILLIS));
		assertThat(route.topics().stream()).isEmpty();
	}

	private void start(long bytes, boolean payloads) {
		this.traffic.record(new Recording(bytes, payloads));
		this.traffic.start();
	}

	private MqttDelivery message(String topic, int qos, int size) {
		return new StoredDelivery(topic, new byte[size], qos, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "default", this.clock.now());
	}

}
