package io.gobridge.mqtt.router.inbox;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterSettings;

import org.springframework.test.util.ReflectionTestUtils;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Base class for tests of held keys. Holding a message leaves it in the inbox, with all
 * later messages of its order key (here, its topic), until the hold is resumed. Normally
 * the failure handling does that, but these handlers do it directly.
 */
abstract class KeyHoldFixture extends InboxRouterFixture {

	/** The topics whose messages are held. */
	final Set<String> failing = new HashSet<>();

	/** The last hold of each topic. */
	final Map<String, ParkedMessages> holds = new HashMap<>();

	/**
	 * How many messages a route takes from the inbox at a time. Like {@code sessions} and
	 * {@code isolate}, it takes effect at the next deployment.
	 */
	int window = WINDOW;

	/** How many sessions share the memory. */
	int sessions = 1;

	boolean isolate = true;

	@Override
	public TestRouter builder(int receiveMaximum) {
		if (this.sessions == 0) {
			// A superclass's constructor is calling, so the fields of this class are not
			// set yet.
			return super.builder(receiveMaximum);
		}
		return super.builder(receiveMaximum).receiveMaximum(this.window)
			.maxRedeliveries(Integer.MAX_VALUE)
			.memory(new InboundMemory(this.sessions))
			.inbox(new RouterSettings.Inbox(true, maxSize(), false, 1, this.isolate));
	}

	/**
	 * Returns a route that holds the messages of the {@code failing} topics, and handles
	 * all other messages.
	 */
	MqttRouteDefinitionBuilder holding(String id) {
		return deciding(id, (delivery) -> {
			if (this.failing.contains(delivery.delivery().topic())) {
				hold(delivery);
			}
			else {
				this.handled.add(text(delivery));
				delivery.acknowledge();
			}
		});
	}

	MqttRouteDefinitionBuilder deciding(String id, Consumer<RoutedDelivery> handler) {
		return MqttRouteDefinition.builder(id)
			.topic("#")
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> handler
				.accept((RoutedDelivery) ReflectionTestUtils.getField(acknowledgment, "delivery")));
	}

	ParkedMessages hold(RoutedDelivery delivery) {
		ParkedMessages hold = delivery.settlement().hold(delivery, "state of " + text(delivery));
		this.holds.put(delivery.delivery().topic(), hold);
		return hold;
	}

	/** Lets a failing topic succeed again, and resumes its held messages. */
	void recover(String topic) {
		this.failing.remove(topic);
		this.holds.get(topic).resume();
		work();
	}

	RouteBacklog backlog(String route) {
		return this.router.inbox().routes().get(route);
	}

	static String text(RoutedDelivery delivery) {
		return new String(delivery.delivery().payload(), UTF_8).trim();
	}

}
