package io.gobridge.mqtt.test.slice;

import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;

import io.gobridge.mqtt.route.MqttHandler;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.core.annotation.AliasFor;
import org.springframework.stereotype.Component;

/**
 * One bean for each way to have a route without writing {@code @MqttRoute} in its class.
 */
final class IndirectRoutes {

	private IndirectRoutes() {
	}

	static List<String> topics() {
		return List.of("base", "grandparent", "overridden", "generic", "interface", "default", "base-class",
				"interface-class", "composed", "inherited-composed", "repeated", "repeated-composed");
	}

	abstract static class Base {

		@MqttRoute("base")
		void handle(String payload) {
		}

	}

	@Component
	static class OfBase extends Base {

	}

	abstract static class Grandparent {

		@MqttRoute("grandparent")
		protected void handle(String payload) {
		}

	}

	abstract static class Parent extends Grandparent {

	}

	@Component
	static class OfGrandparent extends Parent {

	}

	abstract static class Template {

		@MqttRoute("overridden")
		abstract void handle(String payload);

	}

	@Component
	static class Overriding extends Template {

		@Override
		void handle(String payload) {
		}

	}

	interface Generic<T> {

		@MqttRoute("generic")
		void handle(T payload);

	}

	@Component
	static class OfGeneric implements Generic<String> {

		@Override
		public void handle(String payload) {
		}

	}

	interface Contract {

		@MqttRoute("interface")
		void handle(String payload);

	}

	@Component
	static class OfInterface implements Contract {

		@Override
		public void handle(String payload) {
		}

	}

	interface WithDefault {

		@MqttRoute("default")
		default void handle(String payload) {
		}

	}

	interface Extending extends WithDefault {

	}

	@Component
	static class OfDefault implements Extending {

	}

	@MqttRoute("base-class")
	abstract static class AnnotatedBase {

		@MqttHandler
		void handle(String payload) {
		}

	}

	@Component
	static class OfAnnotatedBase extends AnnotatedBase {

	}

	@MqttRoute("interface-class")
	interface AnnotatedInterface {

	}

	@Component
	static class OfAnnotatedInterface implements AnnotatedInterface {

		@MqttHandler
		void handle(String payload) {
		}

	}

	@Retention(RetentionPolicy.RUNTIME)
	@Repeatable(Sensors.class)
	@MqttRoute
	@interface Sensor {

		@AliasFor(annotation = MqttRoute.class, attribute = "topic")
		String[] value();

	}

	@Retention(RetentionPolicy.RUNTIME)
	@interface Sensors {

		Sensor[] value();

	}

	@Component
	static class Composed {

		@Sensor("composed")
		void handle(String payload) {
		}

	}

	abstract static class ComposedBase {

		@Sensor("inherited-composed")
		void handle(String payload) {
		}

	}

	@Component
	static class OfComposedBase extends ComposedBase {

	}

	abstract static class RepeatedBase {

		@MqttRoute("repeated")
		@MqttRoute("repeated/again")
		void handle(String payload) {
		}

	}

	@Component
	static class OfRepeatedBase extends RepeatedBase {

	}

	@Component
	static class RepeatedComposed {

		@Sensor("repeated-composed")
		@Sensor("repeated-composed/again")
		void handle(String payload) {
		}

	}

}
