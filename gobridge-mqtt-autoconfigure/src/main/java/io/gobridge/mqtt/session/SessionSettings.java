package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

import javax.net.ssl.SSLSocketFactory;

import org.jspecify.annotations.Nullable;

/**
 * What a session needs to know, validated. Immutable; credentials and TLS material are
 * requested again before every attempt.
 *
 * @param name the name of the session, {@code default} for the one directly under
 * {@code gobridge.mqtt}
 * @param mode the mode
 * @param protocol the version of MQTT
 * @param clientId the client identifier; may be empty only for an ephemeral session; the
 * broker then assigns one per connection
 * @param addresses where to connect to, in the order in which they are tried
 * @param credentials where user name and password come from
 * @param authenticator for enhanced authentication, {@code null} for none
 * @param allowPlaintextCredentials whether they may be sent without TLS to a host other
 * than the loopback
 * @param sslSocketFactory makes TLS sockets; {@code null} from it means the JVM's
 * @param verifyHostname whether the certificate must name the host
 * @param expiry how long the broker keeps a durable session without a connection
 * @param cleanStart whether the first connection of the process ends what the broker has
 * kept; durable sessions only, ephemeral ones always start clean
 * @param onLoss what to do when the broker has lost a durable session
 * @param keepAlive the keep alive, zero for none
 * @param connectTimeout the bound on one attempt
 * @param receiveMaximum how many unacknowledged deliveries are taken
 * @param maxPayloadSize the largest payload in bytes
 * @param will the last will, or {@code null}
 * @param reconnect how long to wait before dialling again
 * @param drainTimeout how long stop waits for handlers
 * @param failFast whether the application is to fail if the first connection does not
 * come up; the session itself keeps trying either way
 */
public record SessionSettings(String name, SessionMode mode, SessionProtocol protocol, String clientId,
		List<String> addresses, MqttCredentialsProvider credentials, @Nullable MqttAuthenticator authenticator,
		boolean allowPlaintextCredentials, Supplier<@Nullable SSLSocketFactory> sslSocketFactory,
		boolean verifyHostname, Duration expiry, boolean cleanStart, OnLoss onLoss, Duration keepAlive,
		Duration connectTimeout, int receiveMaximum, int maxPayloadSize, ConnectRequest.@Nullable Will will,
		ReconnectSettings reconnect, Duration drainTimeout, boolean failFast) {

	/** Topic and properties of a message together, in bytes. */
	public static final int MAX_METADATA = 131_072;

	/** The largest packet that MQTT allows: five bytes of header, four of them length. */
	private static final int MAX_PACKET = 268_435_455 + 5;

	private static final long MAX_EXPIRY = 0xFFFF_FFFFL;

	private static final int MAX_UINT16 = 65535;

	// Plain conditions: linking a lambda for every message would take longer than
	// everything else that startup does with a session.
	public SessionSettings {
		addresses = List.copyOf(addresses);
		String prefix = prefix(name);
		String lower = mode.name().toLowerCase(Locale.ROOT);
		if (mode.isDurable() && clientId.isBlank()) {
			throw new InvalidSettingException("client-id",
					"is empty, but the broker knows a session in mode " + lower + " by it",
					"Set " + prefix + "client-id to a name that no other client of the broker has, or "
							+ "spring.application.name, or " + prefix + "session.mode=ephemeral.");
		}
		if (mode.isDurable() && expiry.toSeconds() <= 0) {
			throw new InvalidSettingException("session.expiry",
					"is " + expiry + ", but in mode " + lower + " the broker must keep the session for at least 1s",
					"Set a longer time, or " + prefix + "session.mode=ephemeral.");
		}
		if (cleanStart && mode != SessionMode.PERSISTENT) {
			throw new InvalidSettingException("session.clean-start",
					"is set, but only a persistent session has something to end", "Remove it.");
		}
		checkAddresses(addresses);
		if (credentials != MqttCredentialsProvider.NONE && !allowPlaintextCredentials) {
			for (String address : addresses) {
				BrokerAddress.checkSafeForCredentials(address, name);
			}
		}
		if (keepAlive.isNegative() || keepAlive.toSeconds() > MAX_UINT16) {
			throw new InvalidSettingException("session.keep-alive", "is " + keepAlive,
					"Set it to a time between 1s and 65535s, or to 0 for none.");
		}
		if (keepAlive.getNano() != 0) {
			throw new InvalidSettingException("session.keep-alive",
					"is " + keepAlive + ", but MQTT counts whole seconds",
					"Set at least 1s, or 0 for none, without a fraction of a second.");
		}
		InvalidSettingException.checkPositive("session.connect-timeout", connectTimeout);
		if (receiveMaximum < 1 || receiveMaximum > MAX_UINT16) {
			throw new InvalidSettingException("session.receive-maximum", "is " + receiveMaximum,
					"Set it to a number between 1 and 65535.");
		}
		if (maxPayloadSize <= 0) {
			throw new InvalidSettingException("session.max-payload-size", "is " + maxPayloadSize,
					"Set it to more than 0.");
		}
		if (drainTimeout.isNegative()) {
			throw new InvalidSettingException("shutdown.drain-timeout", "is " + drainTimeout, "Set it to 0 or more.");
		}
	}

	private static void checkAddresses(List<String> addresses) {
		if (addresses.isEmpty()) {
			throw new InvalidSettingException("url", "is empty",
					"Set at least one address, for example mqtt://localhost:1883.");
		}
		for (String address : addresses) {
			try {
				BrokerAddress.parse(address);
			}
			catch (InvalidSettingException ex) {
				// A comma in a query or password makes a piece of it an address.
				if (addresses.size() > 1 && String.join(",", addresses).matches("(?s).*[?@].*")) {
					throw new InvalidSettingException("url",
							"is a list whose address number " + (addresses.indexOf(address) + 1) + " is invalid",
							"Write a comma within an address as %2C, and credentials in the keys username and password.");
				}
				throw ex;
			}
		}
	}

	/**
	 * Returns which of the configured sessions a name belongs to. One that is only there
	 * to end an older session has a name like {@code default/old-client-id}.
	 * @param session the name of a session
	 * @return what comes before a slash
	 */
	public static String configured(String session) {
		int slash = session.indexOf('/');
		return (slash > 0) ? session.substring(0, slash) : session;
	}

	/**
	 * Returns what the keys of a session begin with.
	 * @param session the name of the session
	 * @return the prefix, with the dot at its end
	 */
	public static String prefix(String session) {
		String name = configured(session);
		return name.equals("default") ? "gobridge.mqtt." : "gobridge.mqtt.sessions." + name + ".";
	}

	/**
	 * Whether a new connection may be made with other credentials.
	 * @return whether the application supplies them for each connection
	 */
	public boolean hasRenewableCredentials() {
		return this.authenticator != null || !(this.credentials instanceof FixedCredentials);
	}

	/**
	 * Begins with the defaults of the configuration.
	 * @param name the name of the session
	 * @return a builder
	 */
	public static Builder builder(String name) {
		return new Builder(name);
	}

	/**
	 * The largest inbound packet that is kept whole. A larger message is cut and becomes
	 * a dead letter.
	 * @return the size in bytes
	 */
	public int maxPacketSize() {
		return (int) Math.min((long) this.maxPayloadSize + MAX_METADATA, MAX_PACKET);
	}

	/**
	 * The session expiry interval of CONNECT (MQTT 5, section 3.1.2.11.2).
	 * @return seconds, 0 for an ephemeral session
	 */
	public long expirySeconds() {
		return this.mode.isDurable() ? Math.min(this.expiry.toSeconds(), MAX_EXPIRY) : 0;
	}

	/**
	 * Names the session and where it goes, never the credentials.
	 */
	@Override
	public String toString() {
		return "SessionSettings[" + this.name + ", mode=" + this.mode + ", clientId=" + this.clientId + ", addresses="
				+ this.addresses.stream().map(BrokerAddress::shown).toList() + "]";
	}

	/**
	 * Collects settings. Each has the default of the configuration, except the client
	 * identifier, which a durable session must have.
	 */
	public static final class Builder {

		private final String name;

		private SessionMode mode = SessionMode.PERSISTENT;

		private SessionProtocol protocol = SessionProtocol.MQTT_5;

		private String clientId = "";

		private List<String> addresses = List.of("mqtt://localhost:1883");

		private @Nullable String clusterId;

		private MqttCredentialsProvider credentials = MqttCredentialsProvider.NONE;

		private @Nullable MqttAuthenticator authenticator;

		private boolean allowPlaintextCredentials;

		private Supplier<@Nullable SSLSocketFactory> sslSocketFactory = () -> null;

		private boolean verifyHostname = true;

		private Duration expiry = SessionDefaults.EXPIRY;

		private boolean cleanStart;

		private OnLoss onLoss = OnLoss.CONTINUE;

		private Duration keepAlive = Duration.ofSeconds(30);

		private Duration connectTimeout = Duration.ofSeconds(30);

		private int receiveMaximum = 192;

		private boolean receiveMaximumSet;

		private int maxPayloadSize = SessionDefaults.MAX_PAYLOAD_SIZE;

		private ConnectRequest.@Nullable Will will;

		private ReconnectSettings reconnect = ReconnectSettings.DEFAULT;

		private Duration drainTimeout = Duration.ofSeconds(25);

		private boolean failFast;

		private Builder(String name) {
			this.name = name;
		}

		/** Sets who keeps the session, and for how many instances. */
		public Builder mode(SessionMode mode) {
			this.mode = mode;
			return this;
		}

		/** Sets the version of MQTT. */
		public Builder protocol(SessionProtocol protocol) {
			this.protocol = protocol;
			return this;
		}

		/** Sets the client identifier; required except for an ephemeral session. */
		public Builder clientId(String clientId) {
			this.clientId = clientId;
			return this;
		}

		/**
		 * Sets where to connect to, in the order in which addresses are tried. A durable
		 * session has exactly one, unless it has a {@link #clusterId(String) cluster id}.
		 */
		public Builder addresses(List<String> addresses) {
			this.addresses = addresses;
			return this;
		}

		/** Sets where to connect to, in the order in which addresses are tried. */
		public Builder addresses(String... addresses) {
			return addresses(List.of(addresses));
		}

		/**
		 * Declares that all addresses share their sessions. The ledger then knows the
		 * broker by this id instead of its address.
		 */
		public Builder clusterId(@Nullable String clusterId) {
			this.clusterId = (clusterId != null) ? clusterId.strip() : null;
			return this;
		}

		/** Returns the cluster id, or {@code null} if there is none. */
		public @Nullable String clusterId() {
			return this.clusterId;
		}

		/** Sets who is asked for user name and password before each attempt. */
		public Builder credentials(MqttCredentialsProvider credentials) {
			this.credentials = credentials;
			return this;
		}

		/** Sets the enhanced authentication (MQTT 5, section 4.12). */
		public Builder authenticator(@Nullable MqttAuthenticator authenticator) {
			this.authenticator = authenticator;
			return this;
		}

		/** Allows credentials without TLS to hosts other than the loopback. */
		public Builder allowPlaintextCredentials(boolean allowPlaintextCredentials) {
			this.allowPlaintextCredentials = allowPlaintextCredentials;
			return this;
		}

		/**
		 * Sets who is asked for a factory of TLS sockets before each attempt; {@code
		 * null} from it means the one of the JVM.
		 */
		public Builder sslSocketFactory(Supplier<@Nullable SSLSocketFactory> sslSocketFactory) {
			this.sslSocketFactory = sslSocketFactory;
			return this;
		}

		/** Sets whether the certificate must name the host, which is the default. */
		public Builder verifyHostname(boolean verifyHostname) {
			this.verifyHostname = verifyHostname;
			return this;
		}

		/**
		 * Sets how long the broker keeps a durable session without a connection, in whole
		 * seconds. What it holds for the session is lost after that.
		 */
		public Builder expiry(Duration expiry) {
			this.expiry = expiry;
			return this;
		}

		/**
		 * Makes the first connection of the process discard what the broker has kept,
		 * including messages.
		 */
		public Builder cleanStart(boolean cleanStart) {
			this.cleanStart = cleanStart;
			return this;
		}

		/** Sets what to do when the broker has lost a durable session. */
		public Builder onLoss(OnLoss onLoss) {
			this.onLoss = onLoss;
			return this;
		}

		/** Sets the keep alive in whole seconds, zero for none. */
		public Builder keepAlive(Duration keepAlive) {
			this.keepAlive = keepAlive;
			return this;
		}

		/** Sets the bound on one attempt, from TCP to CONNACK. */
		public Builder connectTimeout(Duration connectTimeout) {
			this.connectTimeout = connectTimeout;
			return this;
		}

		/** Sets how many QoS 1 and QoS 2 deliveries may be unacknowledged, 1 to 65535. */
		public Builder receiveMaximum(int receiveMaximum) {
			this.receiveMaximum = receiveMaximum;
			this.receiveMaximumSet = true;
			return this;
		}

		/**
		 * Returns whether a key, a preset or a customizer has set the Receive Maximum. If
		 * none does, a durable session with an inbox gets 60,000, and any other 192.
		 */
		public boolean isReceiveMaximumSet() {
			return this.receiveMaximumSet;
		}

		/** Sets the largest payload that is handed to handlers, in bytes. */
		public Builder maxPayloadSize(int maxPayloadSize) {
			this.maxPayloadSize = maxPayloadSize;
			return this;
		}

		/** Sets what the broker publishes when the session ends unexpectedly. */
		public Builder will(ConnectRequest.@Nullable Will will) {
			this.will = will;
			return this;
		}

		/** Sets how long to wait before dialling again. */
		public Builder reconnect(ReconnectSettings reconnect) {
			this.reconnect = reconnect;
			return this;
		}

		/** Sets how long a stop waits for handlers that are running. */
		public Builder drainTimeout(Duration drainTimeout) {
			this.drainTimeout = drainTimeout;
			return this;
		}

		/** Fails the start if the first connection does not come up in time. */
		public Builder failFast(boolean failFast) {
			this.failFast = failFast;
			return this;
		}

		/**
		 * Checks the settings.
		 * @return the settings
		 * @throws InvalidSettingException naming the key that is wrong and what to do
		 */
		public SessionSettings build() {
			checkCluster();
			return new SessionSettings(this.name, this.mode, this.protocol, this.clientId, this.addresses,
					this.credentials, this.authenticator, this.allowPlaintextCredentials, this.sslSocketFactory,
					this.verifyHostname, this.expiry, this.cleanStart, this.onLoss, this.keepAlive, this.connectTimeout,
					this.receiveMaximum, this.maxPayloadSize, this.will, this.reconnect, this.drainTimeout,
					this.failFast);
		}

		private void checkCluster() {
			if (this.clusterId != null && this.clusterId.isEmpty()) {
				throw new InvalidSettingException("cluster-id", "is empty",
						"Set a name for the brokers that share their sessions, or remove it.");
			}
			if (this.clusterId == null && this.mode.isDurable() && this.addresses.size() > 1) {
				String prefix = prefix(this.name);
				throw new InvalidSettingException("url",
						"has " + this.addresses.size() + " addresses, but a session in mode "
								+ this.mode.name().toLowerCase(Locale.ROOT) + " lives on one broker",
						"Set one address, or " + prefix + "session.mode=ephemeral. If the addresses share their "
								+ "sessions, set " + prefix + "cluster-id to a name for that cluster.");
			}
		}

	}

}
