package io.gobridge.mqtt.application.replicas;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A customer of a {@link CustomerApplication}: an account at a broker, a device that
 * publishes there, and the table that the session's handler fills. Every broker has the
 * same accounts, and so the same client identifiers and topics.
 */
final class Customer implements AutoCloseable {

	static final int PER_BROKER = 8;

	private static final String DEVICE = "device";

	private static final String FIRST_PASSWORD = "secret-0";

	/** How many readings the device publishes in a second. */
	private static final int RATE = EventSize.of(5, 20);

	final String name;

	final ReadingTable table;

	final boolean deduplicates;

	private final MosquittoBroker broker;

	private final String account;

	private String url;

	private String password = FIRST_PASSWORD;

	private TestClient device;

	private CompletableFuture<Void> load;

	private volatile int confirmed;

	private volatile boolean publishing;

	Customer(String region, int account, MosquittoBroker broker, JdbcTemplate jdbc) {
		this.name = region + account;
		this.account = "account" + account;
		this.broker = broker;
		this.url = broker.url();
		this.deduplicates = account % 2 == 1;
		this.table = ReadingTable.create(jdbc, this.name);
	}

	static MosquittoBroker startBroker() {
		MosquittoBroker.Builder builder = MosquittoBroker.builder().user(DEVICE, DEVICE);
		IntStream.range(0, PER_BROKER).forEach((account) -> builder.user("account" + account, FIRST_PASSWORD));
		return builder.start();
	}

	void connectThrough(int port) {
		this.url = "mqtt://127.0.0.1:" + port;
	}

	String insert() {
		return "insert into customer values ('%s', '%s', '%s', '%s', %s)".formatted(this.name, this.url, this.account,
				this.password, this.deduplicates);
	}

	String update(String assignment) {
		return "update customer set %s where name = '%s'".formatted(assignment, this.name);
	}

	String delete() {
		return "delete from customer where name = '" + this.name + "'";
	}

	/**
	 * Changes the password at the broker, which ends the account's connections. Returns
	 * the SQL that stores the new password.
	 */
	String changePassword() {
		this.password = "secret-" + UUID.randomUUID();
		this.broker.changePassword(this.account, this.password);
		return update("password = '" + this.password + "'");
	}

	/**
	 * How many connections of the account the broker has accepted, including those that
	 * are only for publishing.
	 */
	long connections() {
		return this.broker.log()
			.lines()
			.filter((line) -> line.contains("New client connected") && line.contains("u'" + this.account + "'"))
			.count();
	}

	void beginPublishing() {
		this.device = TestClient.connect(this.broker.port(), DEVICE + "-" + this.name,
				(connect) -> connect.simpleAuth()
					.username(DEVICE)
					.password(DEVICE.getBytes(StandardCharsets.UTF_8))
					.applySimpleAuth());
		this.device.subscribe("receipts/" + this.account, 1);
		this.publishing = true;
		this.load = CompletableFuture.runAsync(this::publish, (task) -> new Thread(task, this.name).start());
	}

	/**
	 * Publishes steadily, but pauses before the unhandled readings could overflow the
	 * broker's queue, since the session may be absent for any length of time.
	 */
	private void publish() {
		int allowed = 0;
		while (this.publishing) {
			if (this.confirmed < allowed) {
				this.device.publish("readings/" + this.account, 1, reading(this.confirmed));
				this.confirmed++;
			}
			else {
				allowed = this.table.readings(0) + Devices.WITHIN_QUEUE;
			}
			LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / ((this.confirmed < allowed) ? RATE : 1));
		}
	}

	private String reading(int number) {
		return this.name + " " + number;
	}

	/** How many readings the broker has acknowledged. They are numbered from 0. */
	int confirmed() {
		return this.confirmed;
	}

	/** Stops publishing, and fails unless the broker has accepted every reading. */
	void finish() {
		this.publishing = false;
		this.load.join();
	}

	/**
	 * Counts the duplicate rows. One statement takes both counts, since rows keep
	 * arriving.
	 */
	int doubled() {
		return this.table.jdbc()
			.queryForObject("select count(*) - count(distinct number) from " + this.name, Integer.class);
	}

	/** The names of the customers whose readings are in this customer's table. */
	List<String> senders() {
		return this.table.jdbc().queryForList("select distinct member from " + this.name, String.class);
	}

	List<String> receipts() {
		return this.device.messages().stream().map(TestClient.Received::payload).distinct().toList();
	}

	List<String> dueReceipts() {
		return IntStream.range(0, this.confirmed)
			.filter((number) -> CustomerApplication.getsReceipt(number, this.deduplicates))
			.mapToObj(this::reading)
			.toList();
	}

	@Override
	public void close() {
		this.publishing = false;
		if (this.device != null) {
			this.device.close();
		}
	}

	@Override
	public String toString() {
		return this.name;
	}

}
