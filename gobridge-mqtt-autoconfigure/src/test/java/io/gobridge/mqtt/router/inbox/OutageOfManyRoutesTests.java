package io.gobridge.mqtt.router.inbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Each device has a route, whose handler uses the connection pool of its tenant. */
@ExtendWith(OutputCaptureExtension.class)
class OutageOfManyRoutesTests extends LimitedLanesFixture {

	private static final int DEVICES = 400;

	private static final int LIMIT = 20;

	private final Set<String> down = new HashSet<>(Set.of("north", "south"));

	private IntFunction<String> tenants = (device) -> "north";

	private Duration poolTimeout = Duration.ZERO;

	private int calls;

	private int mostCalls;

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void whenTheOutageEndsForOneRouteAllOthersProbeAtOnce(boolean isolates) {
		beginOutage(isolates);
		this.down.clear();
		// Routes whose probe has only just failed are left to the next ticks.
		pass(Duration.ofMillis(600));
		assertThat(this.handled).hasSize(DEVICES).doesNotHaveDuplicates();
		assertThat(this.mostCalls).isLessThanOrEqualTo(LIMIT);
		assertThat(reported(Reason.OUTAGE)).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "true, 2", "true, 100", "false, 2", "false, 100" })
	void theSlowProbesOfOneTenantDoNotCrowdOutATenantThatIsBack(boolean isolates, int everyNthDevice) {
		this.tenants = (device) -> (device % everyNthDevice == 1) ? "south" : "north";
		beginOutage(isolates);
		this.poolTimeout = Duration.ofSeconds(10);
		pass(Duration.ofSeconds(15));
		this.down.remove("south");
		pass(this.poolTimeout.plusSeconds(1));
		assertThat(this.handled).hasSize(DEVICES / everyNthDevice);
		for (int second = 0; second < 15; second++) {
			settle();
			assertThat(this.calls).as("hanging probes").isLessThanOrEqualTo(LIMIT / 2);
			this.handled.clear();
			publish("meters/1", "live");
			assertThat(this.handled).containsExactly("meters/1");
		}
	}

	@Test
	void probesThatNeverReturnDoNotEndTheProbing() {
		beginOutage(true);
		this.poolTimeout = Duration.ofDays(1);
		settle();
		int hanging = this.calls;
		this.down.clear();
		pass(Duration.ofSeconds(62));
		assertThat(this.handled).hasSize(DEVICES - hanging);
	}

	@Test
	void theProblemsAndTheLogSummarizeAllButTwentyRoutes(CapturedOutput output) {
		beginOutage(true);
		assertThat(reported(Reason.OUTAGE)).hasSize(21);
		assertThat(this.degradations.current()).extracting(Degradation::problem)
			.anyMatch((problem) -> problem.startsWith("380 more routes wait for a dependency"));
		assertThat(output).containsOnlyOnce("400 routes wait").doesNotContain("meter-3'");
	}

	@Test
	void theSessionStaysDegradedWhileOnlySummarizedRoutesWait() {
		this.tenants = (device) -> (device < DEVICES - 50) ? "north" : "south";
		beginOutage(true);
		this.poolTimeout = Duration.ofSeconds(30);
		this.down.remove("north");
		settle();
		assertThat(this.degradations.current()).singleElement()
			.extracting(Degradation::problem)
			.asString()
			.startsWith("50 more routes wait");
	}

	private void beginOutage(boolean isolates) {
		this.isolates = isolates;
		startWithLimit(LIMIT,
				IntStream.range(0, DEVICES).mapToObj(this::meter).toArray(MqttRouteDefinitionBuilder[]::new));
		for (int device = 0; device < DEVICES; device++) {
			receive("meters/" + device, "reading");
			if (device % WINDOW == 0) {
				work();
			}
		}
		pass(Duration.ofSeconds(6));
	}

	private MqttRouteDefinitionBuilder meter(int device) {
		return MqttRouteDefinition.builder("meter-" + device)
			.topic("meters/" + device)
			.onOutage(OnOutage.WAIT)
			.handler((delivery) -> {
				String tenant = this.tenants.apply(device);
				boolean fails = this.down.contains(tenant);
				this.mostCalls = Math.max(this.mostCalls, ++this.calls);
				block(() -> !fails, this.poolTimeout);
				this.calls--;
				if (fails) {
					throw new SQLException(
							"Pool " + tenant + " has no connection after " + (30_000 + device % 7) + " ms", "08001");
				}
				this.handled.add(delivery.topic());
			});
	}

}
