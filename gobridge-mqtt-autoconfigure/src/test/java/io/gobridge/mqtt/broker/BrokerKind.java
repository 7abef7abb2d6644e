package io.gobridge.mqtt.broker;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import static io.gobridge.mqtt.broker.Difference.ALL_IDENTIFIERS_ON_EACH_COPY;
import static io.gobridge.mqtt.broker.Difference.CLOSES_ON_QOS_2;
import static io.gobridge.mqtt.broker.Difference.CONFIRMS_ANY_UNSUBSCRIBE;
import static io.gobridge.mqtt.broker.Difference.CONFIRMS_BEFORE_IT_WRITES;
import static io.gobridge.mqtt.broker.Difference.CONFIRMS_WHILE_IT_STOPS;
import static io.gobridge.mqtt.broker.Difference.COPY_FOR_EACH_FILTER;
import static io.gobridge.mqtt.broker.Difference.EXCEEDS_RECEIVE_MAXIMUM;
import static io.gobridge.mqtt.broker.Difference.GRANTS_QOS_1;
import static io.gobridge.mqtt.broker.Difference.HANGS_ON_A_REPEATED_PUBLISH;
import static io.gobridge.mqtt.broker.Difference.HIDES_RETAIN;
import static io.gobridge.mqtt.broker.Difference.HIDES_THE_SESSION;
import static io.gobridge.mqtt.broker.Difference.LEAKS_DOLLAR_TOPICS;
import static io.gobridge.mqtt.broker.Difference.NO_RETAINED_FOR_WILDCARDS;
import static io.gobridge.mqtt.broker.Difference.NO_SHARED_SUBSCRIPTIONS;
import static io.gobridge.mqtt.broker.Difference.OUT_OF_ORDER;
import static io.gobridge.mqtt.broker.Difference.REFUSES_DOTS;
import static io.gobridge.mqtt.broker.Difference.RESENDS_ON_A_TIMER;
import static io.gobridge.mqtt.broker.Difference.REWRITES_DOTS;
import static io.gobridge.mqtt.broker.Difference.SILENT_TAKE_OVER;
import static io.gobridge.mqtt.broker.Difference.WILL_WAITS_FOR_THE_SESSION;
import static io.gobridge.mqtt.broker.Difference.WITHHOLDS_RETAINED;

/**
 * The brokers that the engine is tried on, each in a process of its own that keeps what
 * it has on the disk.
 */
public enum BrokerKind {

	MOSQUITTO("Mosquitto 2.0.11", 5, MosquittoBroker::available,
			() -> MosquittoBroker.builder().persistent().config("max_queued_messages 0").start(), COPY_FOR_EACH_FILTER,
			CONFIRMS_BEFORE_IT_WRITES, EXCEEDS_RECEIVE_MAXIMUM, OUT_OF_ORDER, SILENT_TAKE_OVER),

	HIVEMQ("HiveMQ CE 2025.5", 5, () -> true, HiveMqBroker::process, CONFIRMS_ANY_UNSUBSCRIBE),

	ARTEMIS("Artemis 2.57.0", 5, () -> true, ArtemisBroker::process, COPY_FOR_EACH_FILTER, ALL_IDENTIFIERS_ON_EACH_COPY,
			OUT_OF_ORDER, WILL_WAITS_FOR_THE_SESSION, WITHHOLDS_RETAINED),

	EMQX("EMQX 5.8.6", 5, EmqxBroker::available, EmqxBroker::run),

	RABBITMQ_4("RabbitMQ 4.2.5", 5, RabbitMqBroker::version4Available, RabbitMqBroker::runVersion4, GRANTS_QOS_1,
			NO_RETAINED_FOR_WILDCARDS, NO_SHARED_SUBSCRIPTIONS, REWRITES_DOTS),

	MOSQUITTO_311("Mosquitto 2.0.11", 4, MosquittoBroker::available, MOSQUITTO.starter, CONFIRMS_BEFORE_IT_WRITES,
			OUT_OF_ORDER),

	RABBITMQ("RabbitMQ 3.10.8", 4, RabbitMqBroker::available, RabbitMqBroker::run, GRANTS_QOS_1,
			NO_RETAINED_FOR_WILDCARDS, REWRITES_DOTS),

	ACTIVEMQ("ActiveMQ Classic 6.4.1", 4, ActiveMqBroker::available, ActiveMqBroker::run, COPY_FOR_EACH_FILTER,
			HIDES_THE_SESSION),

	MOQUETTE("Moquette 0.17", 4, MoquetteBroker::available, MoquetteBroker::run, CONFIRMS_BEFORE_IT_WRITES,
			HIDES_RETAIN, OUT_OF_ORDER, HANGS_ON_A_REPEATED_PUBLISH),

	NATS("NATS 2.9.10", 4, NatsBroker::available, NatsBroker::run, GRANTS_QOS_1, COPY_FOR_EACH_FILTER, REFUSES_DOTS,
			CLOSES_ON_QOS_2, RESENDS_ON_A_TIMER, LEAKS_DOLLAR_TOPICS, CONFIRMS_WHILE_IT_STOPS);

	private final String product;

	private final int protocolVersion;

	private final BooleanSupplier available;

	private final Supplier<TestBroker> starter;

	private final Set<Difference> differences = EnumSet.noneOf(Difference.class);

	BrokerKind(String product, int protocolVersion, BooleanSupplier available, Supplier<TestBroker> starter,
			Difference... differences) {
		this.product = product;
		this.protocolVersion = protocolVersion;
		this.available = available;
		this.starter = starter;
		this.differences.addAll(List.of(differences));
	}

	/**
	 * Name and version, as the documentation has them.
	 * @return the name
	 */
	public String product() {
		return this.product;
	}

	/**
	 * The version of MQTT that it is spoken to with.
	 * @return 5, or 4 for MQTT 3.1.1
	 */
	public int protocolVersion() {
		return this.protocolVersion;
	}

	/**
	 * Whether this machine and this build have the broker.
	 * @return whether they do
	 */
	public boolean available() {
		return this.available.getAsBoolean();
	}

	/** Why tests skip a broker that is not available. */
	public String skipReason() {
		return this + " is not installed"
				+ ((this == RABBITMQ_4) ? ": set RABBITMQ4_HOME to a conda prefix with rabbitmq-server 4.2.5" : "");
	}

	public TestBroker start() {
		return this.starter.get();
	}

	public boolean has(Difference difference) {
		return this.differences.contains(difference);
	}

	static boolean isPresent(String type) {
		try {
			Class.forName(type, false, BrokerKind.class.getClassLoader());
			return true;
		}
		catch (ClassNotFoundException ex) {
			return false;
		}
	}

}
