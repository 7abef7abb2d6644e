package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests late and waiting messages of a topic filter that was removed from a running
 * route, with and without an inbox.
 */
@ParameterizedClass
@ValueSource(booleans = { true, false })
class DroppedTopicTests extends InboxRouterFixture {

	@Parameter
	boolean withInbox;

	@Override
	RouterSettings.Inbox inboxSettings() {
		return this.withInbox ? super.inboxSettings() : RouterSettings.Inbox.OFF;
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void messageBehindTheUnsubackReachesTheNewVersion(boolean named) {
		deploy(running("a", "old"));
		int[] identifiers = named ? identifierOf("old") : NONE;
		edit(running("a", "new"), "old");
		arrive("old", identifiers);
		assertThat(this.handled).containsExactly("a:late");
	}

	@Test
	void messageBehindTheUnsubackWaitsForAPausedRoute() {
		deploy(paused("a", "old"));
		int[] identifiers = identifierOf("old");
		edit(paused("a", "new"), "old");
		arrive("old", identifiers);
		assertThat(this.handled).isEmpty();
		resume();
		assertThat(this.handled).containsExactly("a:late");
	}

	@Test
	void copyBehindTheUnsubackIsNotTakenByAnOverlappingRoute() {
		deploy(running("a", "site/1"), running("audit", "site/#"));
		int[] identifiers = identifierOf("site/1");
		edit(running("a", "new"), "site/1");
		epoch().accept(delivered("site/1", "late", 1), 2, identifierOf("site/#"));
		arrive("site/1", identifiers);
		assertThat(this.handled).containsExactlyInAnyOrder("a:late", "audit:late");
	}

	@Test
	void messageBehindTheUnsubackIsADeadLetterIfTheNewVersionCannotReadIt() {
		HeldDeadLetters store = new HeldDeadLetters();
		this.deadLetters = store;
		deploy(running("a", "old"));
		edit(running("a", "new/{site}").orderBy("{site}"), "old");
		arrive("old", NONE);
		assertThat(store.records).extracting((letter) -> letter.metadata().removedFilter()).containsExactly("old");
	}

	@Test
	void unnamedMessageAfterTheWindowOfTheRemovalIsADeadLetter() {
		HeldDeadLetters store = new HeldDeadLetters();
		this.deadLetters = store;
		deploy(running("a", "old"));
		edit(running("a", "new"), "old");
		pass(GRACE);
		unsubscribed();
		arrive("old", NONE);
		assertThat(store.records).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "site/+", "site/1" })
	void editedRouteGetsNoLateMessageOfTheTopicsNextUser(String filter) {
		deploy(running("a", "site/+"));
		edit(running("a", "new"), "site/+");
		this.registry.register(running("next", filter).build());
		applyRoutes();
		int[] identifiers = identifierOf(filter);
		unsubscribed();
		this.registry.unregister("next");
		applyRoutes();
		unsubscribed(filter);
		arrive("site/1", identifiers);
		epoch().accept(delivered("site/1", "unnamed", 1), 2, NONE);
		settle();
		assertThat(this.handled).isEmpty();
	}

	@Test
	void backlogOutlastsManyEditsAndItsTopicsAreThenForgotten() {
		deploy(reading(0));
		for (int i = 0; i < 12; i++) {
			publish(i + "/" + i, "");
			edit(reading(i + 1), i + "/+");
		}
		resume();
		assertThat(String.join(" ", this.handled)).isEqualTo("0 1 2 3 4 5 6 7 8 9 10 11");
		edit(reading(13), "12/+");
		assertThat(this.registry.find("a").backlogFilters()).hasSize(10);
	}

	/**
	 * Returns a paused version of the route, with a topic of its own. Its handler records
	 * a message only if the route still knows the filter that matches it.
	 */
	private MqttRouteDefinitionBuilder reading(int version) {
		return paused("a", version + "/{id}").handler((delivery) -> {
			if (this.registry.find("a")
				.backlogFilters()
				.stream()
				.anyMatch((filter) -> filter.matches(delivery.topic()))) {
				this.handled.add(delivery.topic().split("/")[1]);
			}
		});
	}

	/**
	 * Replaces route "a", and then does what the session does at the UNSUBACK for the
	 * dropped filter.
	 */
	private void edit(MqttRouteDefinitionBuilder edited, String dropped) {
		RouteRegistration previous = this.registry.find("a");
		this.registry.replace(edited.build());
		RouteRegistration next = this.registry.find("a");
		this.routes.set(this.routes.indexOf(previous), next);
		useRoutes(this.routes, plan());
		unsubscribed(dropped);
		next.unroute(next.leavingFilters());
		useRoutes(this.routes, plan());
		settle();
		assertThat(isDrained(previous)).isTrue();
		settle();
	}

	private void unsubscribed(String... filters) {
		List<TopicFilter> wanted = plan().subscriptions().stream().map(WantedSubscription::filter).toList();
		this.router.coverage(Coverage.of(wanted, Stream.of(filters).map(TopicFilter::of).toList(), Map.of()));
	}

	private void resume() {
		this.registry.resume("a");
		resumeRoute(this.registry.find("a"));
		settle();
	}

	private void arrive(String topic, int[] identifiers) {
		epoch().accept(delivered(topic, "late", 1), 1, identifiers);
		settle();
	}

	private int[] identifierOf(String filter) {
		return new int[] { Objects.requireNonNull(plan().get(filter)).identifier() };
	}

}
