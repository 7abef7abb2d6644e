package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.session.OnLoss;
import io.gobridge.mqtt.session.SessionDefaults;
import io.gobridge.mqtt.session.SessionMode;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

/**
 * The session as the broker sees it.
 */
public final class SessionProperties {

	/**
	 * How long the broker keeps the session, and who may use it.
	 */
	private SessionMode mode = SessionMode.PERSISTENT;

	/**
	 * Version of MQTT: '5', '3.1.1' or 'auto'.
	 */
	private String protocol = "5";

	/**
	 * Which product the broker is. Artemis deletes the backlog of a removed filter, and
	 * by default is recognized by the limits in its CONNACK, which takes MQTT 5. With
	 * "mosquitto", the session reports messages that the broker has dropped. Named
	 * sessions do not inherit that value.
	 */
	private BrokerType brokerType = BrokerType.AUTO;

	/**
	 * How long the broker keeps a durable session while the application is away. At least
	 * 1s. The broker may grant less. Seconds if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration expiry = Duration.ofDays(7);

	private boolean ownExpiry;

	/**
	 * Whether the first connection of the process discards the session at the broker,
	 * with the messages that wait in it. Only for the mode 'persistent'.
	 */
	private boolean cleanStart;

	/**
	 * Keep-alive interval; 0 for none. Seconds if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration keepAlive = Duration.ofSeconds(30);

	/**
	 * Timeout of a connection attempt, TLS and CONNACK included. Seconds if no unit is
	 * given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration connectTimeout = Duration.ofSeconds(30);

	/**
	 * Whether the application fails to start if the first connection is not up within the
	 * connect timeout.
	 */
	private boolean failFast;

	/**
	 * Maximum number of unacknowledged QoS 1 and 2 messages that the broker may send. The
	 * wide default keeps a burst from overflowing the broker's queue. It is 192 for a
	 * session that is ephemeral or has no inbox.
	 */
	private int receiveMaximum = 192;

	private boolean receiveMaximumIsSet;

	/**
	 * Maximum size of a payload that is handed to a handler. Larger messages become dead
	 * letters, cut to 256KB at most. If not set, 16MB, or a thirty-second of a smaller
	 * heap.
	 */
	private DataSize maxPayloadSize = DataSize.ofBytes(SessionDefaults.MAX_PAYLOAD_SIZE);

	/**
	 * Order in which messages are acknowledged.
	 */
	private AckOrder ackOrder = AckOrder.RECEIVED;

	/**
	 * Whether to leave out messages that this session has published itself. Does not
	 * apply to shared subscriptions.
	 */
	private boolean noLocal;

	/**
	 * What to do if the broker has lost the session.
	 */
	private OnLoss onLoss = OnLoss.CONTINUE;

	@NestedConfigurationProperty
	private final WillProperties will = new WillProperties();

	@NestedConfigurationProperty
	private final BirthProperties birth = new BirthProperties();

	public SessionMode getMode() {
		return this.mode;
	}

	public void setMode(SessionMode mode) {
		this.mode = mode;
	}

	public String getProtocol() {
		return this.protocol;
	}

	public void setProtocol(String protocol) {
		this.protocol = protocol;
	}

	public BrokerType getBrokerType() {
		return this.brokerType;
	}

	public void setBrokerType(BrokerType brokerType) {
		this.brokerType = brokerType;
	}

	public Duration getExpiry() {
		return this.expiry;
	}

	public void setExpiry(Duration expiry) {
		this.expiry = expiry;
		this.ownExpiry = true;
	}

	/**
	 * Whether somebody has chosen it for this session.
	 */
	boolean hasOwnExpiry() {
		return this.ownExpiry;
	}

	/**
	 * From now on the keys of one session are bound. An expiry that was chosen for
	 * sessions of MQTT 5 is not held against one that is set to speak MQTT 3.1.1.
	 */
	void inherited() {
		this.ownExpiry &= !this.protocol.equals("5");
		if (this.brokerType == BrokerType.MOSQUITTO) {
			// On another broker, it would report drops that never happened.
			this.brokerType = BrokerType.AUTO;
		}
	}

	public boolean isCleanStart() {
		return this.cleanStart;
	}

	public void setCleanStart(boolean cleanStart) {
		this.cleanStart = cleanStart;
	}

	public Duration getKeepAlive() {
		return this.keepAlive;
	}

	public void setKeepAlive(Duration keepAlive) {
		this.keepAlive = keepAlive;
	}

	public Duration getConnectTimeout() {
		return this.connectTimeout;
	}

	public void setConnectTimeout(Duration connectTimeout) {
		this.connectTimeout = connectTimeout;
	}

	public boolean isFailFast() {
		return this.failFast;
	}

	public void setFailFast(boolean failFast) {
		this.failFast = failFast;
	}

	public int getReceiveMaximum() {
		return this.receiveMaximum;
	}

	public void setReceiveMaximum(int receiveMaximum) {
		this.receiveMaximum = receiveMaximum;
		this.receiveMaximumIsSet = true;
	}

	/** The value if it was set, otherwise that of the preset, if that has one. */
	@Nullable Integer receiveMaximumOr(@Nullable Integer preset) {
		return this.receiveMaximumIsSet ? Integer.valueOf(this.receiveMaximum) : preset;
	}

	public DataSize getMaxPayloadSize() {
		return this.maxPayloadSize;
	}

	public void setMaxPayloadSize(DataSize maxPayloadSize) {
		this.maxPayloadSize = maxPayloadSize;
	}

	public AckOrder getAckOrder() {
		return this.ackOrder;
	}

	public void setAckOrder(AckOrder ackOrder) {
		this.ackOrder = ackOrder;
	}

	public boolean isNoLocal() {
		return this.noLocal;
	}

	public void setNoLocal(boolean noLocal) {
		this.noLocal = noLocal;
	}

	public OnLoss getOnLoss() {
		return this.onLoss;
	}

	public void setOnLoss(OnLoss onLoss) {
		this.onLoss = onLoss;
	}

	public WillProperties getWill() {
		return this.will;
	}

	public BirthProperties getBirth() {
		return this.birth;
	}

}
