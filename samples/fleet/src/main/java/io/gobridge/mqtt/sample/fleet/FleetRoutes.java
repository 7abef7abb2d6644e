package io.gobridge.mqtt.sample.fleet;

import java.util.List;

import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** What each replica handles while it leads. */
@Component
@Profile("replica")
class FleetRoutes {

	static final String REPLICATED = "fleet/replicated";

	static final String SHARED = "fleet/shared";

	private final Messages messages;

	private final String replica;

	FleetRoutes(Messages messages, @Value("${fleet.replica}") String replica) {
		this.messages = messages;
		this.replica = replica;
	}

	@MqttRoute(id = "replicated", topic = REPLICATED, batchSize = "100")
	void replicated(List<Long> numbers) {
		this.messages.insert(REPLICATED, this.replica, numbers);
	}

	/** What each process handles of a shared subscription. */
	@Component
	@Profile("member")
	static class Member {

		private final Messages messages;

		private final String replica;

		Member(Messages messages, @Value("${fleet.replica}") String replica) {
			this.messages = messages;
			this.replica = replica;
		}

		@MqttRoute(id = "shared", topic = SHARED, group = "fleet", batchSize = "100")
		void shared(List<Long> numbers) {
			this.messages.insert(SHARED, this.replica, numbers);
		}

	}

}
