package io.gobridge.mqtt.router.failure;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.router.dispatch.HeldKey;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the gates at which the messages of a failing order key (here, a device) wait. A
 * gate ends with its route or session. During an outage, the groups that an interceptor
 * assigns take turns at probing.
 */
class RouteSchedulerTests extends IsolatingRouterFixture {

	@ParameterizedTest
	@EnumSource(Style.class)
	void aSessionThatStartsAgainContinuesBehindItsClosedGates(Style style) {
		closeGates(style);
		this.fault = (reading) -> null;
		startAgain();
		send(IntStream.range(0, 10));
		awaitAllInOrder();
	}

	@ParameterizedTest
	@EnumSource(Style.class)
	void aRouteThatIsRegisteredAgainContinuesBehindItsClosedGates(Style style) {
		closeGates(style);
		registerAgain(this.routes.get(0));
		this.fault = (reading) -> null;
		send(IntStream.range(0, 10));
		passUntil(() -> !isDegraded());
		awaitAllInOrder();
	}

	/**
	 * Sends readings of ten devices, so that three wait for a retry, three wait out an
	 * outage, and four succeed.
	 */
	private void closeGates(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> switch (reading.device() / 3) {
			case 0 -> own();
			case 1 -> databaseDown();
			default -> null;
		};
		send(IntStream.range(0, 30).map((i) -> i % 10));
		pass(STEP);
		assertThat(heldKeys()).extracting(HeldKey::cause)
			.hasSize(6)
			.containsOnly(HeldKey.Cause.RETRY, HeldKey.Cause.OUTAGE);
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "BATCH" })
	void aSmallTenantThatOnlyAnInterceptorKnowsIsFoundWithFewProbes(Style style) {
		IntPredicate isHealthy = (device) -> device >= 150 && device < 153;
		this.interceptors.add(new MqttHandlerInterceptor() {

			@Override
			public String group(String route, MqttDelivery delivery) {
				return isHealthy.test(Reading.of(delivery).device()) ? "small" : "large";
			}

		});
		deploy(readings(style));
		this.fault = (reading) -> databaseDown();
		send(IntStream.range(0, 100));
		pass(STEP);
		this.fault = (reading) -> isHealthy.test(reading.device()) ? null : databaseDown();
		int failedAtFirst = this.failedCalls;
		send(IntStream.range(100, 300));
		passUntil(() -> isServed(150) || isServed(151) || isServed(152) || this.failedCalls > failedAtFirst + 10);
		assertThat(IntStream.range(150, 153)).allMatch(this::isServed);
	}

}
