package io.gobridge.mqtt.chaos.replicated;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import org.springframework.util.Assert;

/**
 * The configuration of the service and the devices in one chaos round. Each message is a
 * number, which determines its device.
 *
 * @param platform {@code postgresql} or {@code mariadb}
 * @param handler {@code single}, {@code shared} for {@code transactionSize}, or
 * {@code batch}
 * @param databases 1, or 2 if the inbox has its own
 * @param sessions the number of configured sessions, 1 or 2
 * @param provided whether the routes come from a table, and not from annotations
 * @param guest whether there is also a provided session, the {@link Guest}
 * @param retention for how many seconds the inbox keeps handled messages, or 0
 */
record Setup(String platform, int databases, int replicas, int sessions, String handler, boolean deduplicate,
		int concurrency, boolean provided, boolean guest, int retention) {

	static final String APPLICATION = "meters";

	static final int DEVICES = 50;

	/** Messages a second. */
	static final int RATE = 100;

	static final int BATCH_SIZE = 20;

	/**
	 * The handler rejects one in this many messages of the unreliable devices. It is a
	 * prime, so that the bad messages visit each of them.
	 */
	private static final int BAD_EVERY = 211;

	/**
	 * How many devices send bad messages. If all did, each would reach a bad message in a
	 * long backlog, and the route would infer an outage and wait for minutes. It does not
	 * while over a third of its devices succeed.
	 */
	private static final int UNRELIABLE_DEVICES = 30;

	private static final List<String> SESSIONS = List.of("default", "second");

	Setup {
		Assert.isTrue(List.of("postgresql", "mariadb").contains(platform), "platform is postgresql or mariadb");
		Assert.isTrue(List.of("single", "shared", "batch").contains(handler), "handler is single, shared or batch");
		Assert.isTrue(provided || !guest, "guest=true needs provided=true");
	}

	static Setup parse(String text) {
		Map<String, String> values = new HashMap<>();
		for (String pair : text.strip().split(" +")) {
			String[] parts = pair.split("=", 2);
			Assert.isTrue(parts.length == 2, () -> "'" + pair + "' is not of the form name=value");
			values.put(parts[0], parts[1]);
		}
		UnaryOperator<String> value = (name) -> {
			Assert.isTrue(values.containsKey(name), () -> "The schedule lacks " + name + "=");
			return values.get(name);
		};
		return new Setup(value.apply("platform"), Integer.parseInt(value.apply("databases")),
				Integer.parseInt(value.apply("replicas")), Integer.parseInt(value.apply("sessions")),
				value.apply("handler"), Boolean.parseBoolean(value.apply("deduplicate")),
				Integer.parseInt(value.apply("concurrency")), Boolean.parseBoolean(values.get("provided")),
				Boolean.parseBoolean(values.get("guest")), Integer.parseInt(values.getOrDefault("retention", "0")));
	}

	boolean isPostgreSql() {
		return this.platform.equals("postgresql");
	}

	/** The names of all sessions. Each has one route, whose id is the session's name. */
	List<String> sessionNames() {
		return this.guest ? Stream.concat(configuredSessions().stream(), Stream.of(Guest.NAME)).toList()
				: configuredSessions();
	}

	List<String> configuredSessions() {
		return SESSIONS.subList(0, this.sessions);
	}

	static int device(int number) {
		return Math.abs(number) % DEVICES;
	}

	String session(int number) {
		List<String> names = sessionNames();
		return names.get(device(number) / 2 % names.size());
	}

	String topic(int number) {
		return "in/" + session(number) + "/" + device(number);
	}

	static int qos(int number) {
		return 1 + device(number) % 2;
	}

	/**
	 * Whether the handler rejects the message. A redrive corrects it by negating the
	 * number.
	 */
	boolean isBad(int number) {
		return number > 0 && number % BAD_EVERY == 0 && device(number) < UNRELIABLE_DEVICES;
	}

	static String clientId(String session) {
		return APPLICATION + "-" + session;
	}

	@Override
	public String toString() {
		return "platform=%s databases=%d replicas=%d sessions=%d handler=%s deduplicate=%s concurrency=%d".formatted(
				this.platform, this.databases, this.replicas, this.sessions, this.handler, this.deduplicate,
				this.concurrency) + (this.provided ? " provided=true" : "") + (this.guest ? " guest=true" : "")
				+ ((this.retention > 0) ? " retention=" + this.retention : "");
	}

}
