package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.lifecycle.Remedies;
import org.jspecify.annotations.Nullable;

/**
 * Tests with a {@link ClientIdProbe} whether a session could connect. Tries the addresses
 * and versions of MQTT in the order in which the session would. For one thread.
 */
public final class ConnectionTrial {

	/**
	 * The Session Expiry Interval of the test. If the test's CONNECT resumes an existing
	 * session, this value replaces that session's expiry. Only "never" is certain not to
	 * shorten the expiry.
	 */
	private static final long NEVER = 0xFFFF_FFFFL;

	/**
	 * Limits the sum of the connect timeouts of all addresses, so that one customer's
	 * settings cannot occupy a shared thread for long.
	 */
	private static final Duration MAX_WAIT = Duration.ofMinutes(1);

	private final BrokerConnector connector;

	private final SessionSettings session;

	private final @Nullable InvalidSettingException needOfMqtt5;

	private final KeyPrefix keys;

	private final String identifier;

	/**
	 * Prepares a test.
	 * @param needOfMqtt5 the setting that rules out MQTT 3.1.1, or {@code null}
	 */
	public ConnectionTrial(BrokerConnector connector, SessionSettings session,
			@Nullable InvalidSettingException needOfMqtt5) {
		this.connector = connector;
		this.session = session;
		this.keys = KeyPrefix.ofProvided(session.name());
		this.needOfMqtt5 = needOfMqtt5;
		String suffix = ClientIdProbe.suffix();
		// Brokers refuse an empty identifier without Clean Start.
		this.identifier = session.clientId().isEmpty() ? "test" + suffix : ClientIdProbe.identifier(session, suffix);
	}

	/**
	 * Runs the test. Returns when an address has accepted the connection, and that
	 * connection is closed again.
	 * @throws SessionConnectException if no address accepts the connection. Its message
	 * is for operators
	 */
	public void run() {
		ProtocolVersion first = Objects.requireNonNullElse(this.session.protocol().version(), ProtocolVersion.MQTT_5);
		SessionConnectException reported = null;
		for (String address : this.session.addresses()) {
			SessionConnectException failure = attempt(address, first);
			if (failure == null) {
				return;
			}
			// Prefer to report a refusal, which is more informative than an unreachable
			// address.
			if (reported == null || reported.reason().kind() == Disconnection.Kind.UNREACHABLE) {
				reported = failure;
			}
		}
		throw Objects.requireNonNull(reported);
	}

	private @Nullable SessionConnectException attempt(String address, ProtocolVersion protocol) {
		ClientIdProbe probe = new ClientIdProbe(this.connector, request(address, protocol), () -> true);
		if (probe.connection().awaitConnAck() != null) {
			probe.disconnect();
			return null;
		}
		Disconnection end = probe.connection().awaitEnd();
		if (end.kind() != Disconnection.Kind.REFUSED || end.reasonCode() != ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION) {
			return failure(address, end, Remedies.of(end, this.session, this.keys, false),
					probe.isRefusal(probe.connection()));
		}
		if (this.session.protocol() != SessionProtocol.AUTO || protocol != ProtocolVersion.MQTT_5) {
			return failure(address, end, "the broker does not speak " + protocol + ": check session.protocol", false);
		}
		InvalidSettingException need = this.needOfMqtt5;
		if (need != null) {
			return failure(address, end, "the broker does not speak MQTT 5, and " + need.key() + " " + need.reason(),
					false);
		}
		return attempt(address, ProtocolVersion.MQTT_3_1_1);
	}

	private ConnectRequest request(String address, ProtocolVersion protocol) {
		Duration timeout = Collections
			.min(List.of(this.session.connectTimeout(), MAX_WAIT.dividedBy(this.session.addresses().size())));
		return ClientIdProbe.variant(ConnectRequest.of(this.session, address, protocol, false), this.identifier, false,
				NEVER, timeout);
	}

	private SessionConnectException failure(String address, Disconnection end, @Nullable String remedy,
			boolean mayConcernIdentifier) {
		String doubt = "The test used the client identifier '" + LogText.escaped(this.identifier)
				+ "'. A broker that allows only certain identifiers may refuse it, and still accept the session";
		return new SessionConnectException(
				this.keys.spell(LogText.sentences("Could not connect to " + BrokerAddress.shown(address), end.message(),
						remedy, mayConcernIdentifier ? doubt : null)),
				end, remedy);
	}

}
