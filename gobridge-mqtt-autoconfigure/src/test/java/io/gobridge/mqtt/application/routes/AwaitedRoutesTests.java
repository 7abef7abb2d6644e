package io.gobridge.mqtt.application.routes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests what happens to a route's subscriptions and waiting messages while its topology
 * provider fails, or no longer supplies the route.
 */
@Tag("slow")
@Tag("promise")
@Timeout(120)
@EnabledIfMosquitto
class AwaitedRoutesTests extends PanelFixture {

	private static final Duration GRACE = Duration.ofMillis(200);

	private static final MqttTopologyProvider FAILING = (topology) -> {
		throw new IllegalStateException("The database is down");
	};

	private volatile MqttTopologyProvider table = rows("a", "site/1");

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "none" })
	void messagesWaitBeyondTheGraceWindowUntilTheProviderAnswers(String preset) {
		providing(preset).run((context) -> awaitSubscribed(context, "site/1"));
		publish("site/1", "1");
		this.table = FAILING;
		providing(preset).run((context) -> {
			assertNothingIsRemovedOrStranded(context);
			publish("site/1", "2");
			answer(context, rows("a", "site/1"));
			assertThat(handledUntilNow("a", "site/1")).containsExactly("1", "2");
		});
	}

	@ParameterizedTest
	@CsvSource({ "resilient, site/#", "resilient, site/1", "none, site/#" })
	void awaitedRouteAlsoGetsTheMessagesOfAnAnnotatedRoute(String preset, String filter) {
		ApplicationContextRunner application = withAudit(providing(preset), filter);
		application.run((context) -> {
			answer(context, this.table);
			awaitSubscribed(context, "site/1");
		});
		this.table = FAILING;
		for (String text : List.of("1", "2")) {
			publish("site/1", text);
			application.run((context) -> {
				awaitSubscribed(context, filter);
				await().until(() -> preset.equals("none") || handled("audit").contains(text));
			});
		}
		application.run((context) -> {
			awaitSubscribed(context, filter);
			answer(context, rows("a", "site/1"));
			assertThat(handledUntilNow("a", "site/1")).containsExactly("1", "2");
			assertThat(handledUntilNow("audit", "site/1")).containsExactly("1", "2");
		});
	}

	@Test
	void entryThatIsRefusedAfterARestartKeepsAllRunTimeFiltersAndItsMessages() {
		this.table = rows("a", "site/1", "b", "site/1", "gone", "site/2");
		providing("resilient").run((context) -> awaitSubscribed(context, "site/2"));
		this.table = rows("a", "site/#/bad", "b", "site/1");
		providing("resilient").run((context) -> {
			answer(context, this.table);
			publish("site/1", "1");
			await().until(() -> handled("b").contains("1"));
			assertNothingIsRemovedOrStranded(context);
			assertThat(ledger(context)).containsExactly("site/1", "site/2");
			answer(context, rows("a", "site/1", "b", "site/1"));
			assertThat(handledUntilNow("a", "site/1")).containsExactly("1");
			await().until(() -> ledger(context).equals(List.of("site/1")));
		});
	}

	@Test
	void filtersForWhichMosquittoEndsTheConnectionAreRefused() {
		String deepest = "d/".repeat(199) + "d";
		this.table = rows("tab", "t/\te", "line", "t/e\r\n", "c1", "t/\u0085", "none", "t/\uFFFF", "deep",
				"d/d/" + deepest, "a", deepest);
		providing("resilient").run((context) -> {
			awaitSubscribed(context, deepest);
			assertThat(handledUntilNow("a", deepest)).isEmpty();
			assertThat(ledger(context)).containsExactly(deepest);
			assertThat(engine(context).session().snapshot().epoch()).isOne();
		});
	}

	@Test
	void routeThatMovesFromAnAnnotationToAProviderLosesNothing() {
		withAudit(application("resilient"), "site/1").run((context) -> awaitSubscribed(context, "site/1"));
		publish("site/1", "1");
		this.table = FAILING;
		providing("resilient").run((context) -> {
			assertNothingIsRemovedOrStranded(context);
			answer(context, rows("audit", "site/1"));
			assertThat(handledUntilNow("audit", "site/1")).containsExactly("1");
		});
	}

	@Test
	void storedRetryWaitsForItsRouteWithoutUsingItsAttempts() {
		ApplicationContextRunner application = providing("resilient", "route.on-failure=retry-later",
				"route.retry.max-retries=0", "route.retry-later.max-retries=1",
				"route.retry-later.initial-interval=1s");
		AtomicReference<MqttRouteRegistry> registry = new AtomicReference<>();
		this.table = (topology) -> topology.route("a", (route) -> route.topic("site/1").handler((delivery) -> {
			registry.get().pause("a");
			throw new IllegalStateException("Later");
		}));
		application.run((context) -> {
			registry.set(routes(context));
			awaitSubscribed(context, "site/1");
			publish("site/1", "1");
			await().until(() -> engine(context).router().storedRetries() == 1);
		});
		this.table = FAILING;
		application.run((context) -> {
			assertNothingIsRemovedOrStranded(context);
			answer(context, rows("a", "site/1"));
			await().until(() -> handled("a").contains("1"));
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "id", "formerly", "move" })
	void backlogOfARemovedRouteIsInheritedOnlyWhenItIsNamed(String naming) {
		providing("resilient", "routes.renamed.formerly=a").run((context) -> {
			awaitSubscribed(context, "site/1");
			routes(context).pause("a");
			publish("site/1", "1", "2");
			await().until(() -> engine(context).router().backlog() == 2);
			answer(context, rows());
			await().until(() -> isStranded(context));
			answer(context, rows("stranger", "site/1"));
			awaitSubscribed(context, "site/1");
			assertThat(handledUntilNow("stranger", "site/1")).isEmpty();
			String heir = Map.of("id", "a", "formerly", "renamed", "move", "other").get(naming);
			answer(context, rows("stranger", "site/1", heir, "site/1"));
			if (naming.equals("move")) {
				engine(context).router().backlogs().move("a", heir);
			}
			await().until(() -> handled(heir).equals(List.of("1", "2")) && !isStranded(context));
		});
	}

	@Test
	void routeThatIsRenamedInOneAnswerGetsEachMessageOnceAndInOrder() {
		providing("resilient", "routes.renamed.formerly=a").run((context) -> {
			awaitSubscribed(context, "site/1");
			routes(context).pause("a");
			publish("site/1", "1", "2");
			await().until(() -> engine(context).router().backlog() == 2);
			answer(context, rows("renamed", "site/1"));
			assertThat(handledUntilNow("renamed", "site/1")).containsExactly("1", "2");
			await().until(() -> engine(context).router().backlog() == 0);
			assertThat(handled("a")).isEmpty();
		});
	}

	@Test
	void topicThatAnEditHasDroppedIsNotStoredForTheRouteAfterARestart() {
		ApplicationContextRunner application = withAudit(providing("resilient"), "site/#");
		application.run((context) -> {
			awaitSubscribed(context, "site/1");
			answer(context, rows("a", "site/2"));
			await().until(() -> !ledger(context).contains("site/1"));
		});
		this.table = FAILING;
		application.run((context) -> {
			handledUntilNow("audit", "site/1");
			await().until(() -> engine(context).router().backlog() == 0);
		});
	}

	@Test
	void declaredWildcardKeepsMessagesForARouteThatIsProvidedLater() {
		this.table = rows();
		providing("resilient", "subscriptions[0].filter=site/+").run((context) -> {
			awaitSubscribed(context, "site/+");
			publish("site/1", "1");
			answer(context, rows("a", "site/1"));
			awaitSubscribed(context, "site/1");
			publish("site/1", "2");
			assertThat(handledUntilNow("a", "site/1")).containsExactly("1", "2");
		});
	}

	private ApplicationContextRunner providing(String preset, String... keys) {
		return application(preset, keys).withPropertyValues("gobridge.mqtt.router.unmatched-grace=" + GRACE)
			.withBean(MqttTopologyProvider.class, () -> (topology) -> this.table.provide(topology));
	}

	private ApplicationContextRunner withAudit(ApplicationContextRunner application, String filter) {
		return application.withPropertyValues("audited=" + filter)
			.withBean(Audit.class, () -> new Audit(handled("audit")));
	}

	private MqttTopologyProvider rows(String... idsAndTopics) {
		return (topology) -> IntStream.range(0, idsAndTopics.length / 2)
			.forEach((row) -> topology.route(idsAndTopics[2 * row],
					(route) -> collecting(route.topic(idsAndTopics[2 * row + 1]), idsAndTopics[2 * row])));
	}

	private void answer(ApplicationContext context, MqttTopologyProvider rows) {
		this.table = rows;
		context.getBean(MqttTopologyManager.class).refresh().join();
	}

	/**
	 * Asserts for a while that no filter is removed, and that route "a" is not reported
	 * as gone. A removal would show as a reconnect, which raises the epoch.
	 */
	private static void assertNothingIsRemovedOrStranded(ApplicationContext context) {
		await().during(GRACE.multipliedBy(10))
			.until(() -> engine(context).session().snapshot().epoch() == 1 && !isStranded(context));
	}

	private static boolean isStranded(ApplicationContext context) {
		return engine(context).degradations().has(ProblemKind.BACKLOG_WITHOUT_ROUTE, "a");
	}

	private static List<String> ledger(ApplicationContext context) {
		return engine(context).reconciler().snapshot().recorded();
	}

	record Audit(List<String> handled) {

		@MqttRoute(id = "audit", topic = "${audited}")
		void on(String text) {
			this.handled.add(text);
		}

	}

}
