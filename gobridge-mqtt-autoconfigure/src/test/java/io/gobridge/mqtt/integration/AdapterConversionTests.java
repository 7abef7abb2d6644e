package io.gobridge.mqtt.integration;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.integration.channel.FixedSubscriberChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.AbstractMessageConverter;
import org.springframework.messaging.converter.MessageConversionException;
import org.springframework.messaging.converter.SmartMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * Tests payloads that Spring Integration's own adapter cannot convert.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("removal")
class AdapterConversionTests {

	private final AtomicInteger conversions = new AtomicInteger();

	private final AtomicInteger calls = new AtomicInteger();

	@TempDir
	@Nullable Path store;

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aPayloadThatTheConverterRefusesIsNeitherRetriedNorLogged(boolean throwing, CapturedOutput output) {
		awaitDeadLetter(converter((payload) -> {
			if (throwing) {
				throw new MessageConversionException("Cannot read the secret");
			}
			return null;
		}), "secret");
		assertThat(this.conversions).hasValue(1);
		assertThat(this.calls).hasValue(0);
		assertThat(output).contains("cannot be converted to " + Reading.class.getTypeName()).doesNotContain("secret");
	}

	@Test
	void badJsonIsUnreadableWithTheDefaultConverter(CapturedOutput output) {
		String version = Mqttv5PahoMessageDrivenChannelAdapter.class.getPackage().getImplementationVersion();
		assumeFalse(version.startsWith("7.0."), "The adapter reads JSON only from Spring Integration 7.1");
		awaitDeadLetter(null, "{secret");
		assertThat(this.calls).hasValue(0);
		assertThat(output).contains("cannot be converted to " + Reading.class.getTypeName()).doesNotContain("secret");
	}

	@Test
	void aFlowThatThrowsAConversionExceptionKeepsItsRetries() {
		awaitDeadLetter(converter((payload) -> new Reading(1)), "1");
		assertThat(this.calls).hasValue(4);
	}

	private void awaitDeadLetter(@Nullable SmartMessageConverter converter, String payload) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				RunningApplication application = TestApplication.of(TestApplication.Starter.class, Integration.class)
					.mqtt("url=" + broker.url(), "client-id=app", "store.path=" + this.store,
							"route.retry.initial-interval=1ms")
					.beans((context) -> context.registerBean("adapter", Mqttv5PahoMessageDrivenChannelAdapter.class,
							() -> adapter(context.getBean(MqttSessionClientManager.class), converter)))
					.start()
					.awaitActive()) {
			device.publish("readings", 1, payload);
			await().until(() -> application.bean(MqttRouteRegistry.class).routes().get(0).deadLettered() == 1);
		}
	}

	private Mqttv5PahoMessageDrivenChannelAdapter adapter(MqttSessionClientManager manager,
			@Nullable SmartMessageConverter converter) {
		Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(manager, "readings");
		adapter.setPayloadType(Reading.class);
		if (converter != null) {
			adapter.setMessageConverter(converter);
		}
		adapter.setOutputChannel(new FixedSubscriberChannel((message) -> {
			this.calls.incrementAndGet();
			throw new MessageConversionException(message, "The reply of a service is unreadable");
		}));
		return adapter;
	}

	/**
	 * Converts in both directions, since Spring Integration 7.0 and 7.1 differ in which
	 * they call.
	 */
	private SmartMessageConverter converter(Function<Object, @Nullable Object> conversion) {
		AtomicInteger conversions = this.conversions;
		return new AbstractMessageConverter() {

			@Override
			protected boolean supports(Class<?> type) {
				return true;
			}

			@Override
			protected @Nullable Object convertFromInternal(Message<?> message, Class<?> type, @Nullable Object hint) {
				return convertToInternal(message.getPayload(), null, hint);
			}

			@Override
			protected @Nullable Object convertToInternal(Object payload, @Nullable MessageHeaders headers,
					@Nullable Object hint) {
				conversions.incrementAndGet();
				return conversion.apply(payload);
			}

		};
	}

	record Reading(double value) {
	}

	@EnableIntegration
	@ImportAutoConfiguration(MqttIntegrationAutoConfiguration.class)
	static class Integration {

	}

}
