package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics.Shed;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that QoS 0 messages in the inbox are treated like QoS 1 messages. A "live" route
 * is one whose QoS 0 messages bypass the inbox.
 */
@ExtendWith(OutputCaptureExtension.class)
class InboxQos0Tests extends InboxQos0Fixture {

	private static final int MANY = 50;

	@Test
	void burstIsHandledWholeAndInOrderWithQos1() {
		deploy(running("r", "a"));
		for (int number = 0; number < MANY; number++) {
			if (number % 10 == 9) {
				receive("a", Integer.toString(number));
			}
			else {
				receiveQos0("a", Integer.toString(number));
			}
		}
		settle();
		assertThat(this.handled).isEqualTo(numbersOf("r", MANY));
		assertThat(this.connection.written).hasSize(MANY / 10);
	}

	@Test
	void handlerSeesQos0AlsoAfterACrash() throws IOException {
		deploy(paused("r", "a"));
		receiveQos0("a", "1");
		publish("a", "2");
		crash();
		deploy(running("r", "a").qos(0).handler((delivery) -> this.handled.add("QoS " + delivery.qos())));
		assertThat(this.handled).containsExactly("QoS 0", "QoS 1");
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void routeOverridesTheSession(int ofSession) {
		this.settings = new RouterSettings.Inbox(true, SIZE, false, ofSession, false);
		this.inboxMinQos.put((ofSession == 0) ? "live" : "stored", 1 - ofSession);
		deploy(running("live", "a"), running("stored", "a"));
		receiveQos0("a", numbers(MANY));
		settle();
		assertThat(this.handled).filteredOn((call) -> call.startsWith("stored")).isEqualTo(numbersOf("stored", MANY));
		assertThat(this.handled).filteredOn((call) -> call.startsWith("live")).isEqualTo(numbersOf("live", 4));
		assertThat(shed(Shed.LANE_FULL)).isEqualTo(MANY - 4);
	}

	@Test
	void warningOfALiveRouteNamesTheKeyThatKeepsItLive(CapturedOutput output) {
		this.settings = new RouterSettings.Inbox(true, SIZE, false);
		this.inboxMinQos.put("own", 1);
		deploy(running("own", "a"), running("other", "a"));
		receiveQos0("a", numbers(MANY));
		assertThat(output).contains("set gobridge.mqtt.routes[own].inbox-min-qos=0", "inbox.min-qos=0")
			.doesNotContain("subscribe at QoS 1");
	}

	@Test
	void messagesOfAPausedLiveRouteStayOutOfTheInbox() {
		this.inboxMinQos.put("live", 1);
		deploy(paused("live", "a"));
		receiveQos0("a", "0", "1");
		settle();
		assertThat(Objects.requireNonNull(this.router.inbox()).bytes()).isZero();
		resumeRoute(this.routes.get(0));
		settle();
		assertThat(this.handled).isEqualTo(numbersOf("live", 2));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void messagesWaitForTheirRoute(boolean covered) {
		deploy(running("other", "b"));
		wanted(covered ? "a" : "c");
		receiveQos0("a", numbers(MANY));
		settle();
		this.registry.register(running("r", "a").build());
		applyRoutes();
		receiveQos0("a", Integer.toString(MANY));
		settle();
		assertThat(this.handled).isEqualTo(numbersOf("r", MANY + 1));
	}

	@Test
	void messagesThatNobodyWantsAreDroppedAfterTheGraceWindow() {
		deploy(running("other", "b"));
		receiveQos0("a", "1");
		pass(GRACE.plusSeconds(2));
		assertThat(this.orphans).containsExactly("a");
		assertThat(Objects.requireNonNull(this.router.inbox()).unrouted()).isZero();
	}

	@Test
	void stopStoresWhatWasReadAndDoesNotWaitForMore() {
		deploy(running("r", "a"));
		receiveQos0("a", "0");
		this.router.quiesce();
		receiveQos0("a", "1");
		epoch().quiesce();
		receiveQos0("a", "2");
		assertThat(this.router.isIdle()).isTrue();
		deploy(running("r", "a"));
		assertThat(this.handled).isEqualTo(numbersOf("r", 3));
	}

	@Test
	void messagesThatComeWhileAConnectionEndsAreStoredUnlessTheRouteIsLive() {
		this.inboxMinQos.put("live", 1);
		deploy(running("r", "a"), running("live", "b"));
		epoch().quiesce();
		receiveQos0("a", "0");
		receiveQos0("b", "0");
		settle();
		assertThat(this.handled).containsExactly("r:0");
		assertThat(shed(Shed.CLOSING)).isOne();
	}

	@Test
	void messageThatComesAfterTheStopIsCounted() {
		deploy(running("r", "a"));
		this.router.stop();
		receiveQos0("a", "0");
		work();
		assertThat(shed(Shed.CLOSING)).isOne();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void backlogGoesFirstAfterTheKeyWasRemoved(boolean inboxStaysOn) {
		deploy(paused("r", "a"));
		receiveQos0("a", numbers(MANY));
		this.settings = new RouterSettings.Inbox(inboxStaysOn, SIZE, false);
		start(running("r", "a"));
		receiveQos0("a", Integer.toString(MANY));
		settle();
		assertThat(this.handled).isEqualTo(numbersOf("r", MANY + 1));

		receiveQos0("a", "live");
		runLanes();
		assertThat(this.handled).endsWith("r:live");
		stop();
		assertThat(inbox().resolve("has-qos0")).doesNotExist();
	}

	@Test
	void withoutTheKeyQos0OvertakesABacklogOfQos1() {
		this.settings = new RouterSettings.Inbox(true, SIZE, false);
		deploy(paused("r", "a"));
		publish("a", "old");
		start(running("r", "a"));
		receiveQos0("a", "live");
		settle();
		assertThat(this.handled).containsExactly("r:live", "r:old");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void stopOrRemovalDuringAnOutageLeavesTheMessageInTheInbox(boolean stops) {
		// Use real threads, because the wait for an outage blocks a thread between
		// probes.
		List<Thread> threads = new CopyOnWriteArrayList<>();
		this.executor = (lane) -> {
			Thread thread = new Thread(lane);
			thread.start();
			threads.add(thread);
		};
		deploy();
		this.registry.register(running("r", "a").onOutage(OnOutage.WAIT).handler((delivery) -> {
			throw new ConnectException("Connection refused");
		}).build());
		applyRoutes();
		receiveQos0("a", "0", "1");
		work();
		await().until(() -> !reported(Reason.OUTAGE).isEmpty());
		if (stops) {
			this.router.quiesce();
		}
		else {
			this.registry.unregister("r");
			applyRoutes();
		}
		await().pollInSameThread().until(() -> {
			settle();
			return reported(Reason.OUTAGE).isEmpty() && threads.stream().noneMatch(Thread::isAlive);
		});
		this.executor = this.lanes::add;
		deploy(running("r", "a"));
		assertThat(this.handled).isEqualTo(numbersOf("r", 2));
	}

	@Test
	void deadLettersWaitForTheirStore() {
		HeldDeadLetters store = new HeldDeadLetters();
		this.deadLetters = store;
		deploy(running("r", "a").ackMode(AckMode.MANUAL)
			.onFailure(OnFailure.DEAD_LETTER)
			.handler((delivery, acknowledgment) -> acknowledgment.reject("bad")));
		receiveQos0("a", "0");
		settle();
		store.fail(0);
		pass(Duration.ofSeconds(3));
		store.complete(1);
		settle();
		assertThat(this.deadLettered).singleElement().satisfies((letter) -> assertThat(letter.qos()).isZero());
	}

	@Test
	void redeliveryComesFromTheInbox() {
		AtomicBoolean first = new AtomicBoolean(true);
		List<Boolean> duplicates = new ArrayList<>();
		deploy(running("r", "a").ackMode(AckMode.MANUAL).handler((delivery, acknowledgment) -> {
			duplicates.add(delivery.duplicate());
			if (first.getAndSet(false)) {
				acknowledgment.redeliver();
			}
			else {
				acknowledgment.acknowledge();
			}
		}));
		receiveQos0("a", "0");
		pass(Duration.ofSeconds(3));
		assertThat(duplicates).containsExactly(false, true);
	}

	@Test
	void messageThatIsNotAcknowledgedByHandComesAgainAfterARestart() {
		deploy(running("r", "a").ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> this.acknowledgments.add(acknowledgment)));
		receiveQos0("a", "0", "1");
		settle();
		this.acknowledgments.get(1).acknowledge();
		deploy(running("r", "a"));
		assertThat(this.handled).containsExactly("r:0");
	}

}
