package io.gobridge.mqtt.testcontainers;

import java.util.List;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.springframework.util.ClassUtils;

/**
 * Makes a {@code @ServiceConnection} of a container with a broker, which is known by its
 * image, by the name {@code mqtt}, or as a {@code HiveMQContainer}.
 */
final class MqttContainerConnectionDetailsFactory
		extends ContainerConnectionDetailsFactory<GenericContainer<?>, MqttConnectionDetails> {

	private static final List<String> CONNECTION_NAMES = List.of("mqtt", "eclipse-mosquitto", "emqx", "emqx/emqx",
			"emqx/emqx-enterprise", "hivemq/hivemq-ce", "hivemq/hivemq4", "hivemq/hivemq-edge");

	/** One factory for all: Boot refuses a container that two of them know. */
	private static final @Nullable Class<?> HIVEMQ_CONTAINER = hiveMqContainer();

	private static final int PORT = 1883;

	private static final int TLS_PORT = 8883;

	MqttContainerConnectionDetailsFactory() {
		super(CONNECTION_NAMES);
	}

	private static @Nullable Class<?> hiveMqContainer() {
		ClassLoader classLoader = MqttContainerConnectionDetailsFactory.class.getClassLoader();
		String name = "org.testcontainers.hivemq.HiveMQContainer";
		return ClassUtils.isPresent(name, classLoader) ? ClassUtils.resolveClassName(name, classLoader) : null;
	}

	@Override
	protected boolean sourceAccepts(ContainerConnectionSource<GenericContainer<?>> source,
			Class<?> requiredContainerType, Class<?> requiredConnectionDetailsType) {
		return super.sourceAccepts(source, requiredContainerType, requiredConnectionDetailsType)
				|| (HIVEMQ_CONTAINER != null
						&& source.accepts(ANY_CONNECTION_NAME, HIVEMQ_CONTAINER, requiredConnectionDetailsType));
	}

	@Override
	protected MqttConnectionDetails getContainerConnectionDetails(
			ContainerConnectionSource<GenericContainer<?>> source) {
		return new MqttContainerConnectionDetails(source);
	}

	/**
	 * With key or trust material the container is asked for its port with TLS.
	 */
	private static final class MqttContainerConnectionDetails extends ContainerConnectionDetails<GenericContainer<?>>
			implements MqttConnectionDetails {

		MqttContainerConnectionDetails(ContainerConnectionSource<GenericContainer<?>> source) {
			super(source);
		}

		@Override
		public boolean isStandIn() {
			return true;
		}

		@Override
		public List<String> getAddresses() {
			boolean tls = getSslBundle() != null;
			return List.of((tls ? "mqtts://" : "mqtt://") + getContainer().getHost() + ":"
					+ getContainer().getMappedPort(tls ? TLS_PORT : PORT));
		}

		@Override
		public @Nullable SslBundle getSslBundle() {
			return super.getSslBundle();
		}

	}

}
