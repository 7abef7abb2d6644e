package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.replicas.BusyService.Fault;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/**
 * Tests that a service with many sessions on one pool returns to normal after each fault,
 * while its devices keep sending. Enabled only on request, since the service cannot keep
 * up beside other tests.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "recovery", matches = "true")
@EnabledIfMosquitto
@EnabledIfPostgreSql
class RecoveryUnderLoadTests extends ResourceFixture {

	private BusyService service;

	static Stream<String> presets() {
		return Stream.of(System.getProperty("recovery.presets", "resilient,replicated").split(","));
	}

	private static List<Fault> faults() {
		String chosen = System.getProperty("recovery.faults");
		return (chosen != null) ? Stream.of(chosen.split(",")).map(Fault::valueOf).toList() : List.of(Fault.values());
	}

	@ParameterizedTest
	@MethodSource("presets")
	void aBusyServiceReturnsToNormalAfterEachFaultWhileItsDevicesKeepSending(String preset) throws IOException {
		this.service = new BusyService(preset, this);
		Load normal = awaitSteadyLoad(preset + " before the faults");
		for (Fault fault : faults()) {
			this.service.suffer(fault);
			String phase = preset + " after " + fault;
			long passed = System.nanoTime();
			await(phase).untilAsserted(() -> {
				Load load = measure(phase, passed);
				load.assertKeepsUp();
				load.assertNeedsNoMoreThan(normal);
			});
		}
		this.service.event.assertNothingLost();
	}

	/** Waits for two similar samples, so that the start does not count as normal. */
	private Load awaitSteadyLoad(String phase) {
		long begun = System.nanoTime();
		AtomicReference<Load> last = new AtomicReference<>(measure(phase, begun));
		await(phase).untilAsserted(() -> {
			Load load = measure(phase, begun);
			Load before = last.getAndSet(load);
			before.assertKeepsUp();
			load.assertKeepsUp();
			before.assertNeedsNoMoreThan(load);
			load.assertNeedsNoMoreThan(before);
		});
		return last.get();
	}

	private Load measure(String phase, long since) {
		Load load = this.service.measure();
		System.out.printf("%s, %d s: %s%n", phase, Duration.ofNanos(System.nanoTime() - since).toSeconds(), load);
		return load;
	}

}
