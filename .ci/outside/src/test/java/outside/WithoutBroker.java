package outside;

import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import io.gobridge.mqtt.test.MqttRouteTester;
import io.gobridge.mqtt.test.MqttTest;
import io.gobridge.mqtt.test.TestMessage;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.util.ClassUtils;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Checks that {@code @MqttTest} works without the embedded broker on the class path. Runs
 * only in the Maven profile {@code without-broker}.
 */
@MqttTest(properties = "spring.application.name=outside")
@ContextConfiguration(classes = PublishedTests.Application.class)
class WithoutBroker {

	@Test
	void aMessageIsHandled(@Autowired MqttRouteTester mqtt) {
		assertFalse(ClassUtils.isPresent("com.hivemq.extension.sdk.api.ExtensionMain", null));
		TestMessage message = TestMessage.to("sensors/north/temperature").payload("{\"celsius\": 21.5}");
		assertEquals(Outcome.HANDLED, mqtt.send(message).outcome());
	}

}
