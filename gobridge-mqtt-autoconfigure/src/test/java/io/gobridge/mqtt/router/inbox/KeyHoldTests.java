package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.session.Degradation.Reason;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests held keys: order keys (here, topics) whose messages wait behind a failed message.
 * Those messages stay in the inbox, and come back in order.
 */
class KeyHoldTests extends KeyHoldFixture {

	private final List<RoutedDelivery> calls = new ArrayList<>();

	@BeforeEach
	void failOneTopic() {
		this.failing.add("bad");
	}

	@Override
	public long maxSize() {
		return 1 << 20;
	}

	@Test
	void heldKeyLeavesTheWindowToOthersAndComesBackInOrder() {
		deploy(holding("route"));
		publish("bad", numbers(3 * WINDOW));
		publish("good", "g");
		assertThat(this.handled).containsExactly("g");
		assertThat(this.holds.get("bad").key()).isEqualTo("bad");
		assertThat(this.holds.get("bad").waiting()).isEqualTo(3 * WINDOW);
		this.handled.clear();
		recover("bad");
		assertThat(this.handled).containsExactly(numbers(3 * WINDOW));
		assertThat(this.holds.get("bad").isVoid()).isFalse();
	}

	@Test
	void nothingIsHeldUnlessFailuresAreIsolated() {
		this.isolate = false;
		deploy(holding("route"));
		publish("bad", "1");
		assertThat(this.holds).containsEntry("bad", null);
	}

	@Test
	void resumedMessageKeepsItsCountsAndStateAndIsNoDuplicate() {
		deploy(deciding("route", this.calls::add));
		publish("a", "1");
		this.calls.get(0).beginProbe();
		hold(this.calls.get(0));
		recover("a");
		RoutedDelivery again = this.calls.get(1);
		assertThat(again.attempts()).isEqualTo(2);
		assertThat(again.probes()).isEqualTo(1);
		assertThat(again.settlement().progress().heldWith()).isEqualTo("state of 1");
		assertThat(again.delivery().duplicate()).isFalse();
	}

	@Test
	void resumedMessageComesAheadOfTheBacklogOfAFullWindow() {
		deploy(deciding("route", this.calls::add));
		publish("a", "held");
		hold(this.calls.remove(0));
		publish("b", numbers(2 * WINDOW));
		recover("a");
		assertThat(this.calls).hasSize(WINDOW + 1).last().extracting(KeyHoldFixture::text).isEqualTo("held");
	}

	@Test
	void messagesThatFailInAnyOrderComeBackOldestFirstWithTheirOwnState() {
		deploy(deciding("route", this.calls::add));
		publish("a", "1", "2", "3");
		ParkedMessages hold = hold(this.calls.get(2));
		assertThat(hold(this.calls.get(0))).isSameAs(hold);
		this.calls.get(1).acknowledge();
		this.calls.clear();
		publish("a", "4");
		recover("a");
		assertThat(this.calls).extracting((call) -> text(call) + ": " + call.settlement().progress().heldWith())
			.containsExactly("1: state of 1", "3: state of 3", "4: null");
	}

	@Test
	void backlogAndOldestArrivalIncludeHeldMessages() {
		deploy(holding("route"));
		publish("bad", "1", "2");
		settle();
		Instant oldest = backlog("route").oldest();
		pass(Duration.ofSeconds(3));
		publish("good", "g");
		settle();
		assertThat(backlog("route").messages()).isEqualTo(2);
		assertThat(this.router.oldestArrival()).contains(oldest);
		assertThat(this.router.isIdle()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void nextProcessBeginsWithTheOldestHeldMessageAndRepeatsNothing(boolean crash) throws IOException {
		deploy(holding("route"));
		for (String number : numbers(20)) {
			publish("bad", number);
			publish("good", "g");
		}
		if (crash) {
			crash();
		}
		stop();
		assertThat(this.holds.get("bad").isVoid()).isTrue();
		this.handled.clear();
		this.failing.clear();
		this.formerly.put("renamed", List.of("route"));
		deploy(holding("renamed"));
		assertThat(this.handled).containsExactly(numbers(20));
	}

	@Test
	void removedRouteEndsAtOnceAndLeavesItsHeldMessagesToTheNext() {
		deploy();
		this.registry.register(holding("route").build());
		applyRoutes();
		publish("bad", "1", "2");
		AtomicInteger voided = new AtomicInteger();
		this.holds.get("bad").whenVoid(voided::incrementAndGet);
		RouteRegistration removed = this.routes.get(0);
		this.registry.unregister("route");
		applyRoutes();
		work();
		assertThat(isDrained(removed)).isTrue();
		assertThat(voided).hasValue(1);
		this.failing.clear();
		this.registry.register(holding("route").build());
		applyRoutes();
		settle();
		assertThat(this.handled).containsExactly("1", "2");
	}

	@Test
	void pausedRouteGetsAResumedKeyWhenItContinues() {
		deploy(holding("route"));
		publish("bad", "1", "2", "3");
		pauseRoute(this.routes.get(0));
		recover("bad");
		assertThat(this.handled).isEmpty();
		resumeRoute(this.routes.get(0));
		work();
		assertThat(this.handled).containsExactly("1", "2", "3");
	}

	@Test
	void fewHeldMessagesPinNoSegmentsAndAreFoundAfterTheirRewrite() {
		deploy(holding("route"));
		for (String number : numbers(30)) {
			publish("bad", number);
			publish("good", "g" + " ".repeat(100_000));
			settle();
		}
		settle();
		assertThat(this.handled).hasSize(30);
		assertThat(this.router.inbox().bytes()).isLessThan(200_000);
		this.handled.clear();
		recover("bad");
		assertThat(this.handled).containsExactly(numbers(30));
	}

	@Test
	void holdOfADamagedMessageBecomesVoidAndItsKeyContinues() throws IOException {
		deploy(holding("route"));
		publish("bad", "to be damaged", "intact");
		pass(Duration.ofSeconds(2));
		try (Stream<Path> files = Files.list(inbox())) {
			Path segment = files.filter((file) -> file.toString().endsWith(".inbox")).findFirst().orElseThrow();
			Files.writeString(segment, Files.readString(segment, StandardCharsets.ISO_8859_1).replace("to be", "it is"),
					StandardCharsets.ISO_8859_1);
		}
		recover("bad");
		settle();
		assertThat(this.handled).containsExactly("intact");
		assertThat(this.holds.get("bad").isVoid()).isTrue();
		assertThat(reported(Reason.INBOX_DAMAGED)).isNotEmpty();
	}

	@Test
	void holdOfAnExpiredMessageBecomesVoidAndItsKeyContinues() {
		deploy(holding("route"));
		open(2, true).accept(new StoredDelivery("bad", new byte[1], 1, false, false, null, null, null,
				Duration.ofSeconds(2), false, UserProperties.empty(), List.of(), "test", this.clock.now()), 1, NONE);
		work();
		publish("bad", "lasting");
		pass(Duration.ofSeconds(3));
		recover("bad");
		assertThat(this.handled).containsExactly("lasting");
		assertThat(this.holds.get("bad").isVoid()).isTrue();
	}

	@Test
	void wholeRouteWaitsAtTheBoundAndSaysSo() {
		// So many sessions that a route gets only 4 KB to track held messages, too little
		// for 100.
		this.sessions = (int) (Runtime.getRuntime().maxMemory() / 8 / 4096);
		deploy(holding("route"));
		publish("bad", numbers(100));
		publish("good", "g");
		settle();
		assertThat(this.handled).isEmpty();
		assertThat(reported(Reason.HOLD_LIMIT)).containsExactly("route");
		recover("bad");
		settle();
		assertThat(this.handled).contains("g").filteredOn((text) -> !text.equals("g")).containsExactly(numbers(100));
		assertThat(reported(Reason.HOLD_LIMIT)).isEmpty();
	}

	private static String[] numbers(int count) {
		return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
	}

}
