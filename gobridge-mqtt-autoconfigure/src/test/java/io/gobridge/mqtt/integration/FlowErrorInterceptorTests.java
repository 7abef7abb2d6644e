package io.gobridge.mqtt.integration;

import java.lang.reflect.Field;

import org.junit.jupiter.api.Test;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.integration.channel.PublishSubscribeChannel;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;

class FlowErrorInterceptorTests {

	@Test
	void executorOfTheErrorChannelIsReadableInANativeImage() {
		RuntimeHints hints = new RuntimeHints();
		AotServices.factories()
			.load(RuntimeHintsRegistrar.class)
			.stream()
			.filter(FlowErrorInterceptor.Hints.class::isInstance)
			.forEach((registrar) -> registrar.registerHints(hints, getClass().getClassLoader()));
		Field executor = ReflectionUtils.findField(PublishSubscribeChannel.class, "executor");
		assertThat(executor).isNotNull();
		assertThat(RuntimeHintsPredicates.reflection().onFieldAccess(executor)).accepts(hints);
	}

}
