package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.function.Consumer;

import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.publish.ReplyConverter;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.transaction.ApplicationPools;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.jspecify.annotations.Nullable;

import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.StringMessageConverter;

/**
 * The collaborators that the application supplies to the engine of a session.
 *
 * @param registry the routes of all sessions
 * @param converter writes the payloads of publishes
 * @param replyConverter reads the replies to requests
 * @param customizers customize the options of each connection
 * @param receiveObservations observes handlers
 * @param publishObservations observes publishes
 * @param events receives the session's events
 * @param connector the connector to use, or {@code null} to connect over the network
 * @param clock the clock for all parts of the session
 * @param pools the connection pools that handlers may use
 * @param threads the threads that run the application's code
 */
public record EnginePorts(DefaultMqttRouteRegistry registry, MessageConverter converter, ReplyConverter replyConverter,
		List<MqttConnectionOptionsCustomizer> customizers, ReceiveObservations receiveObservations,
		PublishObservations publishObservations, Consumer<MqttSessionEvent> events, @Nullable BrokerConnector connector,
		SessionClock clock, ApplicationPools pools, ApplicationThreads threads) {

	/**
	 * Creates minimal ports for an internal engine, which has its own route registry and
	 * sends no requests.
	 */
	static EnginePorts of(String session, Consumer<MqttSessionEvent> events, @Nullable BrokerConnector connector,
			SessionClock clock) {
		return new EnginePorts(new DefaultMqttRouteRegistry(List.of(session), session), new StringMessageConverter(),
				(delivery, type) -> {
					throw new IllegalStateException("It sends no requests");
				}, List.of(), ReceiveObservations.NONE, PublishObservations.NONE, events, connector, clock,
				ApplicationPools.NONE, new ApplicationThreads());
	}

}
