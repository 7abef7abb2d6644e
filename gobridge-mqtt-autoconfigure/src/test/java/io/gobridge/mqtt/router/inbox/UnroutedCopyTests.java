package io.gobridge.mqtt.router.inbox;

import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.message.BareDelivery;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.RouteRegistration;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a message that arrives once for each of two overlapping subscriptions, before
 * their routes are active. The inbox keeps one copy, which must reach both routes.
 */
class UnroutedCopyTests extends InboxRouterFixture {

	@Test
	void copyThatIsNotOnTheDiskYetReachesEveryRoute() {
		deploy();
		wanted("site/1", "site/#");
		this.registry.register(running("exact", "site/1").build());
		this.registry.register(running("wide", "site/#").build());
		int packetId = 0;
		for (RouteRegistration route : this.registry.routes("default")) {
			int identifier = SubscriptionPlan.of(route.demands(false)).subscriptions().iterator().next().identifier();
			epoch().accept(
					new Copy("site/1", new byte[] { '1' }, 1, false, "test", this.clock.now(), List.of(identifier)),
					++packetId, new int[] { identifier });
		}
		applyRoutes();
		settle();
		assertThat(this.handled).containsExactlyInAnyOrder("exact:1", "wide:1");
	}

	private record Copy(String topic, byte[] payload, int qos, boolean duplicate, String session, Instant receivedAt,
			List<Integer> subscriptionIdentifiers) implements BareDelivery {
	}

}
