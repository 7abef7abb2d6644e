package io.gobridge.mqtt.deduplication;

import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which interceptors silence the warning that a routing data source would always
 * use its default database.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RoutingWarningTests {

	private static final String WARNING = "keys and rows go to the default one";

	@Test
	void anInterceptorThatOnlySkipsMessagesDoesNotSilenceTheWarning(CapturedOutput output) {
		start(new MqttHandlerInterceptor() {

			@Override
			public boolean accepts(String route, MqttDelivery delivery) {
				return !delivery.topic().endsWith("/status");
			}

		});
		assertThat(output.getAll()).containsOnlyOnce(WARNING);
	}

	@Test
	void anInterceptorThatSetsUpAttemptsSilencesTheWarning(CapturedOutput output) {
		start(new MqttHandlerInterceptor() {

			@Override
			public void beforeAttempt(MqttAttempt attempt) {
			}

		});
		assertThat(output.getAll()).doesNotContain(WARNING);
	}

	private static void start(MqttHandlerInterceptor interceptor) {
		AbstractRoutingDataSource router = new AbstractRoutingDataSource() {

			@Override
			protected @Nullable Object determineCurrentLookupKey() {
				return null;
			}

		};
		router.setTargetDataSources(Map.of());
		router.setDefaultTargetDataSource(DatabaseKind.H2.createEmpty());
		router.initialize();
		KeyedRoutes.application(router)
			.withBean(MqttHandlerInterceptor.class, () -> interceptor)
			.run((context) -> new KeyedRoutes(context).registerRaw("readings"));
	}

}
