package io.gobridge.mqtt.autoconfigure;

import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.transport.socket.ProxySettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.StringUtils;

/**
 * Finds control characters in credentials and client identifiers, such as the line feed
 * that {@code echo} appends to a secret. A value that cannot be sent is refused, and a
 * value that a broker may accept causes one warning. Messages name the character, but
 * never quote the value. Thread-safe.
 */
final class ConnectTextCheck {

	private static final Logger logger = LoggerFactory.getLogger(ConnectTextCheck.class);

	private static final String REMEDY = "Remove it; write a secret with printf or echo -n.";

	private final String prefix;

	private final SessionProtocol protocol;

	private final Set<String> warned = ConcurrentHashMap.newKeySet();

	/**
	 * Creates the check of one session.
	 * @param prefix the prefix of the session's properties
	 */
	ConnectTextCheck(String prefix, SessionProtocol protocol) {
		this.prefix = prefix;
		this.protocol = protocol;
	}

	/**
	 * Checks fixed credentials at once, and wraps any other provider so that its
	 * credentials are checked whenever they are fetched.
	 * @return the provider to use
	 * @throws InvalidSettingException if fixed credentials cannot be sent
	 */
	MqttCredentialsProvider checked(MqttCredentialsProvider provider) {
		if (provider.getClass() != MqttCredentialsProvider.NONE.getClass()) {
			return new CheckedProvider(provider);
		}
		MqttCredentials fixed;
		try {
			fixed = provider.credentials();
		}
		catch (Exception ex) {
			throw new IllegalStateException("Fixed credentials do not throw", ex);
		}
		checkCredentials(fixed);
		return provider;
	}

	void checkCredentials(MqttCredentials credentials) {
		checkText("username", credentials.username());
		warnOfLineBreak(this.prefix + "password", credentials.password());
	}

	/**
	 * Checks a text field of CONNECT.
	 * @throws InvalidSettingException if it cannot be sent
	 */
	void checkText(String key, @Nullable String value) {
		String problem = findControlCharacter(value);
		if (problem == null) {
			return;
		}
		if (refusesControlCharacters()) {
			throw new InvalidSettingException(key, problem + ", which cannot be sent to a broker", REMEDY);
		}
		warn(this.prefix + key, problem);
	}

	void checkProxy(@Nullable ProxySettings proxy) {
		if (proxy != null) {
			warnOfLineBreak(this.prefix + "proxy.username", proxy.username());
			warnOfLineBreak(this.prefix + "proxy.password", proxy.password());
		}
	}

	/**
	 * Whether a CONNECT with control characters cannot be encoded. Paho's encoder for
	 * MQTT 5 refuses them, whereas our encoder for MQTT 3.1.1 leaves the decision to the
	 * broker.
	 */
	private boolean refusesControlCharacters() {
		return this.protocol == SessionProtocol.MQTT_5;
	}

	/**
	 * Warns of a trailing line break. Other control characters pass, since a password may
	 * be binary data.
	 */
	private void warnOfLineBreak(String subject, @Nullable String value) {
		if (value != null && (value.endsWith("\n") || value.endsWith("\r"))) {
			warn(subject, "ends in " + (value.endsWith("\r\n") ? "a carriage return and line feed (U+000D U+000A)"
					: describe(value.charAt(value.length() - 1))));
		}
	}

	private void warn(String subject, String problem) {
		if (this.warned.add(subject)) {
			logger.warn("{} {}, which is likely to fail the connection. {}", subject, problem, REMEDY);
		}
	}

	private static @Nullable String findControlCharacter(@Nullable String value) {
		for (int i = 0; value != null && i < value.length(); i++) {
			if (value.startsWith("\r\n", i)) {
				return "has a carriage return and line feed (U+000D U+000A)";
			}
			if (Character.isISOControl(value.charAt(i))) {
				return "has " + describe(value.charAt(i));
			}
		}
		return null;
	}

	private static String describe(char character) {
		String name = switch (character) {
			case '\n' -> "a line feed";
			case '\r' -> "a carriage return";
			case '\t' -> "a tab";
			default -> "a control character";
		};
		return String.format(Locale.ROOT, "%s (U+%04X)", name, (int) character);
	}

	/** Applies the rules for fixed credentials to those of the application's provider. */
	private final class CheckedProvider implements MqttCredentialsProvider {

		private final MqttCredentialsProvider provider;

		CheckedProvider(MqttCredentialsProvider provider) {
			this.provider = provider;
		}

		@Override
		public MqttCredentials credentials() throws Exception {
			MqttCredentials credentials = this.provider.credentials();
			if (!StringUtils.hasLength(credentials.username()) && !StringUtils.hasLength(credentials.password())) {
				return MqttCredentials.NONE;
			}
			String origin = " from the MqttCredentialsProvider that replaces " + ConnectTextCheck.this.prefix;
			warnOfLineBreak("The password" + origin + "password", credentials.password());
			String problem = findControlCharacter(credentials.username());
			if (problem != null) {
				warn("The user name" + origin + "username", problem);
				// Throw here, so that the failed connection attempt is blamed on the
				// credentials, not on the broker. Only a provider whose mayBlock() is
				// true is allowed to throw.
				if (refusesControlCharacters() && mayBlock()) {
					throw new InvalidSettingException("username", problem, REMEDY);
				}
			}
			return credentials;
		}

		@Override
		public boolean mayBlock() {
			return this.provider.mayBlock();
		}

	}

}
