package io.gobridge.mqtt.integration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topology.LocalChangeWarning;
import org.eclipse.paho.mqttv5.client.IMqttMessageListener;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.jspecify.annotations.Nullable;

/**
 * The routes behind the subscriptions of one client of the facade. Subscribing again, as
 * an adapter does on each connection, changes nothing.
 * <p>
 * Subscriptions of an adapter with the same options share one route, which hands over
 * messages one at a time in the order of receipt, as the thread of a Paho client would. A
 * client without an adapter has one route per filter, as each may have its own listener.
 */
final class ClientRoutes {

	private final MqttRouteRegistry registry;

	private final String session;

	private final String name;

	private final boolean together;

	private final Supplier<AckMode> ackMode;

	private final Receiver receiver;

	private final Mutex lock = new Mutex();

	private final List<ClientRoute> routes = new ArrayList<>();

	private int made;

	private boolean paused;

	ClientRoutes(MqttRouteRegistry registry, String session, String name, boolean together, Supplier<AckMode> ackMode,
			Receiver receiver) {
		this.registry = registry;
		this.session = session;
		this.name = name;
		this.together = together;
		this.ackMode = ackMode;
		this.receiver = receiver;
	}

	/**
	 * Creates routes for subscriptions, or replaces the listener of existing ones.
	 * @return completes when the broker has answered
	 */
	CompletableFuture<Void> subscribe(List<MqttSubscription> subscriptions, IMqttMessageListener listener) {
		this.lock.lock();
		try {
			List<CompletableFuture<Void>> registrations = new ArrayList<>();
			Map<Options, List<String>> missing = new LinkedHashMap<>();
			for (MqttSubscription subscription : subscriptions) {
				Options options = options(subscription);
				ClientRoute existing = find(subscription.getTopic());
				if (existing != null && existing.options.equals(options)) {
					existing.listener = listener;
					if (!existing.registration.isDone()) {
						registrations.add(existing.registration);
					}
				}
				else {
					missing.computeIfAbsent(options, (key) -> new ArrayList<>()).add(subscription.getTopic());
				}
			}
			missing.forEach((options, filters) -> registrations.add(add(options, filters, listener)));
			return CompletableFuture.allOf(registrations.toArray(CompletableFuture[]::new));
		}
		finally {
			this.lock.unlock();
		}
	}

	private Options options(MqttSubscription subscription) {
		RetainHandling retainHandling = switch (subscription.getRetainHandling()) {
			case 1 -> RetainHandling.SEND_IF_NEW;
			case 2 -> RetainHandling.DO_NOT_SEND;
			default -> RetainHandling.DEFAULT;
		};
		return new Options(subscription.getQos(), subscription.isNoLocal(), subscription.isRetainAsPublished(),
				retainHandling, this.together ? "" : subscription.getTopic());
	}

	private @Nullable ClientRoute find(String filter) {
		for (ClientRoute route : this.routes) {
			if (route.filters.contains(filter)) {
				return route;
			}
		}
		return null;
	}

	/**
	 * Adds the new route before removing the old one. Otherwise the filter would be
	 * unsubscribed for a moment, and messages published in that moment would be lost. The
	 * order is reversed only if the two routes conflict.
	 */
	private CompletableFuture<Void> add(Options options, List<String> filters, IMqttMessageListener listener) {
		List<String> replaced = filters.stream().filter((filter) -> find(filter) != null).toList();
		ClientRoute route = new ClientRoute(nextId(), options, filters, listener);
		CompletableFuture<Void> registration;
		try {
			registration = register(route);
		}
		catch (RuntimeException ex) {
			if (replaced.isEmpty()) {
				throw ex;
			}
			replaced.forEach(this::drop);
			registration = register(route);
			replaced = List.of();
		}
		replaced.forEach(this::drop);
		this.routes.add(route);
		return registration;
	}

	private String nextId() {
		String id = (this.made == 0 && this.together) ? this.name : this.name + "#" + this.made;
		this.made++;
		return id;
	}

	private CompletableFuture<Void> register(ClientRoute route) {
		CompletableFuture<Void> registration = LocalChangeWarning
			.exempt(() -> this.registry.register(definition(route)));
		if (registration.isCompletedExceptionally()) {
			Futures.join(registration);
		}
		route.registration = registration;
		return registration;
	}

	private MqttRouteDefinition definition(ClientRoute route) {
		Options options = route.options;
		return RouteRegistration.ofAdapter(route.id)
			.description("(a subscription of '" + this.name + "' through the client manager)")
			.session(this.session)
			.topic(route.filters.toArray(String[]::new))
			.qos(options.qos())
			.noLocal(options.noLocal())
			.retainAsPublished(options.retainAsPublished())
			.retainHandling(options.retainHandling())
			.ackMode(this.ackMode.get())
			.autoStartup(!this.paused)
			.handler((MqttDelivery delivery, Acknowledgment acknowledgment) -> this.receiver.received(route.listener,
					delivery, acknowledgment))
			.build();
	}

	/**
	 * Removes the routes of filters; ignores filters without a route.
	 * @return completes when the broker has answered
	 */
	CompletableFuture<Void> unsubscribe(List<String> filters) {
		return this.lock
			.get(() -> CompletableFuture.allOf(filters.stream().map(this::drop).toArray(CompletableFuture[]::new)));
	}

	private CompletableFuture<Void> drop(String filter) {
		ClientRoute route = find(filter);
		if (route == null) {
			return CompletableFuture.completedFuture(null);
		}
		List<String> others = new ArrayList<>(route.filters);
		others.remove(filter);
		if (!others.isEmpty() && this.registry instanceof DefaultMqttRouteRegistry narrowing) {
			// Another route would overtake what this one has queued, and would not get
			// its backlog in the inbox.
			route.filters = others;
			return narrowing.narrow(definition(route));
		}
		if (!others.isEmpty()) {
			ClientRoute remaining = new ClientRoute(nextId(), route.options, others, route.listener);
			register(remaining);
			this.routes.add(remaining);
		}
		this.routes.remove(route);
		return LocalChangeWarning.exempt(() -> this.registry.unregister(route.id));
	}

	void pause() {
		this.lock.run(() -> {
			this.paused = true;
			this.routes.forEach((route) -> this.registry.pause(route.id));
		});
	}

	void resume() {
		this.lock.run(() -> {
			this.paused = false;
			this.routes.forEach((route) -> this.registry.resume(route.id));
		});
	}

	void close() {
		this.lock.run(() -> {
			this.routes.forEach((route) -> LocalChangeWarning.exempt(() -> this.registry.unregister(route.id)));
			this.routes.clear();
		});
	}

	/**
	 * Hands a delivery to a listener.
	 */
	@FunctionalInterface
	interface Receiver {

		void received(IMqttMessageListener listener, MqttDelivery delivery, Acknowledgment acknowledgment)
				throws Exception;

	}

	/**
	 * The options shared by the subscriptions of one route.
	 *
	 * @param only the filter, if it has its own route
	 */
	private record Options(int qos, boolean noLocal, boolean retainAsPublished, RetainHandling retainHandling,
			String only) {
	}

	private static final class ClientRoute {

		private final String id;

		private final Options options;

		private List<String> filters;

		private volatile IMqttMessageListener listener;

		private CompletableFuture<Void> registration = CompletableFuture.completedFuture(null);

		private ClientRoute(String id, Options options, List<String> filters, IMqttMessageListener listener) {
			this.id = id;
			this.options = options;
			this.filters = List.copyOf(filters);
			this.listener = listener;
		}

	}

}
