package io.gobridge.mqtt.docker.compose;

import java.util.List;

import io.gobridge.mqtt.autoconfigure.ComposeBroker;
import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.ssl.SslBundle;

/**
 * Connects to a service of Docker Compose that is a broker, which is known by its image,
 * or by the label {@code org.springframework.boot.service-connection} with the name of
 * such an image or {@code mqtt}.
 */
@SuppressWarnings("removal") // Boot 4.0 has no successor of ConnectionPorts.get.
final class MqttDockerComposeConnectionDetailsFactory
		extends DockerComposeConnectionDetailsFactory<MqttConnectionDetails> {

	private static final String[] CONNECTION_NAMES = { "mqtt", "eclipse-mosquitto", "emqx", "emqx/emqx",
			"emqx/emqx-enterprise", "hivemq/hivemq-ce", "hivemq/hivemq4", "hivemq/hivemq-edge" };

	private static final int PORT = 1883;

	private static final int TLS_PORT = 8883;

	MqttDockerComposeConnectionDetailsFactory() {
		super(CONNECTION_NAMES);
	}

	@Override
	protected MqttConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
		return new MqttDockerComposeConnectionDetails(source.getRunningService());
	}

	/**
	 * With an SSL bundle among its labels the service is asked for its port with TLS.
	 */
	private static final class MqttDockerComposeConnectionDetails extends DockerComposeConnectionDetails
			implements ComposeBroker {

		private final @Nullable SslBundle sslBundle;

		private final String address;

		private final String clusterId;

		MqttDockerComposeConnectionDetails(RunningService service) {
			super(service);
			this.sslBundle = getSslBundle(service);
			boolean tls = this.sslBundle != null;
			this.address = (tls ? "mqtts://" : "mqtt://") + service.host() + ":"
					+ service.ports().get(tls ? TLS_PORT : PORT);
			this.clusterId = "compose:" + service.host() + "/" + service.name();
		}

		@Override
		public String clusterId() {
			return this.clusterId;
		}

		@Override
		public boolean isStandIn() {
			return true;
		}

		@Override
		public List<String> getAddresses() {
			return List.of(this.address);
		}

		@Override
		public @Nullable SslBundle getSslBundle() {
			return this.sslBundle;
		}

	}

}
