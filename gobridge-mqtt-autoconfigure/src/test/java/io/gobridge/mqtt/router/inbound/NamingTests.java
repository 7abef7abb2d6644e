package io.gobridge.mqtt.router.inbound;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Overlapping filters at brokers that name all of them, one by a copy each, and one of
 * them only.
 */
@ExtendWith(OutputCaptureExtension.class)
class NamingTests extends RouterFixture {

	private static final String WARNING = "leaves some of them out";

	private InboundFlow.OfEpoch epoch;

	private int exact;

	private int wild;

	NamingTests() {
		this.epoch = open(1, false);
	}

	@BeforeEach
	void overlappingRoutes() {
		routes((definition) -> definition);
	}

	private void routes(UnaryOperator<MqttRouteDefinitionBuilder> second) {
		this.routes.clear();
		this.router.start();
		this.epoch = open(1, false);
		route(recording("exact", "h/1").build());
		route(second.apply(recording("wild", "h/+")).build());
		answered(true, true);
	}

	private MqttRouteDefinitionBuilder recording(String id, String topic) {
		return MqttRouteDefinition.builder(id)
			.topic(topic)
			.handler((delivery) -> this.handled.add(id + ":" + new String(delivery.payload(), StandardCharsets.UTF_8)));
	}

	/** The broker answers for all subscriptions. */
	private void answered(boolean asAsked, boolean before) {
		for (WantedSubscription subscription : plan().subscriptions()) {
			this.router.answered(subscription, asAsked, before);
			if (subscription.owners().contains("exact")) {
				this.exact = subscription.identifier();
			}
			else {
				this.wild = subscription.identifier();
			}
		}
	}

	private void accept(String text, int packetId, int... identifiers) {
		this.epoch.accept(delivered("h/1", text, 1), packetId, identifiers);
		runLanes();
	}

	private void aWhileLater() {
		this.loop.advance(NamingEvidence.PATIENCE);
		runLanes();
	}

	@Test
	void whatABrokerLeavesOutIsHandledByEveryRoute(CapturedOutput output) {
		accept("1", 1, this.exact);
		assertThat(this.handled).containsExactly("exact:1");
		assertThat(this.connection.written).as("a copy may still come").isEmpty();
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "wild:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		accept("2", 2, this.exact);
		accept("3", 3, this.wild);
		assertThat(this.handled.subList(2, 6)).containsExactlyInAnyOrder("exact:2", "wild:2", "exact:3", "wild:3");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
		assertThat(output).containsOnlyOnce(WARNING).contains("on 'h/1' did not name ['h/+']");
	}

	@Test
	void whatTheOtherFiltersOfSuchABrokerDeliverIsForThemAlone() {
		accept("1", 1, this.exact);
		aWhileLater();
		this.handled.clear();
		this.epoch.accept(delivered("h/2", "x", 1), 2, new int[] { this.wild });
		runLanes();
		assertThat(this.handled).containsExactly("wild:x");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@Test
	void aBurstWaitsForTheVerdictAndKeepsItsOrder() {
		for (int id = 1; id <= 5; id++) {
			accept("" + id, id, this.exact);
		}
		assertThat(this.connection.written).isEmpty();
		aWhileLater();
		assertThat(this.handled).filteredOn((handled) -> handled.startsWith("wild"))
			.containsExactly("wild:1", "wild:2", "wild:3", "wild:4", "wild:5");
		assertThat(this.handled).hasSize(10);
		assertThat(this.connection.written).hasSize(5);
	}

	@Test
	void aBurstThatFillsTheWindowIsAVerdict() {
		for (int id = 1; id <= 8; id++) {
			accept("" + id, id, this.exact);
		}
		assertThat(this.handled).hasSize(16);
		assertThat(this.connection.written).hasSize(8);
	}

	@Test
	void aCopyForEachFilterIsHandledOnceForEach(CapturedOutput output) {
		accept("1", 1, this.exact);
		accept("1", 2, this.wild);
		assertThat(this.handled).containsExactly("exact:1", "wild:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
		accept("2", 3, this.exact);
		assertThat(this.connection.written).as("nothing is held any more").endsWith("PUBACK 3");
		aWhileLater();
		accept("2", 4, this.wild);
		assertThat(this.handled).containsExactly("exact:1", "wild:1", "exact:2", "wild:2");
		assertThat(output).doesNotContain(WARNING);
	}

	@Test
	void copiesThatOthersComeBetweenAreFound() {
		accept("1", 1, this.exact);
		accept("2", 2, this.exact);
		this.epoch.accept(delivered("h/2", "x", 1), 3, new int[] { this.wild });
		accept("2", 4, this.wild);
		accept("1", 5, this.wild);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "exact:2", "wild:x", "wild:2", "wild:1");
		assertThat(this.connection.written).hasSize(5);
	}

	@Test
	void theSameMessageTwiceFromOneFilterIsNoCopy() {
		accept("on", 1, this.exact);
		accept("on", 2, this.exact);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:on", "exact:on", "wild:on", "wild:on");
	}

	@Test
	void oneCopyThatNamesAllIsHandledOnceForEach(CapturedOutput output) {
		accept("1", 1, this.wild, this.exact);
		assertThat(this.handled).containsExactlyInAnyOrder("exact:1", "wild:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		accept("2", 2, this.exact);
		aWhileLater();
		assertThat(this.handled).as("it was queued before the other subscription").hasSize(3);
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
		assertThat(output).doesNotContain(WARNING);
	}

	@Test
	void aCopyThatComesAfterTheVerdictCorrectsIt(CapturedOutput output) {
		accept("1", 1, this.exact);
		aWhileLater();
		accept("2", 2, this.exact);
		accept("2", 3, this.wild);
		accept("3", 4, this.exact);
		accept("3", 5, this.wild);
		assertThat(this.handled).containsExactlyInAnyOrder("exact:1", "wild:1", "exact:2", "wild:2", "wild:2",
				"exact:3", "wild:3");
		assertThat(this.connection.written).hasSize(5);
		assertThat(output).contains("names every filter of a message again");
	}

	@ParameterizedTest
	@ValueSource(strings = { "qos", "noLocal", "shared" })
	void aCopyThatABrokerMayLeaveOutIsNotMissed(String option) {
		routes((second) -> switch (option) {
			case "qos" -> second.qos(0);
			case "noLocal" -> second.noLocal(true);
			default -> second.group("g");
		});
		accept("1", 1, this.exact);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1");
	}

	@Test
	void whatNoSubscriptionIsGrantedForIsNotMissed() {
		answered(false, true);
		accept("1", 1, this.exact);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void whatWasQueuedBeforeASubscriptionIsNotMissed() {
		retire(this.epoch);
		this.router.start();
		this.epoch = open(2, true);
		this.router.dispatcher().routes(this.routes, plan());
		answered(true, false);
		accept("1", 1, this.exact);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		this.loop.advance(GRACE);
		accept("2", 2, this.exact);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "exact:2", "wild:2");
	}

	@Test
	void aRetainedMessageIsForTheNewSubscriptionAlone() {
		retained("1", 1);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1");
		accept("2", 2, this.exact);
		aWhileLater();
		retained("3", 3);
		assertThat(this.handled).containsExactly("exact:1", "exact:2", "wild:2", "exact:3");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
	}

	private void retained(String text, int packetId) {
		this.epoch.accept(new Retained(delivered("h/1", text, 1)), packetId, new int[] { this.exact });
		runLanes();
	}

	@Test
	void whatComesAgainProvesNothingAndIsNotLost() {
		this.epoch.accept(new Delivered("h/1", "again", 1, true), 1, new int[] { this.exact });
		runLanes();
		aWhileLater();
		assertThat(this.handled).as("its copy may have been acknowledged").containsExactly("exact:again");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		accept("new", 2, this.exact);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:again", "exact:new", "wild:again", "wild:new");
	}

	@Test
	void aFullWindowIsMadeRoomInBeforeSilenceProvesAnything() {
		this.router = router(AckOrder.RECEIVED, 1);
		routes((second) -> second);
		accept("1", 1, this.exact);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1");
		assertThat(this.connection.written).as("the copy may wait for it").containsExactly("PUBACK 1");
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "wild:1");
		accept("2", 2, this.exact);
		assertThat(this.handled).endsWith("exact:2", "wild:2");
	}

	@Test
	void theCopyMayComeWhenTheWindowHasRoomAgain() {
		this.router = router(AckOrder.RECEIVED, 1);
		routes((second) -> second);
		accept("1", 1, this.exact);
		aWhileLater();
		accept("1", 2, this.wild);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "wild:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@Test
	void theCopyMayWaitBehindAWindowSmallerThanOurs() {
		holdBehindAnotherMessage();
		accept("1", 3, this.wild);
		assertThat(this.handled).containsExactly("slow:x", "exact:1", "wild:1");
		assertThat(this.connection.written).hasSize(3);
	}

	@Test
	void silenceIsAVerdictOnceOlderMessagesAreAcknowledged() {
		holdBehindAnotherMessage();
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		aWhileLater();
		assertThat(this.handled).containsExactly("slow:x", "exact:1", "wild:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	private void holdBehindAnotherMessage() {
		route(manual("slow", "s"));
		this.epoch.accept(delivered("s", "x", 1), 1, NONE);
		accept("1", 2, this.exact);
		aWhileLater();
		aWhileLater();
		this.acknowledgments.get(0).acknowledge();
		aWhileLater();
	}

	@Test
	void atQos0SeveralProveIt() {
		for (String text : List.of("1", "2")) {
			this.epoch.accept(delivered("h/1", text, 0), 0, new int[] { this.exact });
			runLanes();
			aWhileLater();
		}
		assertThat(this.handled).containsExactly("exact:1", "exact:2");
		this.epoch.accept(delivered("h/1", "3", 0), 0, new int[] { this.exact });
		runLanes();
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "exact:2", "exact:3", "wild:1", "wild:2", "wild:3");
	}

	@Test
	void atQos2ItIsAnsweredWhenAllHaveIt() {
		this.epoch.accept(delivered("h/1", "1", 2), 7, new int[] { this.exact });
		runLanes();
		assertThat(this.connection.written).isEmpty();
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "wild:1");
		assertThat(this.connection.written).containsExactly("PUBREC 7");
	}

	@Test
	void whatIsHeldWhenTheConnectionEndsComesAgain() {
		accept("1", 1, this.exact);
		retire(this.epoch);
		aWhileLater();
		this.epoch = open(2, true);
		this.epoch.accept(new Delivered("h/1", "1", 1, true), 1, new int[] { this.exact });
		runLanes();
		accept("2", 2, this.exact);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "exact:1", "exact:2", "wild:1", "wild:2");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void whatIsHeldWhenTheSessionStopsIsLeftToTheBroker(boolean all) {
		accept("1", 1, this.exact);
		if (all) {
			this.router.quiesce();
		}
		else {
			this.epoch.quiesce();
		}
		assertThat(this.router.isIdle()).isTrue();
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1");
		assertThat(this.connection.written).isEmpty();
	}

	@Test
	void aRouteThatIsPausedGetsWhatItWasNotNamedFor() {
		this.router.dispatcher().pause(this.routes.get(0));
		accept("1", 1, this.exact);
		this.epoch.accept(delivered("h/1", "2", 1), 2, new int[] { this.wild });
		runLanes();
		assertThat(this.handled).containsExactly("wild:2");
		aWhileLater();
		assertThat(this.handled).containsExactly("wild:2", "wild:1");
		this.router.dispatcher().resume(this.routes.get(0));
		runLanes();
		assertThat(this.handled).containsExactly("wild:2", "wild:1", "exact:2", "exact:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@Test
	void aRouteThatIsGoneBeforeTheVerdictIsNotWaitedFor() {
		accept("1", 1, this.exact);
		this.routes.remove(1);
		this.router.dispatcher().routes(this.routes, plan());
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void anotherBrokerIsJudgedAgain() {
		accept("1", 1, this.exact);
		accept("1", 2, this.wild);
		retire(this.epoch);
		this.epoch = open(2, false);
		answered(true, true);
		accept("2", 3, this.exact);
		aWhileLater();
		assertThat(this.handled).containsExactly("exact:1", "wild:1", "exact:2", "wild:2");
	}

	@Test
	void manyFiltersThatDoNotOverlapAreNeverLookedAt() {
		IntStream.range(0, 20).forEach((i) -> route(automatic("r" + i, "other/" + i + "/+")));
		answered(true, true);
		int identifier = identifier(plan(), "other/7/+");
		this.epoch.accept(delivered("other/7/x", "x", 1), 1, new int[] { identifier });
		runLanes();
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(timers()).containsOnly(GRACE);
	}

	/**
	 * Sent because of a subscription.
	 */
	private record Retained(MqttDelivery of) implements FirstDelivery {

		@Override
		public boolean retained() {
			return true;
		}

		@Override
		public String topic() {
			return this.of.topic();
		}

		@Override
		public byte[] payload() {
			return this.of.payload();
		}

		@Override
		public int qos() {
			return this.of.qos();
		}

		@Override
		public String session() {
			return this.of.session();
		}

	}

}
