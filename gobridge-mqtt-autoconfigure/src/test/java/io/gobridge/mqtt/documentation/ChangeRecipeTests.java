package io.gobridge.mqtt.documentation;

import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.documentation.RecipeShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Follows the steps of the pages "Changing routes and sessions" and "Backlogs and
 * pauses", and the change of the MQTT version, while messages wait.
 */
@EnabledIfMosquitto
@Tag("slow")
class ChangeRecipeTests extends DeviceFixture {

	private static final String PAGE = "changes.md";

	/** The route and the topic of each handled message. */
	private final List<String> handled = new CopyOnWriteArrayList<>();

	private final String retirementCommand = Recipe.block(PAGE, "shell", ".retired");

	@BeforeEach
	void assumePrograms() throws Exception {
		RecipeShell.assumeInstalled(this.folder, "curl", "jq");
	}

	@Test
	void aPausedBacklogIsExportedSkippedDiscardedAndResumedAfterARestart() throws Exception {
		List<String> pauseAndResume = backlogs("post pause").lines().toList();
		try (RunningRecipe service = active(version(Telemetry.class))) {
			operate(service, pauseAndResume.get(0));
		}
		publish("sensors/1/a", "sensors/7/a", "sensors/70/a");
		try (RunningRecipe service = start(version(Telemetry.class))) {
			awaitBacklog(service, 3);
			assertThat(operate(service, backlogs("backlog.jsonl"))).hasLineCount(3);
			assertThat(Files.readAllLines(this.folder.resolve("backlog.jsonl"))).hasSize(3);
			operate(service, backlogs("post skip"));
			operate(service, backlogs("post discard"));
			awaitOperations(service, 1);
			operate(service, pauseAndResume.get(1));
			awaitHandled("telemetry sensors/70/a");
			awaitDeadLetters(service, DeadLetterCode.SKIPPED);
		}
	}

	@Test
	void aStrandedBacklogIsMovedAndItsRestBecomesDeadLetters() throws Exception {
		leaveBacklog(version(Telemetry.class), "sensors/1/temperature", "sensors/1/pressure");
		List<String> commands = backlogs("post move").lines().toList();
		try (RunningRecipe service = start(version(Archive.class))) {
			eventually().untilAsserted(() -> assertThat(
					shell(service, Recipe.block("operations/runbooks.md", "shell", "select(.missing)")))
				.contains("telemetry", "archive"));
			operate(service, commands.get(0));
			awaitOperations(service, 1);
			operate(service, commands.get(1));
			awaitOperations(service, 2);
			awaitHandled("archive sensors/1/temperature");
			awaitDeadLetters(service, DeadLetterCode.ROUTE_MISSING);
		}
	}

	@Test
	void aRenamedRouteInheritsTheBacklog() {
		leaveBacklog(version(Store.class), "sensors/1/temperature");
		try (RunningRecipe service = start(
				version(Archive.class).properties(Recipe.properties(PAGE, "archive.formerly")))) {
			awaitHandled("archive sensors/1/temperature");
			awaitBacklog(service, 0);
		}
	}

	@Test
	void splitAndMergedRoutesInheritTheBacklogs() {
		leaveBacklog(version(Store.class, Alarms.class), "sensors/1/temperature", "sensors/1/pressure", "alarms/1",
				"warnings/1");
		try (RunningRecipe service = start(
				version(Regrouped.class).properties(Recipe.properties(PAGE, "alerts.formerly")))) {
			awaitHandled("temperatures sensors/1/temperature", "pressures sensors/1/pressure", "alerts alarms/1",
					"alerts warnings/1");
			awaitBacklog(service, 0);
		}
	}

	@Test
	void aRenamedApplicationKeepsItsBacklogAndItsSession() {
		leaveBacklog(version(Store.class).properties("spring.application.name=old-name"), "sensors/backlog");
		publish("sensors/queued");
		TestApplication renamed = version(Store.class).properties(Recipe.properties(PAGE, "store.import-from"));
		if (isReplicated()) {
			renamed.properties("gobridge.mqtt.store.import-from=jdbc:old-name/default");
		}
		try (RunningRecipe service = active(renamed)) {
			awaitHandled("store sensors/backlog", "store sensors/queued");
			awaitBacklog(service, 0);
		}
	}

	@Test
	void anUnknownSessionIsDiscardedWithItsMessages() {
		try (TestClient tool = joinSession()) {
			tool.subscribe("sensors/#", 1);
		}
		publish("sensors/queued");
		try (RunningRecipe service = active(
				version(Store.class).properties("gobridge.mqtt.ledger.unknown-history=clean"))) {
			publish("sensors/live");
			awaitHandled("store sensors/live");
			awaitBacklog(service, 0);
		}
	}

	@Test
	void aBaselineRemovesTheSubscriptionThatBringsOrphans() {
		active(version(Store.class)).close();
		try (TestClient tool = joinSession()) {
			tool.subscribe("debug/#", 1);
		}
		try (RunningRecipe service = active(version(Store.class).properties("gobridge.mqtt.ledger.baseline=debug/#"))) {
			eventually()
				.untilAsserted(() -> assertThat(shell(service, Recipe.block(PAGE, "shell", ".reconcile.removing")))
					.contains("sensors/#")
					.doesNotContain("debug/#"));
		}
		try (TestClient tool = joinSession()) {
			assertThat(tool.unsubscribe("debug/#")).as("No subscription existed").isEqualTo(0x11);
			assertThat(tool.unsubscribe("sensors/#")).isZero();
		}
	}

	@Test
	void aRemovedFiltersMessageWaitsInTheInboxForADeadLetterStore() {
		String[] noStore = { "gobridge.mqtt.dead-letter.store=none", "gobridge.mqtt.route.on-failure=drop" };
		active(version(Store.class, Alarms.class).properties(noStore)).close();
		publish("alarms/1");
		try (RunningRecipe service = start(version(Store.class).properties(noStore))) {
			eventually().untilAsserted(
					() -> assertThat(shell(service, Recipe.block("operations/runbooks.md", "shell", ".inbox.unrouted")))
						.isEqualTo("1"));
			service.awaitState(SessionState.DEGRADED);
		}
		try (RunningRecipe service = active(version(Store.class)
			.properties("gobridge.mqtt.dead-letter.store=" + (isReplicated() ? "jdbc" : "embedded")))) {
			awaitDeadLetters(service, DeadLetterCode.SUBSCRIPTION_REMOVED);
		}
	}

	@Test
	void theMessagesOfARetiredSessionAreRedriven() throws Exception {
		leaveBacklog(version(Store.class).properties("gobridge.mqtt.client-id=billing-old"), "sensors/backlog");
		publish("sensors/queued");
		// The example's further keys are for another broker, and for a lost ledger.
		TestApplication next = version(Store.class)
			.properties(Arrays.stream(Recipe.properties(PAGE, "retired[0].client-id"))
				.filter((line) -> line.contains("client-id="))
				.toArray(String[]::new));
		if (isReplicated()) {
			next.properties("gobridge.mqtt.store.import-from=billing-old");
		}
		try (RunningRecipe service = start(next)) {
			awaitEnded(service);
			redrive(service, "{\"action\": \"redrive\", \"session\": \"default/billing-old\"}");
			awaitHandled("store sensors/backlog", "store sensors/queued");
		}
	}

	@Test
	void aClusterIdKeepsTheSessionAtANewAddress() {
		active(version(Store.class)).close();
		active(version(Store.class).properties("gobridge.mqtt.cluster-id=production")).close();
		publish("sensors/queued");
		try (TcpTap address = TcpTap.to(this.broker.port());
				RunningRecipe service = run(version(Store.class).properties("gobridge.mqtt.cluster-id=production",
						"gobridge.mqtt.url=" + address.url()))) {
			service.awaitState(SessionState.ACTIVE);
			awaitHandled("store sensors/queued");
		}
	}

	@Test
	void aSessionWithoutALedgerIsRetiredWithItsFilters() {
		try (TestClient tool = joinSession()) {
			tool.subscribe("invoices/#", 1);
		}
		publish("invoices/1");
		try (RunningRecipe service = start(retiring().properties("gobridge.mqtt.retired[0].filters=invoices/#"))) {
			awaitEnded(service);
			awaitDeadLetters(service, DeadLetterCode.SUBSCRIPTION_REMOVED);
		}
	}

	@Test
	void anUndecidedSessionIsDiscardedWithItsMessages() {
		try (TestClient tool = joinSession()) {
			tool.subscribe("invoices/#", 1);
		}
		publish("invoices/1");
		try (RunningRecipe service = start(retiring())) {
			eventually().untilAsserted(() -> assertThat(retirement(service)).contains("UNDECIDED"));
		}
		try (RunningRecipe service = start(retiring().properties("gobridge.mqtt.retired[0].discard-messages=true"))) {
			awaitEnded(service);
			assertThat(service.bean(MqttDeadLetters.class).count()).isZero();
		}
		try (TestClient tool = joinSession()) {
			assertThat(tool.unsubscribe("invoices/#")).as("No subscription existed").isEqualTo(0x11);
		}
	}

	@Test
	void theMqttVersionChangesWithoutALoss() throws Exception {
		TestApplication old = version(Store.class).properties("gobridge.mqtt.client-id=billing",
				"gobridge.mqtt.session.protocol=3.1.1");
		TestApplication next = version(Store.class).properties("gobridge.mqtt.client-id=billing");
		try (RunningRecipe service = active(old)) {
			hold(service, "sensors/backlog");
			if (isReplicated()) {
				next.properties("gobridge.mqtt.client-id=billing-5", "gobridge.mqtt.retired[0].client-id=billing",
						"gobridge.mqtt.store.import-from=billing");
			}
			else {
				shell(service, Recipe.block(PAGE, "bash", "/purge"));
				awaitEnded(service);
			}
		}
		try (RunningRecipe service = active(next)) {
			if (isReplicated()) {
				awaitEnded(service);
			}
			publish("sensors/live");
			awaitHandled("store sensors/backlog", "store sensors/live");
		}
	}

	@Test
	void aServiceMovesToAnotherBroker() throws Exception {
		try (MosquittoBroker target = MosquittoBroker.run(); TestClient moved = TestClient.connect(target.port())) {
			String url = "gobridge.mqtt.sessions.next.url=" + target.url();
			try (RunningRecipe service = active(version(Store.class, Moved.class).properties(url))) {
				service.awaitActive("next");
				publish("sensors/1");
				moved.publish("sensors/2", 1, "1");
				awaitHandled("store sensors/1", "moved sensors/2");
			}
			publish("sensors/forgotten");
			moved.publish("sensors/3", 1, "1");
			try (RunningRecipe service = run(
					version(Moved.class).properties(url, "gobridge.mqtt.retired[0].client-id=telemetry",
							"gobridge.mqtt.retired[0].url=" + this.broker.url()))) {
				awaitEnded(service);
				redrive(service, "{\"action\": \"redrive\"}");
				awaitHandled("store sensors/1", "moved sensors/2", "moved sensors/3", "moved sensors/forgotten");
			}
		}
	}

	/** Returns a version with a short grace, which removals and retirements wait for. */
	private TestApplication version(Class<?>... routes) {
		return service(routes).bean(Calls.class, (route, delivery) -> this.handled.add(route + " " + delivery.topic()))
			.properties(Recipe.properties("dead-letters.md", "exposure"))
			.properties("management.endpoint.mqtt.show-values=always", "gobridge.mqtt.router.unmatched-grace=500ms");
	}

	private TestApplication retiring() {
		return version(Store.class).properties("gobridge.mqtt.client-id=billing",
				"gobridge.mqtt.retired[0].client-id=telemetry");
	}

	private RunningRecipe run(TestApplication version) {
		return new RunningRecipe(version.mqtt("store.path=" + this.folder.resolve(".gobridge")));
	}

	private RunningRecipe start(TestApplication version) {
		return run(version.properties("gobridge.mqtt.url=" + this.broker.url()));
	}

	private RunningRecipe active(TestApplication version) {
		RunningRecipe service = start(version);
		try {
			service.awaitState(SessionState.ACTIVE);
			return service;
		}
		catch (RuntimeException ex) {
			service.close();
			throw ex;
		}
	}

	private void leaveBacklog(TestApplication version, String... topics) {
		try (RunningRecipe service = active(version)) {
			hold(service, topics);
		}
		assertThat(this.handled).isEmpty();
	}

	private void hold(RunningRecipe service, String... topics) {
		MqttRouteRegistry registry = service.bean(MqttRouteRegistry.class);
		registry.routes().forEach((route) -> registry.pause(route.id()).join());
		publish(topics);
		awaitBacklog(service, topics.length);
	}

	/** Connects as another tool would, under the service's client identifier. */
	private TestClient joinSession() {
		return TestClient.connect(this.broker.port(), "telemetry",
				(options) -> options.cleanStart(false).sessionExpiryInterval(3600));
	}

	private void publish(String... topics) {
		List.of(topics).forEach((topic) -> this.device.publish(topic, 1, "1"));
	}

	private void redrive(RunningRecipe service, String request) throws Exception {
		shell(service, "curl -fsS -H 'Content-Type: application/json' -d '" + request
				+ "' localhost:8080/actuator/mqttdeadletters");
	}

	private void awaitHandled(String... calls) {
		await().untilAsserted(() -> assertThat(this.handled).containsExactlyInAnyOrder(calls));
	}

	private void awaitBacklog(RunningRecipe service, int messages) {
		eventually().untilAsserted(() -> assertThat(shell(service,
				"curl -fsS localhost:8080/actuator/mqtt/default | jq '[0, .inbox.routes[]?.backlog] | add'"))
			.isEqualTo(Integer.toString(messages)));
	}

	private void awaitOperations(RunningRecipe service, int completed) {
		String progress = backlogs(".inbox.operations");
		eventually().untilAsserted(
				() -> assertThat(shell(service, progress).lines()).filteredOn((line) -> line.contains("COMPLETED"))
					.hasSize(completed));
	}

	private void awaitEnded(RunningRecipe service) {
		eventually().untilAsserted(() -> assertThat(retirement(service)).contains("ENDED"));
	}

	private String retirement(RunningRecipe service) throws Exception {
		return shell(service, this.retirementCommand);
	}

	private static void awaitDeadLetters(RunningRecipe service, DeadLetterCode code) {
		await().untilAsserted(() -> assertThat(service.bean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 10))
			.singleElement()
			.matches((letter) -> letter.code() == code));
	}

	private String operate(RunningRecipe service, String command) throws Exception {
		return shell(service, backlogs("post()") + command);
	}

	private String shell(RunningRecipe service, String command) throws Exception {
		return RecipeShell.run(this.folder, command.replace("localhost:8080", service.address()));
	}

	private static String backlogs(String marker) {
		return Recipe.block("backlogs.md", "shell", marker);
	}

	interface Calls {

		void add(String route, MqttDelivery delivery);

	}

	record Telemetry(Calls calls) {

		@MqttRoute(id = "telemetry", topic = "sensors/#")
		void telemetry(MqttDelivery delivery) {
			this.calls.add("telemetry", delivery);
		}

	}

	record Store(Calls calls) {

		@MqttRoute(id = "store", topic = "sensors/#")
		void store(MqttDelivery delivery) {
			this.calls.add("store", delivery);
		}

	}

	record Archive(Calls calls) {

		@MqttRoute(id = "archive", topic = "sensors/+/temperature")
		void archive(MqttDelivery delivery) {
			this.calls.add("archive", delivery);
		}

	}

	record Alarms(Calls calls) {

		@MqttRoute(id = "alarms", topic = "alarms/#")
		void alarms(MqttDelivery delivery) {
			this.calls.add("alarms", delivery);
		}

		@MqttRoute(id = "warnings", topic = "warnings/#")
		void warnings(MqttDelivery delivery) {
			this.calls.add("warnings", delivery);
		}

	}

	record Regrouped(Calls calls) {

		@MqttRoute(id = "temperatures", topic = "sensors/+/temperature")
		void temperatures(MqttDelivery delivery) {
			this.calls.add("temperatures", delivery);
		}

		@MqttRoute(id = "pressures", topic = "sensors/+/pressure")
		void pressures(MqttDelivery delivery) {
			this.calls.add("pressures", delivery);
		}

		@MqttRoute(id = "alerts", topic = { "alarms/#", "warnings/#" })
		void alerts(MqttDelivery delivery) {
			this.calls.add("alerts", delivery);
		}

	}

	record Moved(Calls calls) {

		@MqttRoute(id = "moved", topic = "sensors/#", session = "next")
		void moved(MqttDelivery delivery) {
			this.calls.add("moved", delivery);
		}

	}

}
