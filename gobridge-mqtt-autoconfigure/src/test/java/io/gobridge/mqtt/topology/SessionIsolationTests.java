package io.gobridge.mqtt.topology;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Each customer's code sets a login and never clears it. Nobody else may see it. */
@EnabledIfMosquitto
@Tag("slow")
class SessionIsolationTests extends SiteFixture {

	private static final List<String> CUSTOMERS = List.of("one", "two");

	@AutoClose
	private final MosquittoBroker mosquitto = MosquittoBroker.run();

	@AutoClose
	private final PlainClient device = PlainClient.connect(this.mosquitto.port());

	private final ThreadLocal<String> login = new InheritableThreadLocal<>();

	private final Set<String> leaks = ConcurrentHashMap.newKeySet();

	private final Queue<Acknowledgment> unsettled = new ConcurrentLinkedQueue<>();

	private Consumer<MqttRouteDefinitionBuilder> handler = (route) -> route.handler(String.class,
			(customer, context) -> {
				logIn(customer);
				this.handled.add(customer);
			});

	@AfterEach
	void assertNoLeak() {
		this.login.remove();
		assertThat(this.leaks).isEmpty();
	}

	@Test
	@Tag("promise")
	void handlersNeverSeeTheLoginOfAnotherSession() {
		startCustomers(application());
		for (int i = 0; i < 5; i++) {
			CUSTOMERS.forEach((customer) -> handle(customer, customer));
		}
	}

	@Test
	void aSessionThatIsRemovedAndAddedAgainDoesNotSeeItsEarlierLogin() {
		RunningTopology instance = startCustomers(application());
		handle("one", "earlier customer");
		Map<String, Object> keys = this.sites.remove("one");
		instance.refresh().join();
		await().until(() -> !sessions(instance).contains("one"));
		this.sites.put("one", keys);
		subscribed(instance, "one");
		handle("one", "later customer");
	}

	@Test
	void listenersAndPublishCallbacksNeverSeeTheLoginOfAnotherSession() {
		RunningTopology instance = startCustomers(application().customize((builder) -> builder.listeners((event) -> {
			if (event instanceof MqttSessionEvent ours) {
				logIn(ours.session());
			}
		})));
		for (String customer : CUSTOMERS) {
			logInAfter(customer, () -> manager(instance).template(customer).publish("out", "1"));
			logInAfter(customer, manager(instance).session(customer)::reconnect);
		}
	}

	@Test
	void theCallbackOfAStopRunsOnAThreadOfItsSession() {
		RunningTopology instance = startCustomers(application());
		assertThat(logInAfter("one", manager(instance).session("one")::stop)).startsWith("gobridge-mqtt-one-callers-");
	}

	@Test
	void theCallbackOfARejectionRunsOnAThreadOfItsSession() {
		startWithManualAcknowledgment();
		assertThat(logInAfter("one", () -> receive().reject("unwanted"))).startsWith("gobridge-mqtt-one-callers-");
	}

	@Test
	void callbacksOfRedrivesLeaveNoLoginBehind() {
		MqttDeadLetters letters = startWithManualAcknowledgment().bean(MqttDeadLetters.class);
		receive().reject("unwanted").join();
		// The dead letter is in the inbox first, and reaches the store later.
		await().until(() -> !letters.list(DeadLetterFilter.ALL, null, 1).isEmpty());
		String id = letters.list(DeadLetterFilter.ALL, null, 1).get(0).id();
		// More than the stores have threads.
		for (int i = 0; i < 20; i++) {
			String customer = "customer " + i;
			CompletableFuture<?> redrive = (i % 2 == 0) ? letters.redrive(id)
					: letters.redriveAll(DeadLetterFilter.ALL, 100);
			CompletableFuture<Void> callback = redrive.thenRun(() -> logIn(customer));
			nextUnsettled().reject("still unwanted");
			callback.join();
		}
	}

	@Test
	void callbacksOfTheTopologyManagerLeaveNoLoginBehind() {
		MqttTopologyManager manager = manager(startCustomers(application()));
		for (String customer : CUSTOMERS) {
			logInAfter(customer, manager::refresh);
			logInAfter(customer, () -> manager.erase("former-" + customer));
			logInAfter(customer, () -> manager.testConnection((keys) -> keys.put("url", this.mosquitto.url())));
		}
	}

	@Test
	void codeThatFollowsAHandlersPlainFutureLeavesNoLoginBehind() {
		for (String customer : CUSTOMERS) {
			FutureTask<String> work = new FutureTask<>(() -> "reply");
			CompletableFuture<Void> conversion = ReturnValues.resolve(work).thenRun(() -> logIn(customer));
			work.run();
			conversion.join();
		}
	}

	@Test
	void theCredentialsProviderOfAConnectionTestDoesNotInheritTheCallersLogin() {
		RunningTopology instance = start(
				application().bean(MqttCredentialsProvider.class, new MqttCredentialsProvider() {

					@Override
					public MqttCredentials credentials() {
						logIn("tested");
						return MqttCredentials.NONE;
					}

					@Override
					public boolean appliesToProvidedSession(String session) {
						return true;
					}

				}));
		logIn("caller");
		manager(instance).testConnection((keys) -> keys.put("url", this.mosquitto.url())).join();
	}

	@Test
	void aCustomizerDoesNotInheritTheLoginOfWhoeverRestartsTheContext() {
		RunningTopology instance = startCustomers(
				application().bean(MqttConnectionOptionsCustomizer.class, new MqttConnectionOptionsCustomizer() {

					@Override
					public void customize(String session, MqttConnectionOptions options) {
						logIn(session);
					}

					@Override
					public boolean appliesToProvidedSession(String session) {
						return true;
					}

				}));
		instance.context().stop();
		logIn("caller");
		instance.context().start();
		subscribed(instance, "one", "two");
	}

	private RunningTopology startCustomers(TestApplication application) {
		CUSTOMERS.forEach((customer) -> site(customer, this.mosquitto.url()));
		this.answer = (topology) -> this.sites.forEach((name, row) -> {
			topology.session(name, (keys) -> keys.putAll(row));
			topology.route(name, (route) -> this.handler.accept(route.session(name).topic(name)));
		});
		return subscribed(start(application), "one", "two");
	}

	private RunningTopology startWithManualAcknowledgment() {
		this.handler = (route) -> route.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> this.unsettled.add(acknowledgment));
		return startCustomers(application());
	}

	private Acknowledgment receive() {
		this.device.publish("one", 1, "1");
		return nextUnsettled();
	}

	private Acknowledgment nextUnsettled() {
		await().until(() -> !this.unsettled.isEmpty());
		return this.unsettled.remove();
	}

	private void handle(String session, String customer) {
		this.device.publish(session, 1, customer);
		await().until(() -> this.handled.remove(customer));
	}

	/**
	 * Logs in from a callback, and returns the name of its thread. Repeats an operation
	 * that has completed before its callback was attached.
	 */
	private String logInAfter(String customer, Supplier<CompletableFuture<?>> operation) {
		Thread test = Thread.currentThread();
		return await().pollInSameThread()
			.until(() -> operation.get()
				.thenApply((result) -> (Thread.currentThread() != test) ? logIn(customer) : "")
				.join(), (thread) -> !thread.isEmpty());
	}

	private String logIn(String customer) {
		String thread = Thread.currentThread().getName();
		String found = this.login.get();
		if (found != null && !found.equals(customer)) {
			this.leaks.add(customer + " saw " + found + " on " + thread);
		}
		this.login.set(customer);
		return thread;
	}

}
