package io.gobridge.mqtt.integration;

import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;

/**
 * What a native image needs to know about the client of a session.
 */
@SuppressWarnings("removal") // Applications still use the Paho adapters.
public final class SessionClientHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.proxies().registerJdkProxy(IMqttAsyncClient.class);
		hints.reflection().registerType(SessionClient.class, MemberCategory.INVOKE_DECLARED_METHODS);
		hints.reflection().registerType(IMqttAsyncClient.class, MemberCategory.INVOKE_PUBLIC_METHODS);
		hints.reflection()
			.registerType(Mqttv5PahoMessageDrivenChannelAdapter.class, MemberCategory.ACCESS_DECLARED_FIELDS);
	}

}
