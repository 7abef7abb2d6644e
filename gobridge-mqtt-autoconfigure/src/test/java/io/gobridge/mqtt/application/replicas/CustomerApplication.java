package io.gobridge.mqtt.application.replicas;

import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * An application with a session and a route for each {@link Customer} in a table. It
 * answers questions, and runs any other line as SQL that edits the table.
 */
@Import(CustomerApplication.Sessions.class)
class CustomerApplication implements ChildApplication.Answers {

	static final String TABLE = "create table customer (name text primary key, url text, account text, "
			+ "password text, deduplicate boolean, outage boolean default false)";

	/** The number of messages from which an inbox counts as backlogged. */
	private static final int BACKLOG = 30;

	private final List<Object> availability = new CopyOnWriteArrayList<>();

	/**
	 * Whether the handler publishes a receipt for a reading. Routes with de-duplication
	 * publish none, since a kill could lose their publishes to an embedded outbox.
	 */
	static boolean getsReceipt(int number, boolean deduplicated) {
		return number % 10 == 0 && !deduplicated;
	}

	@EventListener
	void changed(AvailabilityChangeEvent<?> event) {
		this.availability.add(event.getState());
	}

	@Override
	public Object answer(RunningApplication application, String question) {
		if (question.startsWith("publish ")) {
			return application.bean(MqttTopologyManager.class)
				.template(question.split(" ")[1])
				.publish("ping", "")
				.handle((result, failure) -> failure == null)
				.toCompletableFuture()
				.join();
		}
		return switch (question) {
			case "availability changes" -> this.availability;
			case "forget refusals" -> this.availability.removeIf(ReadinessState.REFUSING_TRAFFIC::equals);
			case "sessions" -> names(application, (parts) -> true);
			case "subscribed" -> names(application,
					(parts) -> parts.session().snapshot().connAck() != null && parts.reconciler()
						.snapshot()
						.subscriptions()
						.stream()
						.anyMatch((status) -> status.grantedQos() != null));
			case "backlogged" -> names(application, (parts) -> parts.router().backlog() >= BACKLOG);
			case "with losses" -> names(application, (parts) -> !parts.losses().all().isEmpty());
			case "dead letters" -> application.bean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 100).size();
			case "failed answers" -> application.bean(Sessions.class).failedAnswers;
			case "mend" -> application.bean(Sessions.class).failing = false;
			default -> PlantApplication.edit(application, question);
		};
	}

	private static String names(RunningApplication application, Predicate<MqttSessionParts> condition) {
		return application.bean(SessionEngines.class)
			.parts()
			.stream()
			.filter(condition)
			.map((parts) -> parts.session().name())
			.collect(Collectors.joining(" "));
	}

	/**
	 * A row of the table {@code customer}. The account serves as user name, client
	 * identifier and topic level.
	 */
	record Row(String name, String url, String account, String password, boolean deduplicate, boolean outage) {
	}

	static class Sessions implements MqttTopologyProvider {

		private final JdbcTemplate jdbc;

		private final ObjectProvider<MqttTopologyManager> manager;

		private final AtomicInteger failedAnswers = new AtomicInteger();

		private volatile boolean failing;

		Sessions(DataSource dataSource, ObjectProvider<MqttTopologyManager> manager, Environment environment) {
			this.jdbc = new JdbcTemplate(dataSource);
			this.manager = manager;
			this.failing = environment.containsProperty("failing");
		}

		@Override
		public void provide(MqttTopology topology) throws PlantApplication.ProviderFailure {
			if (this.failing) {
				this.failedAnswers.incrementAndGet();
				throw new PlantApplication.ProviderFailure();
			}
			for (Row row : this.jdbc.query("select * from customer", new DataClassRowMapper<>(Row.class))) {
				topology.session(row.name(), (keys) -> {
					keys.put("url", row.url());
					keys.put("client-id", row.account());
					keys.put("username", row.account());
					keys.put("password", row.password());
				});
				topology.route("readings-" + row.name(),
						(route) -> route.session(row.name())
							.topic("readings/" + row.account())
							.deduplicateBy(row.deduplicate() ? "payload" : null)
							.handler(String.class, (reading, context) -> store(row, reading)));
			}
		}

		/** Stores a reading, whose payload is its sender's name and a number. */
		private void store(Row row, String reading) throws ConnectException {
			if (row.outage()) {
				throw new ConnectException("The customer's system is down");
			}
			String[] words = reading.split(" ");
			int number = Integer.parseInt(words[1]);
			this.jdbc.update("insert into " + row.name() + " (member, device, number) values (?, 0, ?)", words[0],
					number);
			if (getsReceipt(number, row.deduplicate())) {
				this.manager.getObject().template(row.name()).publishDurably("receipts/" + row.account(), reading);
			}
		}

	}

}
