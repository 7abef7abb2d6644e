package io.gobridge.mqtt.router.inbound;

import java.util.List;

import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

/** Tests what a stopping session logs about the messages that it has not acknowledged. */
@ExtendWith(OutputCaptureExtension.class)
class UnacknowledgedAtStopTests extends RouterFixture {

	@Test
	void theWarningCountsWaitingMessagesAndArrivalsDuringTheStop(CapturedOutput log) {
		InboundFlow.OfEpoch epoch = connectWithOneUnacknowledged();
		epoch.accept(delivered("a", "queued", 2), 2, NONE);
		this.router.quiesce();
		epoch.accept(delivered("a", "late", 1), 3, NONE);
		epoch.quiesce();
		epoch.accept(delivered("a", "later", 1), 4, NONE);
		epoch.accept(delivered("a", "needs no acknowledgement", 0), 0, NONE);
		end(epoch);
		assertThat(lines(log)).singleElement(STRING)
			.contains("WARN", "4 unacknowledged messages", "only as many as its queue holds");
	}

	@Test
	void anEphemeralSessionSaysThatUnacknowledgedMessagesAreLost(CapturedOutput log) {
		this.durable = false;
		this.router = router(AckOrder.RECEIVED, 8);
		InboundFlow.OfEpoch epoch = connectWithOneUnacknowledged();
		this.router.quiesce();
		end(epoch);
		assertThat(lines(log)).singleElement(STRING).contains("WARN", "1 unacknowledged", "are lost");
	}

	@ParameterizedTest
	@CsvSource({ "false, INFO", "true, WARN" })
	void whatComesInTheMomentOfAHandoverIsAWarningOnlyIfTheSessionWasDegraded(boolean degraded, String level,
			CapturedOutput log) {
		this.inbox = new RouterSettings.Inbox(true, 1 << 30, false, 1, false);
		this.router = router(AckOrder.RECEIVED, 8);
		InboundFlow.OfEpoch epoch = open(1, false);
		if (degraded) {
			this.degradations.begin(ProblemKind.LEASE_LAPSED, "", "the database is down", "");
		}
		this.degradations.stopping(true);
		this.router.closeIntake();
		epoch.accept(delivered("a", "late", 1), 1, NONE);
		epoch.retired();
		assertThat(lines(log)).singleElement(STRING).contains(level, "1 unacknowledged");
	}

	@Test
	void saysNothingIfAllAreAcknowledged(CapturedOutput log) {
		InboundFlow.OfEpoch epoch = connectWithOneUnacknowledged();
		this.router.quiesce();
		this.acknowledgments.get(0).acknowledge();
		end(epoch);
		assertThat(lines(log)).isEmpty();
	}

	@Test
	void aReconnectIsNoStop(CapturedOutput log) {
		InboundFlow.OfEpoch epoch = connectWithOneUnacknowledged();
		epoch.quiesce();
		end(epoch);
		assertThat(lines(log)).isEmpty();
	}

	private InboundFlow.OfEpoch connectWithOneUnacknowledged() {
		route(manual("slow", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "begun", 1), 1, NONE);
		runLanes();
		return epoch;
	}

	private void end(InboundFlow.OfEpoch epoch) {
		epoch.giveBack();
		retire(epoch);
	}

	private static List<String> lines(CapturedOutput log) {
		return log.getAll().lines().filter((line) -> line.contains("stops with")).toList();
	}

}
