package io.gobridge.mqtt.router.dispatch;

import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.router.inbound.ConfiguredRouterFixture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests batches whose converter or interceptor fails for a while. In a payload such as
 * {@code aX1}, the first letter chooses the topic ({@code a/a}) and the second the
 * interceptor's group ({@code X}).
 */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BatchOutageTests extends ConfiguredRouterFixture implements MqttHandlerInterceptor {

	/** The exception that a step, such as "convert aX2", throws the next time it runs. */
	private final Map<String, Throwable> failures = new HashMap<>();

	private final List<String> groups = new ArrayList<>();

	private final List<String> converted = new ArrayList<>();

	private boolean intercepted = true;

	private @Nullable String group;

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aMessageWhoseConverterMeetsAnOutageKeepsItsPlace(boolean intercepted) {
		start(intercepted, 3);
		this.failures.put("convert aX2", outage());
		accept("aX1", "aX2", "aX3");
		assertThat(this.handled).containsExactly("aX1", "aX2", "aX3");
		assertThat(this.connection.written).hasSize(3);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aMessageThatIsReadOnItsRetryKeepsItsPlace(boolean intercepted) {
		start(intercepted, 4);
		this.failures.put("convert aX2", new IllegalStateException("an argument resolver has failed"));
		accept("aX1", "aX!", "aX2", "aX3");
		assertThat(this.handled).containsExactly("aX1", "aX2", "aX3");
		assertThat(this.connection.written).hasSize(4);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void nothingIsReadBehindAMessageThatWaits(boolean intercepted) {
		start(intercepted, 3);
		this.failures.put("convert aX1", outage());
		accept("aX1", "aX2", "aX3");
		assertThat(this.converted).containsExactly("aX1", "aX1", "aX2", "aX3");
		assertThat(this.handled).containsExactly("aX1", "aX2 aX3");
	}

	@ParameterizedTest
	@ValueSource(strings = { "group aY2", "convert aY2" })
	void groupsResumeInOrderAndInTheirContext(String step) {
		start(true, 2);
		this.failures.put(step, outage());
		accept("aX1", "aY2", "aX3", "aX4", "aX5");
		this.router.quiesce();
		runLanes();
		assertThat(String.join(" ", this.handled)).isEqualTo("aX1 aY2 aX3 aX4 aX5");
		assertThat(this.groups).isEqualTo(this.handled.stream().map((batch) -> batch.substring(1, 2)).toList());
		assertThat(this.group).isNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aStopLeavesTheRestOfTheBatchToTheBroker(boolean intercepted) {
		waitWithTheSecondOfThree(intercepted);
		this.router.quiesce();
		runLanes();
		assertThat(this.handled).containsExactly("aX1");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.isIdle()).isTrue();
		assertThat(this.degradations.current()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aRemovedRouteFinishesTheRestOfTheBatch(boolean intercepted) {
		waitWithTheSecondOfThree(intercepted);
		this.routes.clear();
		useRoutes(this.routes, plan());
		runLanes();
		assertThat(this.handled).containsExactly("aX1", "aX2", "aX3");
		assertThat(this.router.isIdle()).isTrue();
		assertThat(this.degradations.current()).isEmpty();
	}

	/**
	 * Delivers three messages, of which the second meets an outage in its converter. The
	 * task that would try it again is queued, but does not run yet.
	 */
	private void waitWithTheSecondOfThree(boolean intercepted) {
		start(intercepted, 3);
		this.failures.put("convert aX2", outage());
		List<Runnable> probing = new ArrayList<>();
		this.executor = (task) -> (this.degradations.current().isEmpty() ? this.lanes : probing).add(task);
		accept("aX1", "aX2", "aX3");
		assertThat(this.router.isIdle()).isFalse();
		this.executor = this.lanes::add;
		this.lanes.addAll(probing);
	}

	private void start(boolean intercepted, int size) {
		this.intercepted = intercepted;
		route(batches(size, (batch) -> {
			this.groups.add(this.group);
			return null;
		}).onOutage(OnOutage.WAIT).build());
	}

	private static Throwable outage() {
		return new MqttConversionException("The schema registry is down", new ConnectException());
	}

	private void step(String step) {
		Throwable failure = this.failures.remove(step);
		if (failure != null) {
			sneakyThrow(failure);
		}
	}

	@Override
	public void converts(String text) {
		this.converted.add(text);
		step("convert " + text);
	}

	@Override
	public String group(String route, MqttDelivery delivery) {
		step("group " + text(delivery));
		return text(delivery).substring(1, 2);
	}

	@Override
	public void beforeAttempt(MqttAttempt attempt) {
		this.group = attempt.group();
	}

	@Override
	public void afterAttempt(MqttAttempt attempt, @Nullable Throwable failure) {
		this.group = null;
	}

	@Override
	public RouteConfiguration configuration() {
		return new RouteConfiguration() {

			@Override
			public List<MqttHandlerInterceptor> interceptors() {
				return BatchOutageTests.this.intercepted ? List.of(BatchOutageTests.this) : List.of();
			}

		};
	}

}
