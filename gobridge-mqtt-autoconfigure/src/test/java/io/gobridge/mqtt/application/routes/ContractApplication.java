package io.gobridge.mqtt.application.routes;

import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.application.Spans;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.integration.config.EnableIntegration;

import static org.awaitility.Awaitility.await;

/**
 * An application on a Mosquitto with default limits, which the tests of
 * {@link RouteContractTests} share and add their routes to.
 */
final class ContractApplication implements AutoCloseable {

	private final MosquittoBroker broker = MosquittoBroker.run();

	final TcpTap line = TcpTap.to(this.broker.port());

	final TestClient peer = TestClient.connect(this.broker.port());

	private final ConfigurableApplicationContext context;

	ContractApplication(Path store, String... keys) {
		this.context = TestApplication.of(Beans.class)
			.properties("management.tracing.sampling.probability=1.0", "gobridge.mqtt.url=" + this.line.url(),
					"gobridge.mqtt.client-id=contract", "gobridge.mqtt.preset=none",
					// The following properties only shorten the waits.
					"gobridge.mqtt.route.retry.initial-interval=1ms", "gobridge.mqtt.route.max-redeliveries=1",
					"gobridge.mqtt.route.retry-later.initial-interval=50ms",
					"gobridge.mqtt.reconnect.initial-delay=20ms", "gobridge.mqtt.reconnect.max-delay=100ms",
					"gobridge.mqtt.shutdown.drain-timeout=1s")
			.mqtt("store.path=" + store)
			.mqtt(keys)
			.start()
			.context();
		awaitActive();
	}

	<T> T bean(Class<T> type) {
		return this.context.getBean(type);
	}

	MqttRouteRegistry routes() {
		return bean(MqttRouteRegistry.class);
	}

	MqttRouteSnapshot route(String id) {
		return routes().routes().stream().filter((route) -> route.id().equals(id)).findFirst().orElseThrow();
	}

	MqttSession session() {
		return bean(MqttSession.class);
	}

	Router router() {
		return bean(SessionEngines.class).all().iterator().next().router();
	}

	List<DeadLetter> deadLetters(String route) {
		MqttDeadLetters letters = bean(MqttDeadLetters.class);
		return letters.list(DeadLetterFilter.ALL.withRoute(route), null, 100)
			.stream()
			.flatMap((letter) -> letters.find(letter.id()).stream())
			.toList();
	}

	void awaitActive() {
		await("an active session").until(() -> session().state() == SessionState.ACTIVE);
	}

	/** Waits until every received message is acknowledged to the broker. */
	void awaitAcknowledged() {
		await("all acknowledgements").until(() -> router().snapshot().unsettled() == 0);
	}

	/**
	 * Waits until all messages are acknowledged and the inbox is empty, so that none can
	 * be delivered again.
	 */
	void awaitSettled() {
		awaitAcknowledged();
		await("an empty inbox").until(() -> {
			InboxSnapshot inbox = router().inbox();
			return inbox == null || (inbox.routes().isEmpty() && inbox.unrouted() == 0);
		});
	}

	/** Cuts the connection and waits for the next. */
	void loseConnection() {
		int before = this.line.connectionCount();
		this.line.cutAll();
		await().until(() -> this.line.connectionCount() > before);
		awaitActive();
	}

	/** Stops the application in an orderly way, and starts it again. */
	void restart() {
		this.context.stop();
		this.context.start();
		await().until(() -> session().state() == SessionState.ACTIVE || session().state() == SessionState.DEGRADED);
	}

	@Override
	public void close() {
		this.context.close();
		this.peer.close();
		this.line.close();
		this.broker.close();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	@EnableIntegration
	@Import(Spans.class)
	static class Beans {

	}

}
