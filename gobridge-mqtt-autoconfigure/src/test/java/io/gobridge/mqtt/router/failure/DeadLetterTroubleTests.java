package io.gobridge.mqtt.router.failure;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RouterStatistics.DeadLetterOutcome;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Stores that are full, that refuse, and that will never take a record: nothing is asked
 * without end, what can go on goes on, and somebody is told once.
 */
class DeadLetterTroubleTests extends RouterFixture {

	private final Store store = new Store();

	private final Store other = new Store();

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	private final Logger logger = (Logger) LoggerFactory.getLogger("io.gobridge.mqtt");

	@BeforeEach
	void withStore() {
		this.log.start();
		this.logger.addAppender(this.log);
		withReserve(null);
	}

	@AfterEach
	void withoutAppender() {
		this.logger.detachAppender(this.log);
	}

	private void withReserve(@Nullable Store reserve) {
		this.deadLetters = this.store;
		this.reserve = reserve;
		this.router = router(AckOrder.RECEIVED, 8);
		this.routes.clear();
		route(failing());
	}

	private MqttRouteDefinition failing() {
		return failing("r", "a/#", OnFailure.DEAD_LETTER, new MqttConversionException("not JSON"));
	}

	private static StoreException refusal(StoreException.Kind kind) {
		return new StoreException(kind, "at home", "says no", "Ask for more.", null);
	}

	private InboundFlow.OfEpoch fail(InboundFlow.OfEpoch epoch, int packetId, String payload) {
		epoch.accept(delivered("a/1", payload, 1), packetId, NONE);
		runLanes();
		return epoch;
	}

	@Test
	void aFullStoreDegradesTheSessionUntilAWriteSucceeds() {
		this.store.refusal = refusal(StoreException.Kind.FULL);
		fail(open(1, false), 1, "x");
		this.loop.advance(Duration.ofMinutes(5));
		assertThat(this.degradations.current()).singleElement().satisfies((degradation) -> {
			assertThat(degradation.reason()).isEqualTo(Degradation.Reason.DEAD_LETTERS);
			assertThat(degradation.problem()).contains("The store at home says no");
			assertThat(degradation.remedy()).contains("Ask for more.");
		});
		assertThat(this.connection.written).isEmpty();
		assertThat(lines("is degraded")).as("one line, however often it is tried").hasSize(1);
		this.store.refusal = null;
		this.loop.advance(Duration.ofSeconds(5));
		assertThat(this.degradations.current()).isEmpty();
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void aStoreThatWorksAgainEndsTheTroubleAlsoWithoutAnotherDeadLetter() {
		this.store.refusal = refusal(StoreException.Kind.FULL);
		open(1, false).accept(delivered("a/1", "x", 0), 0, NONE);
		runLanes();
		this.loop.advance(Duration.ofMinutes(5));
		assertThat(this.degradations.current()).hasSize(1);
		assertThat(this.store.asked).as("nobody waits for it at QoS 0").isOne();
		assertThat(this.store.probes).as("asked every five seconds in the end").isBetween(60, 63);
		this.store.refusal = null;
		this.loop.advance(Duration.ofSeconds(5));
		assertThat(this.degradations.current()).isEmpty();
		int probes = this.store.probes;
		this.loop.advance(Duration.ofMinutes(10));
		assertThat(this.store.probes).isEqualTo(probes);
		assertThat(this.router.statistics().count(Event.STORE_FAILED)).isOne();
	}

	@Test
	void aFullStoreThatAnswersProbesStaysReportedWhileARecordWaits() {
		this.store.refusal = refusal(StoreException.Kind.FULL);
		this.store.answersProbes = true;
		fail(open(1, false), 1, "x");
		Instant since = this.degradations.current().get(0).since();
		this.loop.advance(Duration.ofMinutes(1));
		assertThat(this.degradations.current()).extracting(Degradation::since).containsExactly(since);
	}

	@Test
	void aStoreThatRefusesIsNotTakenForOneThatWorks() {
		this.store.refusal = refusal(StoreException.Kind.REFUSED);
		fail(open(1, false), 1, "x");
		this.loop.advance(Duration.ofMinutes(5));
		assertThat(this.degradations.current()).hasSize(1);
		assertThat(this.store.probes).isZero();
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void ofARecordThatIsTooLargeAsMuchIsKeptAsFits() {
		this.store.room = 600;
		String payload = "é".repeat(500);
		fail(open(1, false), 1, payload);
		DeadLetter kept = this.store.kept.get(0);
		assertThat(kept.isCut()).isTrue();
		assertThat(kept.metadata().payloadSize()).isEqualTo(1000);
		assertThat(kept.delivery().payload()).hasSizeBetween(300, 600);
		assertThat(payload).startsWith(text(kept));
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.degradations.current()).isEmpty();
		assertThat(this.router.statistics().deadLetterCount("r", DeadLetterOutcome.SHORTENED)).isOne();
	}

	private static String text(DeadLetter letter) {
		return new String(letter.delivery().payload(), StandardCharsets.UTF_8);
	}

	@Test
	void theTextOfAnExceptionIsCutBeforeThePayload() {
		this.routes.clear();
		route(failing("r", "a/#", OnFailure.DEAD_LETTER, new MqttConversionException("no ".repeat(1000))));
		this.store.room = 600;
		fail(open(1, false), 1, "short");
		assertThat(this.store.kept).singleElement().satisfies((letter) -> {
			assertThat(letter.isCut()).isFalse();
			assertThat(letter.metadata().exceptionMessage()).hasSizeLessThan(300).startsWith("no no");
		});
	}

	@Test
	void whatTheStoreWillNeverTakeGoesWholeToTheReserve() {
		withReserve(this.other);
		this.store.refusal = refusal(StoreException.Kind.REFUSED);
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 1; i <= 6; i++) {
			fail(epoch, i, "message " + i);
		}
		assertThat(this.other.kept).hasSize(6);
		assertThat(this.connection.written).hasSize(6);
		assertThat(this.store.asked).as("a store that refuses and refuses is left alone for a while").isEqualTo(3);
		assertThat(this.degradations.current()).singleElement()
			.satisfies((degradation) -> assertThat(degradation.remedy()).contains("embedded store"));
		assertThat(this.router.statistics().deadLetterCount("r", DeadLetterOutcome.DIVERTED)).isEqualTo(6);
		this.store.refusal = null;
		this.loop.advance(Duration.ofMinutes(1));
		fail(epoch, 7, "message 7");
		assertThat(this.store.kept).hasSize(1);
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void aRecordThatNoSizeHelpsGoesWholeToTheReserve() {
		withReserve(this.other);
		this.store.room = -1;
		fail(open(1, false), 1, "x".repeat(1000));
		assertThat(this.other.kept).singleElement()
			.satisfies((letter) -> assertThat(letter.delivery().payload()).hasSize(1000));
		assertThat(this.store.asked).isLessThan(10);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void withoutAReserveItIsLeftToTheBrokerAndNotTriedWithoutEnd() {
		this.store.refusal = refusal(StoreException.Kind.REFUSED);
		InboundFlow.OfEpoch epoch = fail(open(1, false), 1, "x");
		this.loop.advance(Duration.ofMinutes(10));
		assertThat(this.store.asked).isOne();
		assertThat(this.connection.written).isEmpty();
		assertThat(this.degradations.current()).singleElement()
			.satisfies((degradation) -> assertThat(degradation.remedy()).contains("left to the broker"));
		assertThat(this.recoveries).isEmpty();
		this.store.refusal = null;
		// What follows on the topic of a message that was left is left as well.
		epoch.accept(delivered("a/2", "y", 1), 2, NONE);
		runLanes();
		assertThat(this.connection.written).containsExactly("PUBACK 2");
		assertThat(this.degradations.current()).isEmpty();
		assertThat(this.recoveries).as("the broker has it, and delivers it again").hasSize(1);
	}

	@Test
	void aReserveThatIsFullIsTriedAgain() {
		withReserve(this.other);
		this.store.refusal = refusal(StoreException.Kind.REFUSED);
		this.other.refusal = refusal(StoreException.Kind.FULL);
		fail(open(1, false), 1, "x");
		assertThat(this.connection.written).isEmpty();
		this.other.refusal = null;
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	@Tag("slow")
	void tenThousandDeadLettersAndAsManyPoisonMessagesAreAFewLines() {
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 0; i < 10_000; i++) {
			fail(epoch, i % 8 + 1, "x");
			epoch.poison(poison(Poison.PAYLOAD, 1, i % 8 + 1));
		}
		this.loop.advance(LogLimit.WINDOW);
		assertThat(this.store.kept).hasSize(20_000);
		assertThat(lines("The message on 'a/1'")).hasSize(LogLimit.LINES);
		assertThat(this.log.list).filteredOn((event) -> event.getThrowableProxy() != null).hasSize(1);
		assertThat(lines("9997 more messages became dead letters")).hasSize(1);
		assertThat(this.log.list).hasSizeLessThan(30);
		fail(epoch, 1, "x");
		assertThat(lines("The message on 'a/1'")).as("the next window").hasSize(LogLimit.LINES + 1);
	}

	@Test
	void aLineAboutADeliveryHasTheContextThatItsHandlerHad() {
		this.routes.clear();
		route(MqttRouteDefinition.builder("r").topic("a/#").onFailure(OnFailure.DEAD_LETTER).handler((delivery) -> {
			MDC.put("traceId", "4711");
			throw new MqttConversionException("not JSON");
		}).build());
		HeldDeadLetters held = new HeldDeadLetters();
		this.deadLetters = held;
		this.router = router(AckOrder.RECEIVED, 8);
		useRoutes(this.routes, plan());
		fail(open(1, false), 1, "x");
		MDC.clear();
		held.complete(0);
		assertThat(lines("is kept as dead letter")).singleElement()
			.satisfies((event) -> assertThat(event.getMDCPropertyMap()).containsEntry("traceId", "4711")
				.containsEntry("mqtt.session", "default")
				.containsEntry("mqtt.route", "r")
				.containsEntry("mqtt.topic", "a/1"));
		assertThat(MDC.getCopyOfContextMap()).isNullOrEmpty();
	}

	@Test
	void thatAHandlerIsTriedAgainIsSaidOnce() {
		this.routes.clear();
		route(failing("r", "a/#", OnFailure.DEAD_LETTER, new IllegalStateException("not yet")));
		fail(open(1, false), 1, "x");
		assertThat(this.handled).as("attempts").hasSize(3);
		assertThat(lines("is retried in")).singleElement()
			.satisfies((event) -> assertThat(event.getMDCPropertyMap()).containsEntry("mqtt.route", "r"));
	}

	@Test
	void aFloodAtQos0IsOneWarningAndACount() {
		this.routes.clear();
		route(automatic("r", "a/#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 0; i < 5000; i++) {
			epoch.accept(delivered("a/1", "x", 0), 0, NONE);
		}
		assertThat(lines("come faster than they are handled")).hasSize(1);
		this.loop.advance(LogLimit.WINDOW);
		assertThat(lines("4996 QoS 0 messages were dropped")).hasSize(1);
	}

	private List<ILoggingEvent> lines(String text) {
		return this.log.list.stream().filter((event) -> event.getFormattedMessage().contains(text)).toList();
	}

	/** Takes what is no larger than its room, unless it refuses everything. */
	private static final class Store extends HeldDeadLetters {

		final List<DeadLetter> kept = new ArrayList<>();

		int room = Integer.MAX_VALUE;

		int asked;

		int probes;

		boolean answersProbes;

		@Nullable StoreException refusal;

		@Override
		public CompletableFuture<Void> probe() {
			this.probes++;
			return (this.refusal != null && !this.answersProbes) ? CompletableFuture.failedFuture(this.refusal)
					: CompletableFuture.completedFuture(null);
		}

		@Override
		public CompletableFuture<Void> write(DeadLetter deadLetter) {
			this.asked++;
			if (this.refusal != null) {
				return CompletableFuture.failedFuture(this.refusal);
			}
			String message = deadLetter.metadata().exceptionMessage();
			int size = deadLetter.delivery().payload().length + ((message != null) ? message.length() : 0);
			if (size > this.room) {
				return CompletableFuture.failedFuture(refusal(StoreException.Kind.TOO_LARGE));
			}
			this.kept.add(deadLetter);
			return CompletableFuture.completedFuture(null);
		}

	}

}
