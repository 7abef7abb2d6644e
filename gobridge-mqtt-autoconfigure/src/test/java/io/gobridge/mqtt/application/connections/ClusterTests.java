package io.gobridge.mqtt.application.connections;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttMigrationRequiredEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.session.event.MqttSessionLostEvent;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.TestDatabase;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a durable session with several broker addresses. Two TCP proxies in front of one
 * default Mosquitto play the nodes of a cluster.
 */
@Timeout(300)
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ClusterTests {

	private static final String CLUSTER = "gobridge.mqtt.cluster-id=plant";

	/** The default of 30 s would make each removal of a filter take a minute. */
	private static final String SHORT_GRACE = "gobridge.mqtt.router.unmatched-grace=200ms";

	@AutoClose
	private static MosquittoBroker broker;

	private final String id = UUID.randomUUID().toString();

	private final Application application = new Application();

	private final TcpTap first = TcpTap.to(broker.port());

	private final TcpTap second = TcpTap.to(broker.port());

	private final TestClient publisher = TestClient.connect(broker.port());

	@TempDir
	Path folder;

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
	}

	@AfterEach
	void close() {
		this.publisher.close();
		this.first.close();
		this.second.close();
	}

	@Test
	@Tag("smoke")
	void tenThousandMessagesSurviveTheLossOfTheFirstAddress() {
		cluster().run((context) -> {
			awaitState(context, SessionState.ACTIVE);
			int batch = 250;
			for (int sent = 0; sent < 10_000; sent += batch) {
				// Lets the handler catch up, since Mosquitto drops messages beyond its
				// queue of 1,000.
				int handled = sent - 2 * batch;
				await().until(() -> this.application.received.size() >= handled);
				List<? extends CompletableFuture<?>> answers = IntStream.range(sent, sent + batch)
					.mapToObj((number) -> this.publisher.publishAsync(this.id + "/in", 1,
							Integer.toString(number).getBytes(StandardCharsets.UTF_8), (publish) -> {
							}))
					.toList();
				if (sent == 5000) {
					answers.get(batch / 2).join();
					assertThat(this.second.connectionCount()).isZero();
					cutFirst();
				}
				answers.forEach(CompletableFuture::join);
			}
			await().until(() -> this.application.received.size() == 10_000);
			awaitState(context, SessionState.ACTIVE);
			assertThat(context.getBean(MqttSession.class).snapshot().broker()).isEqualTo(this.second.url());
		});
		assertNeitherLostNorMigrated();
	}

	@ParameterizedTest
	@ValueSource(strings = { "embedded", "jdbc" })
	void historyFollowsTheSessionIntoAndOutOfACluster(String store, CapturedOutput output) {
		DataSource database = TestDatabase.h2();
		ApplicationContextRunner runner = application()
			.withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withBean(DataSource.class, () -> new DelegatingDataSource(database))
			.withPropertyValues("gobridge.mqtt.ledger.store=" + store, SHORT_GRACE);
		runner.withPropertyValues(url(this.second), "gobridge.mqtt.subscriptions[0].filter=" + this.id + "/old")
			.run((context) -> awaitState(context, SessionState.ACTIVE));
		this.publisher.publish(this.id + "/old", 1, "left behind");
		runner.withPropertyValues(url(this.first, this.second), CLUSTER).run((context) -> {
			await().until(() -> deadLetterTopics(context).contains(this.id + "/old"));
			await().until(() -> recorded(context).equals(List.of(this.id + "/in")));
		});
		resumes(runner.withPropertyValues(url(this.second, this.first), CLUSTER), "reordered");
		resumes(runner.withPropertyValues("gobridge.mqtt.url=" + broker.url(), CLUSTER), "other address");
		assertThat(output).doesNotContain("no durable session uses");
		resumes(runner.withPropertyValues(url(this.first, this.second), "gobridge.mqtt.cluster-id=site"), "renamed");
		resumes(runner.withPropertyValues(url(this.first)), "removed");
		assertNeitherLostNorMigrated();
	}

	private void resumes(ApplicationContextRunner runner, String payload) {
		this.publisher.publish(this.id + "/in", 1, payload);
		runner.run((context) -> {
			await().until(() -> this.application.received.contains(payload));
			awaitState(context, SessionState.ACTIVE);
			assertThat(recorded(context)).containsExactly(this.id + "/in");
		});
	}

	@Test
	void ledgerBeanOfTheApplicationIsTakenOver() {
		SubscriptionLedger ledger = new JdbcSubscriptionLedger(new JdbcStore(TestDatabase.h2(), Runnable::run));
		ApplicationContextRunner runner = application().withBean(SubscriptionLedger.class, () -> ledger);
		runner.withPropertyValues(url(this.second)).run((context) -> awaitState(context, SessionState.ACTIVE));
		resumes(runner.withPropertyValues(url(this.first, this.second), CLUSTER), "taken over");
		assertThat(ledger.read(LedgerIdentity.ofCluster("plant", this.id)).join()).isPresent();
		assertNeitherLostNorMigrated();
	}

	@Test
	void historiesAreImportedFromAnotherStore() {
		application().withPropertyValues(url(this.second)).run((context) -> awaitState(context, SessionState.ACTIVE));
		DataSource database = TestDatabase.h2();
		ApplicationContextRunner moved = cluster()
			.withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withBean(DataSource.class, () -> new DelegatingDataSource(database))
			.withPropertyValues("gobridge.mqtt.ledger.store=jdbc");
		moved.run((context) -> awaitState(context, SessionState.MIGRATION_REQUIRED));
		resumes(moved.withPropertyValues("gobridge.mqtt.store.import-from=default"), "imported");
	}

	@Test
	void unknownSessionNeedsABaseline() {
		application().withPropertyValues("gobridge.mqtt.url=" + broker.url())
			.run((context) -> awaitState(context, SessionState.ACTIVE));
		cluster().run((context) -> awaitState(context, SessionState.MIGRATION_REQUIRED));
		resumes(cluster().withPropertyValues("gobridge.mqtt.ledger.baseline=" + this.id + "/in"), "baseline");
	}

	@ParameterizedTest
	@ValueSource(strings = { "continue", "stop" })
	void nodeWithoutTheSessionIsALostSession(String onLoss, CapturedOutput output) {
		try (MosquittoBroker stranger = MosquittoBroker.run()) {
			application().withBean(MqttConnectionDetails.class, () -> () -> List.of(this.first.url(), stranger.url()))
				.withPropertyValues(CLUSTER, "gobridge.mqtt.session.on-loss=" + onLoss)
				.run((context) -> {
					awaitState(context, SessionState.ACTIVE);
					cutFirst();
					await()
						.until(() -> this.application.events.stream().anyMatch(MqttSessionLostEvent.class::isInstance));
					awaitState(context, onLoss.equals("stop") ? SessionState.MIGRATION_REQUIRED : SessionState.ACTIVE);
					assertThat(context.getBean(MqttSession.class).snapshot().sessionsLost()).isOne();
					assertThat(output).contains("as gobridge.mqtt.cluster-id declares");
				});
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void sessionIsRetiredWhileTheFirstAddressIsDown(boolean named) {
		cluster().run((context) -> awaitState(context, SessionState.ACTIVE));
		this.publisher.publish(this.id + "/in", 1, "waiting");
		cutFirst();
		ApplicationContextRunner successor = cluster().withPropertyValues("gobridge.mqtt.client-id=new" + this.id,
				"gobridge.mqtt.retired[0].client-id=" + this.id, SHORT_GRACE);
		if (named) {
			successor = successor.withPropertyValues("gobridge.mqtt.retired[0].url=" + broker.url(),
					"gobridge.mqtt.retired[0].cluster-id=plant");
		}
		successor.run((context) -> {
			await().until(() -> context.getBean(Retirements.class).statuses().get(0).state() == RetirementState.ENDED);
			assertThat(deadLetterTopics(context)).containsOnly(this.id + "/in");
		});
	}

	@Test
	void severalAddressesNeedAClusterIdOfTheirOwnSession() {
		refused(application().withPropertyValues(url(this.first, this.second)), "set gobridge.mqtt.cluster-id");
		refused(cluster().withPropertyValues("gobridge.mqtt.sessions.yard.url=mqtt://a.invalid,mqtt://b.invalid"),
				"set gobridge.mqtt.sessions.yard.cluster-id");
		refused(cluster().withPropertyValues("gobridge.mqtt.cluster-id= "), "set gobridge.mqtt.cluster-id");
	}

	@Test
	void clientIdIsUsedOnceInACluster() {
		refused(cluster().withPropertyValues("gobridge.mqtt.sessions.yard.url=mqtt://a.invalid",
				"gobridge.mqtt.sessions.yard.cluster-id=plant", "gobridge.mqtt.sessions.yard.client-id=" + this.id),
				"in the cluster 'plant'");
		refused(cluster().withPropertyValues("gobridge.mqtt.retired[0].url=mqtt://a.invalid",
				"gobridge.mqtt.retired[0].cluster-id=plant", "gobridge.mqtt.retired[0].client-id=" + this.id),
				"in the cluster 'plant', which is in use");
	}

	@Test
	void ephemeralSessionIgnoresTheClusterId() {
		cluster().withPropertyValues("gobridge.mqtt.session.mode=ephemeral")
			.run((context) -> awaitState(context, SessionState.ACTIVE));
	}

	private static void refused(ApplicationContextRunner runner, String message) {
		runner.withPropertyValues("gobridge.mqtt.auto-startup=false")
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(message));
	}

	private void cutFirst() {
		this.first.refuse();
		this.first.cutAll();
	}

	private void assertNeitherLostNorMigrated() {
		assertThat(this.application.events).isNotEmpty()
			.doesNotHaveAnyElementsOfTypes(MqttSessionLostEvent.class, MqttMigrationRequiredEvent.class);
	}

	private ApplicationContextRunner cluster() {
		return application().withPropertyValues(url(this.first, this.second), CLUSTER);
	}

	private ApplicationContextRunner application() {
		return TestApplication.runner()
			.withBean(Application.class, () -> this.application)
			.withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.client-id=" + this.id,
					"gobridge.mqtt.store.path=" + this.folder, "topic=" + this.id + "/in");
	}

	private static String url(TcpTap... taps) {
		return "gobridge.mqtt.url=" + String.join(",", List.of(taps).stream().map(TcpTap::url).toList());
	}

	private static List<String> recorded(ApplicationContext context) {
		return context.getBean(SessionEngines.class).get("default").reconciler().snapshot().recorded();
	}

	private static List<String> deadLetterTopics(ApplicationContext context) {
		return context.getBean(MqttDeadLetters.class)
			.list(DeadLetterFilter.ALL, null, 10)
			.stream()
			.map(DeadLetterMetadata::topic)
			.toList();
	}

	private static void awaitState(ApplicationContext context, SessionState state) {
		await().untilAsserted(() -> assertThat(context.getBean(MqttSession.class).state()).isEqualTo(state));
	}

	private static ConditionFactory await() {
		return Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(60));
	}

	static class Application {

		final Set<String> received = ConcurrentHashMap.newKeySet();

		final List<MqttSessionEvent> events = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "in", topic = "${topic}")
		void receive(String payload) {
			this.received.add(payload);
		}

		@EventListener
		void happened(MqttSessionEvent event) {
			this.events.add(event);
		}

	}

}
