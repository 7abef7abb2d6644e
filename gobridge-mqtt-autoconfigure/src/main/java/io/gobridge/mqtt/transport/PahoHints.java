package io.gobridge.mqtt.transport;

import org.eclipse.paho.mqttv5.client.logging.JSR47Logger;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/**
 * Tells a native image what Paho's options and exceptions load by name.
 */
public final class PahoHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.reflection().registerType(JSR47Logger.class, MemberCategory.INVOKE_PUBLIC_CONSTRUCTORS);
		hints.resources()
			.registerResourceBundle("org.eclipse.paho.mqttv5.client.internal.nls.logcat")
			.registerResourceBundle("org.eclipse.paho.mqttv5.common.nls.messages");
	}

}
