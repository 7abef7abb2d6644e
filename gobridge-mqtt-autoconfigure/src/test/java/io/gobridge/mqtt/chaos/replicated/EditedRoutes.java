package io.gobridge.mqtt.chaos.replicated;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.chaos.replicated.MeterApplication.Work;
import io.gobridge.mqtt.route.MqttRouteContext;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Provides the routes of a {@link MeterApplication} from a table that is edited during a
 * chaos round, and the {@link Guest} session. It reads the table over the same unreliable
 * network link as the handlers.
 * <p>
 * A row has only a revision number, which determines the route's topic filters and
 * settings. Concurrency and batch size never exceed those of the {@link Setup}, from
 * which the {@link Checker} computes how many rows may still follow a pause.
 */
final class EditedRoutes implements MqttTopologyProvider {

	private final Setup setup;

	private final String brokerUrl;

	private final Work work;

	private final JdbcTemplate jdbc;

	private final TransactionTemplate transaction;

	private final ObjectProvider<MqttTopologyManager> manager;

	EditedRoutes(Environment environment, Work work, JdbcTemplate jdbc, TransactionTemplate transaction,
			ObjectProvider<MqttTopologyManager> manager) {
		this.setup = Setup.parse(environment.getRequiredProperty("setup"));
		this.brokerUrl = environment.getRequiredProperty("gobridge.mqtt.url");
		this.work = work;
		this.jdbc = jdbc;
		this.transaction = transaction;
		this.manager = manager;
	}

	void editRoutes() {
		edit("update route set revision = revision + 1");
	}

	void editGuest() {
		edit(Guest.EDIT);
	}

	private void edit(String sql) {
		try {
			this.transaction.executeWithoutResult((status) -> {
				this.jdbc.update(sql);
				this.manager.getObject().refresh();
			});
		}
		catch (DataAccessException | TransactionException ex) {
			// An edit may fail during a fault. A real user would see the error.
		}
	}

	@Override
	public void provide(MqttTopology topology) {
		Guest guest = Guest.read(this.jdbc);
		if (guest.isPresent()) {
			topology.session(Guest.NAME, (keys) -> {
				keys.put("url", this.brokerUrl);
				keys.put("client-id", Setup.clientId(Guest.NAME));
				keys.put("cluster-id", "broker");
				keys.put("ledger.unknown-history", "adopt");
				keys.put("session.broker-type", "mosquitto");
				keys.put("session.keep-alive", guest.keepAlive() + "s");
			});
		}
		this.jdbc.query("select id, revision from route", (row) -> {
			String session = row.getString(1);
			int revision = row.getInt(2);
			if (guest.isPresent() || !session.equals(Guest.NAME)) {
				topology.route(session, (route) -> define(route, session, revision));
			}
		});
	}

	/**
	 * Defines a route from its revision. Every second revision changes the settings, and
	 * every third the topic filters.
	 */
	private void define(MqttRouteDefinitionBuilder route, String session, int revision) {
		switch (revision / 3 % 3) {
			case 0 -> route.topic("in/" + session + "/+");
			case 1 -> route.topic("in/" + session + "/+", "spare/" + session);
			default -> route.topic("in/" + session + "/#");
		}
		int settings = revision / 2;
		route.session(session)
			.deduplicateBy(this.setup.deduplicate() ? "payload" : null)
			.concurrency(this.setup.concurrency() - settings % this.setup.concurrency());
		int size = Setup.BATCH_SIZE / (1 + settings % 2);
		String otherHandler = this.setup.handler().equals("single") ? "shared" : "single";
		String handler = (settings % 3 == 1) ? otherHandler : this.setup.handler();
		if (handler.equals("batch")) {
			route.batchSize(size)
				.batchTimeout(Duration.ofMillis(50))
				.batchHandler(Integer.class, (numbers, contexts) -> store(session, revision, numbers, contexts));
			return;
		}
		if (handler.equals("shared")) {
			route.transactionSize(size);
		}
		route.handler(Integer.class, (number, context) -> store(session, revision, List.of(number), List.of(context)));
	}

	private void store(String session, int revision, List<Integer> numbers, List<MqttRouteContext> contexts) {
		this.transaction.executeWithoutResult((status) -> this.work.handle(session, revision, numbers,
				contexts.stream().map(MqttRouteContext::delivery).toList()));
	}

}
