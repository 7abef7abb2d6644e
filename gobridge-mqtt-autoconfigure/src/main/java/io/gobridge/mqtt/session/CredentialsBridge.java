package io.gobridge.mqtt.session;

/**
 * Resolves the overloads of {@code SessionSettings.Builder.credentials} for a lambda or
 * method reference that fits both {@link MqttCredentialsProvider} and the deprecated
 * {@link Credentials}. Applications need not name this type.
 */
@FunctionalInterface
@SuppressWarnings("deprecation")
public interface CredentialsBridge extends MqttCredentialsProvider, Credentials {

	/**
	 * Returns {@link #credentials()} as the deprecated {@code Login} type.
	 * @deprecated use {@link #credentials()}
	 */
	@Deprecated
	@Override
	default Login current() {
		try {
			MqttCredentials credentials = credentials();
			return new Login(credentials.username(), credentials.password());
		}
		catch (RuntimeException ex) {
			throw ex;
		}
		catch (Exception ex) {
			if (ex instanceof InterruptedException) {
				Thread.currentThread().interrupt();
			}
			throw new IllegalStateException("Failed to obtain MQTT credentials", ex);
		}
	}

}
