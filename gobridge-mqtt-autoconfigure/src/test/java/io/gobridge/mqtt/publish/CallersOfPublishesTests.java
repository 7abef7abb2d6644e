package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.harness.CatchAllObservationHandler;
import io.gobridge.mqtt.message.DeliveryContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

import org.springframework.messaging.converter.SimpleMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

/**
 * What is attached to the future of a publish belongs to whatever its caller did, on the
 * thread on which the broker's answer is told too.
 */
class CallersOfPublishesTests {

	private static final DeliveryContext DELIVERY = DeliveryContext.of("s", "r").on("in");

	private final PublishFixture fixture = new PublishFixture().connect(false, 10);

	private final ObservationRegistry registry = ObservationRegistry.create();

	private final List<String> ended = new ArrayList<>();

	private boolean failing;

	@Test
	void withoutAnybodyWhoWatchesADeliveryIsNamed() {
		MqttTemplate template = template(PublishObservations.NONE);
		List<Map<String, String>> seen = new ArrayList<>();
		DELIVERY.run(() -> template.publish("out", "x").thenRun(() -> seen.add(MDC.getCopyOfContextMap())));
		this.fixture.pubAck(1);
		assertThat(seen).containsExactly(Map.of("mqtt.session", "s", "mqtt.route", "r", "mqtt.topic", "in"));
		assertThat(MDC.getCopyOfContextMap()).isNullOrEmpty();
		assertThat(PublishObservations.NONE.begin("s", "out", PublishOptions.defaults())).as("outside of a handler")
			.isNull();
	}

	@Test
	void aRegistryThatNobodyListensToIsNone() {
		assertThat(PublishObservations.observing(this.registry, null).begin("s", "out", PublishOptions.defaults()))
			.isNull();
		assertThat(PublishObservations.observing(ObservationRegistry.NOOP, null)).isSameAs(PublishObservations.NONE);
	}

	@Test
	void theObservationOfTheCallerIsThatOfItsContinuation() {
		MqttTemplate template = watched();
		Observation caller = Observation.start("caller", this.registry);
		List<Observation> seen = new ArrayList<>();
		CompletableFuture<PublishResult> future = caller.scoped(() -> template.publish("out", "x"));
		future.thenRun(() -> seen.add(this.registry.getCurrentObservation()));
		this.fixture.pubAck(1);
		assertThat(seen).containsExactly(caller);
		assertThat(this.registry.getCurrentObservation()).isNull();
	}

	@Test
	void withoutTheLibraryThatPropagatesContextItIsTheSame() {
		CallerContext.OfCaller[] captured = new CallerContext.OfCaller[1];
		Observation caller = watchedObservation();
		DELIVERY.run(() -> caller.scoped(() -> captured[0] = new CallerContext.OfCaller(this.registry)));
		captured[0].run(() -> {
			assertThat(this.registry.getCurrentObservation()).isSameAs(caller);
			assertThat(DeliveryContext.current()).isEqualTo(DELIVERY);
		});
		assertThat(this.registry.getCurrentObservation()).isNull();
		assertThat(DeliveryContext.current()).isNull();
	}

	@Test
	void aScopeThatCannotBeOpenedNeitherStaysNorKeepsAFutureFromEnding() {
		Observation caller = watchedObservation();
		CallerContext[] captured = new CallerContext[1];
		caller.scoped(() -> captured[0] = new CallerContext.OfCaller(this.registry));
		this.failing = true;
		captured[0].run(() -> this.ended.add("completed"));
		assertThat(this.ended).containsExactly("completed");
		assertThat(this.registry.getCurrentObservation()).isNull();
	}

	@Test
	void theObservationEndsBeforeWhatIsAttachedToTheFuture() {
		MqttTemplate template = watched();
		template.publish("out", "x").thenRun(() -> this.ended.add("continuation"));
		this.fixture.pubAck(1);
		assertThat(this.ended).containsExactly("gobridge.mqtt.publish", "continuation");
	}

	@Test
	void whateverIsThrownEndsTheObservationOrNeverBeginsOne() {
		MqttTemplate template = watched();
		assertThatNullPointerException().isThrownBy(() -> template.publish(nothing(), "x"));
		assertThat(this.ended).isEmpty();
		template.publish("out/+", "x");
		assertThat(this.ended).containsExactly("gobridge.mqtt.publish");
	}

	@SuppressWarnings("NullAway")
	private static String nothing() {
		return null;
	}

	private MqttTemplate watched() {
		watchedObservation();
		return template(PublishObservations.observing(this.registry, null));
	}

	private Observation watchedObservation() {
		this.registry.observationConfig().observationHandler(new Listener());
		return Observation.start("watched", this.registry);
	}

	private MqttTemplate template(PublishObservations observations) {
		return new MqttTemplate(this.fixture.messages, this.fixture.requests, new SimpleMessageConverter(),
				observations, DurablePublishing.none("s"));
	}

	private final class Listener implements CatchAllObservationHandler {

		@Override
		public void onScopeOpened(Observation.Context context) {
			if (CallersOfPublishesTests.this.failing) {
				throw new IllegalStateException("no scope");
			}
		}

		@Override
		public void onStop(Observation.Context context) {
			CallersOfPublishesTests.this.ended.add(String.valueOf(context.getName()));
		}

	}

}
