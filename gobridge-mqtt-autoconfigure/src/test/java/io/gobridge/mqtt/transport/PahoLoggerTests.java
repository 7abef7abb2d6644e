package io.gobridge.mqtt.transport;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.eclipse.paho.mqttv5.client.logging.Logger;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PahoLogger}.
 */
class PahoLoggerTests {

	private static final String NAME = PahoLoggerTests.class.getName();

	private static final Map<Class<?>, Object> ARGUMENTS = Map.of(int.class, Logger.FINE, String.class, "sent {0}",
			Object[].class, new Object[] { "secret" }, Throwable.class, new IllegalStateException());

	/**
	 * Calls every logging method. Any that fell through to Paho's java.util.logging
	 * implementation would throw, because that has no logger here.
	 */
	@Test
	void onlySevereAndWarningAreLoggedAtDebugAndWithoutArguments() throws Exception {
		ListAppender<ILoggingEvent> events = new ListAppender<>();
		events.start();
		ch.qos.logback.classic.Logger target = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(NAME);
		target.setLevel(Level.TRACE);
		target.setAdditive(false);
		target.addAppender(events);
		PahoLogger logger = new PahoLogger();
		logger.initialise(ResourceBundle.getBundle("org.eclipse.paho.mqttv5.client.internal.nls.logcat"), NAME, null);
		for (Method method : Logger.class.getMethods()) {
			if (!List.of(method.getParameterTypes()).contains(ResourceBundle.class)) {
				method.invoke(logger, Arrays.stream(method.getParameterTypes()).map(ARGUMENTS::get).toArray());
			}
		}
		assertThat(events.list).hasSize(6).allSatisfy((event) -> {
			assertThat(event.getLevel()).isEqualTo(Level.DEBUG);
			assertThat(event.getFormattedMessage()).isEqualTo("sent {0}: sent {0}");
		});
	}

}
