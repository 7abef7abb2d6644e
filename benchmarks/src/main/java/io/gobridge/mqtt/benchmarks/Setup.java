package io.gobridge.mqtt.benchmarks;

import java.util.List;
import java.util.stream.Stream;

/**
 * How an application of the end-to-end benchmark is configured.
 *
 * @param name the setup's name in options and tables
 * @param client the MQTT library, as a profile of {@link ReadingsApplication}
 * @param properties its Spring properties beyond addresses and paths
 * @param raisedQueue whether the broker has the {@link #RAISED_QUEUE} instead of
 * Mosquitto's default of 1,000 messages
 */
record Setup(String name, String client, List<String> properties, boolean raisedQueue) {

	static final String RAISED_QUEUE = "max_queued_messages 100000";

	static final int WIDE_WINDOW = 60_000;

	private static final String BASELINE = "baseline";

	static final Setup SPRING_INTEGRATION = of("spring-integration");

	static final Setup HIVEMQ = of("hivemq");

	/**
	 * The HiveMQ client with a large Receive Maximum, so that a backlog waits
	 * unacknowledged on its heap instead of in the broker's queue.
	 */
	static final Setup HIVEMQ_WIDE = HIVEMQ.withReceiveMaximum(WIDE_WINDOW).variant("wide");

	/** The HiveMQ client, with payloads converted on the handler's thread. */
	static final Setup HIVEMQ_LATE = HIVEMQ.variant("late", "peer.converts-late=true");

	private static final Setup STARTER = of("gobridge");

	/** An application that sets only its name and addresses. */
	static final Setup DEFAULT = STARTER.variant("default");

	static final Setup GOBRIDGE = STARTER.with("gobridge.mqtt.preset=none");

	static final Setup GOBRIDGE_WIDE = GOBRIDGE.withReceiveMaximum(WIDE_WINDOW).variant("wide");

	static final Setup INBOX = GOBRIDGE.variant("inbox", "gobridge.mqtt.inbox.enabled=true");

	static final Setup PRESET = STARTER.variant("preset", "gobridge.mqtt.preset=resilient");

	static final Setup DEDUP = GOBRIDGE.deduplicating();

	static final Setup INBOX_DEDUP = INBOX.deduplicating();

	static final Setup PRESET_DEDUP = PRESET.deduplicating();

	private static final String TRANSACTION_SIZE = "gobridge.mqtt.routes.row.transaction-size=" + Ingest.BATCH_SIZE;

	static final Setup PRESET_TX = PRESET.variant("tx", TRANSACTION_SIZE);

	static final Setup PRESET_TX_DEDUP = PRESET_TX.deduplicating();

	static final Setup PRESET_TRANSACTIONAL = PRESET.variant("transactional", "spring.profiles.include=transactional");

	static final Setup RECORDING = STARTER.variant("recording", "gobridge.mqtt.preset=resilient", "recording=true");

	static final Setup RECORDING_TX = RECORDING.variant("tx", TRANSACTION_SIZE);

	static final Setup PROVIDED = STARTER.variant("provided", "gobridge.mqtt.preset=resilient",
			"provided-readings=true");

	static final Setup PROVIDED_TX = PROVIDED.variant("tx", TRANSACTION_SIZE);

	private static final String REPLICAS = "gobridge.mqtt.preset=replicated";

	static final Setup REPLICATED = STARTER.variant("replicated", REPLICAS,
			"gobridge.mqtt.jdbc.initialize-schema=always");

	static final Setup REPLICATED_TX = REPLICATED.variant("tx", TRANSACTION_SIZE);

	private static final String RETENTION = "gobridge.mqtt.inbox.retention=24h";

	static final Setup PRESET_KEEPING = PRESET.variant("keeping", RETENTION);

	static final Setup PRESET_DEDUP_KEEPING = PRESET_DEDUP.variant("keeping", RETENTION);

	static final Setup REPLICATED_KEEPING = REPLICATED.variant("keeping", RETENTION);

	static final Setup SPRING_INTEGRATION_X8 = SPRING_INTEGRATION.onEightThreads();

	static final Setup HIVEMQ_X8 = HIVEMQ.onEightThreads();

	static final Setup PRESET_X8 = PRESET.onEightThreads();

	static final Setup REPLICATED_X8 = REPLICATED.onEightThreads();

	static final Setup PRESET_TX_X8 = PRESET_TX.onEightThreads();

	static final Setup REPLICATED_TX_X8 = REPLICATED_TX.onEightThreads();

	private static final String WEB = "spring.main.web-application-type=servlet";

	static final Setup ACTUATOR = STARTER.variant("actuator", "gobridge.mqtt.preset=resilient").withEndpoints();

	static final Setup ACTUATOR_TX = ACTUATOR.variant("tx", TRANSACTION_SIZE);

	static final Setup DIGESTS = storingKeys("digest");

	static final Setup SORTED = storingKeys("sorted");

	static final List<Setup> ALL = List.of(SPRING_INTEGRATION, HIVEMQ, HIVEMQ_WIDE, HIVEMQ_LATE, DEFAULT, GOBRIDGE,
			GOBRIDGE_WIDE, INBOX, PRESET, DEDUP, INBOX_DEDUP, PRESET_DEDUP, PRESET_TX, PRESET_TX_DEDUP,
			PRESET_TRANSACTIONAL, RECORDING, RECORDING_TX, PROVIDED, PROVIDED_TX, REPLICATED, REPLICATED_TX,
			SPRING_INTEGRATION_X8, HIVEMQ_X8, PRESET_X8, REPLICATED_X8, PRESET_TX_X8, REPLICATED_TX_X8, ACTUATOR,
			ACTUATOR_TX, DIGESTS, SORTED, PRESET_KEEPING, PRESET_DEDUP_KEEPING, REPLICATED_KEEPING);

	private static Setup of(String client) {
		return new Setup(client, client, List.of(), false);
	}

	/**
	 * The {@code resilient} preset, with a batch route that de-duplicates
	 * {@link KeyedTraffic} by the given kind of key.
	 */
	private static Setup storingKeys(String kind) {
		return STARTER.variant(kind, "gobridge.mqtt.preset=resilient", "gobridge.mqtt.route.deduplication-keys=" + kind,
				"gobridge.mqtt.routes.batch.deduplicate-by=payload.key", "gobridge.mqtt.jdbc.initialize-schema=always");
	}

	private Setup deduplicating() {
		return variant("dedup", "gobridge.mqtt.routes.row.deduplicate-by=payload.id",
				"gobridge.mqtt.routes.batch.deduplicate-by=payload.id", "gobridge.mqtt.jdbc.initialize-schema=always");
	}

	private Setup onEightThreads() {
		return isGoBridge()
				? variant("x8", "gobridge.mqtt.routes.row.concurrency=8", "gobridge.mqtt.routes.batch.concurrency=8")
				: variant("x8", "peer.threads=8");
	}

	Setup countingAcknowledgments() {
		return with("count-acknowledgments=" + isGoBridge());
	}

	/**
	 * Returns this setup for the baseline, the other build of the engine that
	 * {@code bench.baseline} names.
	 */
	Setup baseline() {
		return variant(BASELINE);
	}

	/**
	 * Returns a second copy of the baseline, which shows how much the results of
	 * identical builds differ.
	 */
	Setup baselineAgain() {
		return baseline().variant("again");
	}

	boolean isBaseline() {
		return !nameInOptions().equals(this.name);
	}

	/**
	 * The name by which the options select this setup. A baseline is selected by the name
	 * of the setup that it copies.
	 */
	String nameInOptions() {
		return this.name.replaceFirst("-" + BASELINE + ".*", "");
	}

	private Setup variant(String suffix, String... properties) {
		return new Setup(this.name + "-" + suffix, this.client, with(properties).properties, this.raisedQueue);
	}

	Setup with(String... properties) {
		return new Setup(this.name, this.client,
				Stream.concat(this.properties.stream(), Stream.of(properties)).toList(), this.raisedQueue);
	}

	Setup withReceiveMaximum(int receiveMaximum) {
		return with((isGoBridge() ? "gobridge.mqtt.session" : "peer") + ".receive-maximum=" + receiveMaximum);
	}

	/**
	 * Returns the setup as throughput measurements use it. GoBridge keeps its defaults,
	 * and the other clients get a Receive Maximum that does not limit them.
	 */
	Setup forRates() {
		return (isGoBridge() ? this : withReceiveMaximum(RateComparison.RECEIVE_MAXIMUM)).withRaisedQueue();
	}

	/**
	 * Adds a web server on a free port, with the Actuator endpoints {@code mqtt} and
	 * {@code mqttdeadletters}.
	 */
	Setup withEndpoints() {
		return with(WEB, "server.address=127.0.0.1", "server.port=0",
				"management.endpoints.web.exposure.include=mqtt,mqttdeadletters");
	}

	boolean hasEndpoints() {
		return this.properties.contains(WEB);
	}

	Setup withRaisedQueue() {
		return new Setup(this.name, this.client, this.properties, true);
	}

	boolean keeps() {
		return this.properties.contains(RETENTION);
	}

	boolean isReplicated() {
		return this.properties.contains(REPLICAS);
	}

	boolean isGoBridge() {
		return this.client.equals("gobridge");
	}

}
