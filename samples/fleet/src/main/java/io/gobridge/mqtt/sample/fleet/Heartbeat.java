package io.gobridge.mqtt.sample.fleet;

import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.session.MqttSession;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Tells the page twice a second whether this replica leads. A standby can publish too.
 */
@Component
@Profile("replica")
class Heartbeat {

	private final MqttOperations mqtt;

	private final MqttSession session;

	private final Environment environment;

	private final String replica;

	Heartbeat(MqttOperations mqtt, MqttSession session, Environment environment,
			@Value("${fleet.replica}") String replica) {
		this.mqtt = mqtt;
		this.session = session;
		this.environment = environment;
		this.replica = replica;
	}

	@Scheduled(fixedRate = 500, timeUnit = TimeUnit.MILLISECONDS)
	void beat() {
		int port = this.environment.getProperty("local.server.port", Integer.class, 0);
		this.mqtt.publish("fleet/replicas/" + this.replica,
				new Beat(ProcessHandle.current().pid(), port, this.session.snapshot().isLeader()));
	}

	/**
	 * What a replica says of itself.
	 *
	 * @param pid its process
	 * @param port that of its web server
	 * @param leader whether it has the replicated session
	 */
	record Beat(long pid, int port, boolean leader) {

	}

}
