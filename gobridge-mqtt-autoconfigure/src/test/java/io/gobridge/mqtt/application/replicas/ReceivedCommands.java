package io.gobridge.mqtt.application.replicas;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.store.PostgreSql;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Records the commands that a {@link BusyApplication} publishes, so that an {@link Event}
 * can check them like readings. The table is on a server that no fault affects.
 */
final class ReceivedCommands implements AutoCloseable {

	private final PostgreSql database = PostgreSql.shared();

	final ReadingTable table = ReadingTable.create(new JdbcTemplate(this.database.dataSource()), "commands");

	private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

	/** The number of commands that are recorded for each subscriber. */
	private final Map<TestClient, Integer> recorded = new HashMap<>();

	/** Subscribes once for each customer, since all commands would overflow one queue. */
	ReceivedCommands(int port, int customers) {
		for (int customer = 0; customer < customers; customer++) {
			TestClient client = TestClient.reconnecting(port);
			client.subscribe("commands/customer-" + customer + "/+", 1);
			this.recorded.put(client, 0);
		}
		this.timer.scheduleWithFixedDelay(this::record, 0, 500, TimeUnit.MILLISECONDS);
	}

	/** Counts the commands that have arrived, recorded or not. */
	int count() {
		return this.recorded.keySet().stream().mapToInt((client) -> (int) client.count()).sum();
	}

	private void record() {
		List<Object[]> rows = new ArrayList<>();
		this.recorded.replaceAll((client, count) -> {
			List<TestClient.Received> all = client.messages();
			all.subList(count, all.size())
				.forEach((command) -> rows.add(new Object[] { command.topic().split("/")[2], command.payload() }));
			return all.size();
		});
		this.table.jdbc().batchUpdate("insert into commands (device, number) values (?::int, ?::int)", rows);
	}

	@Override
	public void close() {
		this.timer.shutdownNow();
		this.recorded.keySet().forEach(TestClient::close);
		this.database.close();
	}

}
