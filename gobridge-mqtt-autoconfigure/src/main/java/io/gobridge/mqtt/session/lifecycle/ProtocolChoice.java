package io.gobridge.mqtt.session.lifecycle;

import java.util.List;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Which version of MQTT a session speaks. With {@code auto} it dials MQTT 5, and MQTT
 * 3.1.1 only after the broker has said that it does not speak MQTT 5; a connection that
 * merely ends says nothing. The first connection that comes up decides for the process,
 * and the recorded filters decide for as long as there are any: a session never changes
 * its protocol in mid-life.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class ProtocolChoice {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	private final SessionSettings settings;

	private final SessionHandle handle;

	/** Named in messages. */
	private final String key;

	private boolean decided;

	/** Each round may fall back again, which is logged once. */
	private boolean fellBack;

	ProtocolChoice(SessionSettings settings, SessionHandle handle) {
		this.settings = settings;
		this.handle = handle;
		this.key = handle.degradations().keys().own() + "session.protocol";
		renew();
	}

	/**
	 * Another instance may have used the session.
	 */
	void renew() {
		this.decided = false;
		ProtocolVersion configured = this.settings.protocol().version();
		this.handle.protocol((configured != null) ? configured : ProtocolVersion.MQTT_5);
	}

	/**
	 * Chooses for the next attempt.
	 * @param history what is recorded
	 * @param cleanStart whether the attempt discards the session that was recorded
	 * @return why there must be no attempt, or {@code null}
	 */
	@Nullable MigrationRequired choose(SessionHistory history, boolean cleanStart) {
		ProtocolVersion recorded = cleanStart ? null : history.protocol();
		if (recorded == null) {
			return null;
		}
		ProtocolVersion configured = this.settings.protocol().version();
		if (configured != null) {
			return (configured != recorded) ? contradiction(recorded, this.key + " is " + configured.number(),
					"set " + this.key + "=" + recorded.number()) : null;
		}
		this.decided = true;
		this.handle.protocol(recorded);
		String need = (recorded == ProtocolVersion.MQTT_3_1_1) ? this.handle.needOfMqtt5() : null;
		return (need != null) ? contradiction(recorded, need, "change that") : null;
	}

	private MigrationRequired contradiction(ProtocolVersion recorded, String wanted, String remedy) {
		return new MigrationRequired(
				"the session that the broker keeps was made in " + recorded + " and does not change its version, and "
						+ wanted,
				List.of(),
				List.of(remedy
						+ ", and it continues as it was. To change the version and lose nothing, end it then: mqtt/"
						+ this.settings.name() + "/purge of the actuator keeps what waits", newSession()));
	}

	private String newSession() {
		KeyPrefix keys = this.handle.degradations().keys();
		if (!keys.hasAllKeys() && this.settings.mode().isDurable()) {
			return "begin a new session with another client-id";
		}
		String prefix = keys.own();
		return switch (this.settings.mode()) {
			case PERSISTENT -> "give up the session and the messages that wait in it: start once with " + prefix
					+ "session.clean-start=true" + io.gobridge.mqtt.runtime.Remedies.UNLESS_ELECTED;
			case EXCLUSIVE -> "begin a new session with another " + prefix
					+ "client-id, and end the old one by gobridge.mqtt.retired";
			case EPHEMERAL -> "restart the application";
		};
	}

	/**
	 * A connection is up.
	 */
	void connected() {
		this.decided = true;
	}

	/**
	 * An attempt has failed.
	 * @param reason why
	 * @return whether to dial again at once, in the other version
	 */
	boolean adapts(Attempt attempt, Disconnection reason) {
		if (this.decided || this.settings.protocol() != SessionProtocol.AUTO) {
			return false;
		}
		if (attempt.protocol() == ProtocolVersion.MQTT_5 && isOfVersion(reason)) {
			// In this order, or a route that is registered now would be checked by
			// nobody.
			this.handle.protocol(ProtocolVersion.MQTT_3_1_1);
			if (this.handle.needOfMqtt5() == null) {
				logger.atLevel(this.fellBack ? Level.DEBUG : Level.INFO)
					.log("Session '{}': the broker at {} does not speak MQTT 5, so MQTT 3.1.1 is tried",
							this.settings.name(), attempt.address());
				this.fellBack = true;
				return true;
			}
		}
		// A round that has failed in both begins with MQTT 5 again.
		this.handle.protocol(ProtocolVersion.MQTT_5);
		return false;
	}

	/**
	 * Adds to a refused version who has chosen it, and what helps.
	 */
	Disconnection explain(Attempt attempt, Disconnection reason) {
		if (!isOfVersion(reason)) {
			return reason;
		}
		InvalidSettingException why = why(attempt.protocol());
		return new Disconnection(reason.kind(), reason.reasonCode(), reason.message() + ": " + why.reason(), why);
	}

	private InvalidSettingException why(ProtocolVersion refused) {
		ProtocolVersion other = (refused == ProtocolVersion.MQTT_5) ? ProtocolVersion.MQTT_3_1_1
				: ProtocolVersion.MQTT_5;
		String listener = "use a listener of the broker that speaks " + refused;
		if (this.settings.protocol() != SessionProtocol.AUTO) {
			return why("the broker does not speak " + refused + ", and " + this.key + " is " + refused.number(),
					"set " + this.key + "=" + other.number() + ", or " + listener);
		}
		String need = this.handle.needOfMqtt5();
		if (!this.decided && refused == ProtocolVersion.MQTT_5 && need != null) {
			return why("the broker does not speak MQTT 5, and " + need, "change that, or " + listener);
		}
		if (!this.decided) {
			return why("the broker speaks neither MQTT 5 nor MQTT 3.1.1", "check the broker");
		}
		return why("the broker does not speak " + refused + " any more, and the session does not change its protocol",
				listener + ", or " + newSession());
	}

	private static InvalidSettingException why(String reason, String remedy) {
		return new InvalidSettingException("session.protocol", reason, remedy);
	}

	private static boolean isOfVersion(Disconnection reason) {
		return reason.kind() == Disconnection.Kind.REFUSED
				&& reason.reasonCode() == ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION;
	}

}
