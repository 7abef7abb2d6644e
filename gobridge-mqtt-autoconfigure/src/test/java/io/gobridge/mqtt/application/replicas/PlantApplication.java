package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * An application whose routes are the rows of a table. It answers questions, and runs any
 * other line as SQL that edits the table.
 */
@Import(PlantApplication.Routes.class)
class PlantApplication implements ChildApplication.Answers {

	/** The device whose readings fail while the route's row has {@code refusing} set. */
	static final int REFUSED_DEVICE = 3;

	@Override
	public Object answer(RunningApplication application, String question) {
		MqttSessionParts parts = application.engine().parts();
		Routes routes = application.bean(Routes.class);
		return switch (question) {
			case "degradations" -> parts.session().snapshot().degradations();
			case "routes" -> parts.registry().routes().stream().map(MqttRouteSnapshot::id).toList();
			case "subscriptions" -> parts.reconciler()
				.snapshot()
				.subscriptions()
				.stream()
				.filter((status) -> status.grantedQos() != null)
				.toList();
			case "refusing revision" -> routes.refusingRevision;
			case "failed answers" -> routes.failedAnswers;
			case "mend" -> routes.failing = false;
			case "dead letters" -> application.bean(MqttDeadLetters.class)
				.list(DeadLetterFilter.ALL, null, 10_000)
				.stream()
				.collect(Collectors.groupingBy((letter) -> letter.topic().split("/")[1] + " " + letter.code(),
						Collectors.counting()));
			default -> edit(application, question);
		};
	}

	/** Runs SQL on a topology provider's table, and waits until the change is applied. */
	static String edit(RunningApplication application, String sql) {
		return new TransactionTemplate(application.bean(PlatformTransactionManager.class)).execute((status) -> {
			new JdbcTemplate(application.bean(DataSource.class)).execute(sql);
			return application.bean(MqttTopologyManager.class).refresh();
		}).thenApply((none) -> "refreshed").orTimeout(2, TimeUnit.MINUTES).join();
	}

	/**
	 * A row of the table {@code route}. Spaces separate the filters, and a size of 0
	 * means that the size is not set.
	 */
	record Row(String id, int revision, String filters, boolean deduplicate, int concurrency, int batchSize,
			int transactionSize, boolean refusing) {
	}

	static final class ProviderFailure extends Exception {

		private static final long serialVersionUID = 1;

	}

	static class Routes implements MqttTopologyProvider {

		/**
		 * Retries so often that a failing message waits until the test clears
		 * {@code refusing}.
		 */
		private static final MqttRetry PATIENT = MqttRetry.DEFAULT.withMaxRetries(10_000)
			.withIntervals(Duration.ofMillis(200), 2, Duration.ofSeconds(1));

		private final JdbcTemplate jdbc;

		private final AtomicInteger failedAnswers = new AtomicInteger();

		private volatile boolean failing;

		private volatile int refusingRevision;

		Routes(DataSource dataSource, Environment environment) {
			this.jdbc = new JdbcTemplate(dataSource);
			this.failing = environment.containsProperty("failing");
		}

		@Override
		public void provide(MqttTopology topology) throws ProviderFailure {
			for (Row row : this.jdbc.query("select * from route", new DataClassRowMapper<>(Row.class))) {
				topology.route(row.id(), (route) -> define(route, row));
				// Fails after the first route. If such a partial result were applied, it
				// would remove the other routes.
				if (this.failing) {
					this.failedAnswers.incrementAndGet();
					throw new ProviderFailure();
				}
			}
		}

		private void define(MqttRouteDefinitionBuilder route, Row row) {
			route.topic(row.filters().split(" "))
				.deduplicateBy(row.deduplicate() ? "payload" : null)
				.concurrency(row.concurrency())
				.retry(PATIENT);
			if (row.transactionSize() > 0) {
				route.transactionSize(row.transactionSize());
			}
			if (row.batchSize() > 0) {
				route.batchSize(row.batchSize())
					.batchHandler(Integer.class, (ids, contexts) -> ids.forEach((id) -> store(row, id)));
			}
			else {
				route.handler(Integer.class, (id, context) -> store(row, id));
			}
		}

		private void store(Row row, int id) {
			insert(PlantDevices.plant(id).table(), row.id(), row.revision(), id, PlantDevices.number(id));
			if (row.refusing() && PlantDevices.device(id) == REFUSED_DEVICE) {
				this.refusingRevision = row.revision();
				throw new IllegalStateException("A refused device");
			}
		}

		/**
		 * An annotated route beside the routes from the table. Its filter matches only
		 * one device of each plant, so it cannot hide that another route has lost its
		 * subscription.
		 */
		@MqttRoute(id = "annotated", topic = "plants/+/0", deduplicateBy = "payload")
		void annotated(int id) {
			insert("annotated", "annotated", 0, id, id / PlantDevices.PER_PLANT);
		}

		private void insert(String table, String route, int revision, int id, int number) {
			this.jdbc.update("insert into " + table + " (member, revision, device, number) values (?, ?, ?, ?)", route,
					revision, id % PlantDevices.COUNT, number);
		}

	}

}
