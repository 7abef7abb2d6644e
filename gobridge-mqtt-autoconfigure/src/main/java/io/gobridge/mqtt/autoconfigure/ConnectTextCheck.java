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
 * Checks credentials and client identifiers for control characters, such as the line feed
 * that {@code echo} appends to a secret. A faulty value is refused if it cannot be sent
 * at all. If a broker might accept it, it causes one warning instead. Errors and warnings
 * name the character, but never quote the value. Thread-safe.
 */
final class ConnectTextCheck {

	private static final Logger logger = LoggerFactory.getLogger(ConnectTextCheck.class);

	private static final String REMEDY = "Remove it; write a secret with printf or echo -n, "
			+ "save a .env file with LF line ends, and double each backslash in a properties file.";

	/**
	 * The prefix of each warning. It names the session, since the property keys of a
	 * provided session do not contain the session's name. It is empty for a retired
	 * session.
	 */
	private final String title;

	private final String prefix;

	private final SessionProtocol protocol;

	private final Set<String> warned;

	/**
	 * Creates the check of one session.
	 * @param prefix the prefix of the session's properties
	 */
	ConnectTextCheck(String prefix, SessionProtocol protocol) {
		this("", prefix, protocol, ConcurrentHashMap.newKeySet());
	}

	/**
	 * Creates a check that does not repeat the warnings of earlier checks.
	 * @param warned the properties and other values that have already had a warning; this
	 * check adds to the set
	 */
	ConnectTextCheck(String title, String prefix, SessionProtocol protocol, Set<String> warned) {
		this.title = title;
		this.warned = warned;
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
		warnOfSecret(this.prefix + "password", credentials.password());
	}

	/**
	 * Checks a text field of CONNECT.
	 * @throws InvalidSettingException if it cannot be sent
	 */
	void checkText(String key, @Nullable String value) {
		String problem = findControlCharacter(value);
		if (cannotBeSent(value)) {
			throw new InvalidSettingException(key, problem + ", which cannot be sent to a broker", REMEDY);
		}
		warn(this.prefix + key, problem);
	}

	void checkProxy(@Nullable ProxySettings proxy) {
		if (proxy != null) {
			warnOfSecret(this.prefix + "proxy.username", proxy.username());
			warnOfSecret(this.prefix + "proxy.password", proxy.password());
		}
	}

	/**
	 * Whether the session uses MQTT 5 and the value has a control character, which Paho's
	 * MQTT 5 encoder would refuse. With MQTT 3.1.1, this class only warns of such a
	 * value, and each attempt to connect then fails.
	 */
	private boolean cannotBeSent(@Nullable String value) {
		return this.protocol == SessionProtocol.MQTT_5 && findControlCharacter(value) != null;
	}

	/**
	 * Warns of a trailing line break. Other control characters cause no warning, since a
	 * password may be binary data.
	 */
	private void warnOfSecret(String subject, @Nullable String value) {
		String lineBreak = null;
		if (value != null && (value.endsWith("\n") || value.endsWith("\r"))) {
			lineBreak = "ends in " + (value.endsWith("\r\n") ? "a carriage return and line feed (U+000D U+000A)"
					: describe(value.charAt(value.length() - 1)));
		}
		warn(subject, lineBreak);
	}

	private void warn(String subject, @Nullable String problem) {
		if (problem != null && this.warned.add(subject)) {
			logger.warn("{} {}, which is likely to fail the connection. {}", this.title + subject, problem, REMEDY);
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

	/**
	 * Checks the credentials from the application's provider by the same rules as fixed
	 * credentials.
	 */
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
			warnOfSecret("The password" + origin + "password", credentials.password());
			String problem = findControlCharacter(credentials.username());
			if (problem != null) {
				warn("The user name" + origin + "username", problem);
				// Throw here, so that the failed connection attempt is reported as a
				// problem of the credentials, not of the broker. A provider may throw
				// only if its mayBlock() is true.
				if (cannotBeSent(credentials.username()) && mayBlock()) {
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
