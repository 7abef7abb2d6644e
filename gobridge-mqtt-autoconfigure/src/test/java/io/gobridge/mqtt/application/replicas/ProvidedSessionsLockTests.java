package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the lock of a store directory that {@link CustomerApplication} processes share,
 * as in a deployment.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("slow")
class ProvidedSessionsLockTests extends ResourceFixture {

	private final Metering service = open(new Metering("provided-lock", MosquittoBroker.run()));

	private final Customer customer = open(
			new Customer("north", 0, open(Customer.startBroker()), this.service.plain.jdbc()));

	private final Path store = this.service.logs.resolve("store");

	@BeforeEach
	void createTable() {
		this.service.application = CustomerApplication.class;
		this.service.plain.jdbc().execute(CustomerApplication.TABLE);
	}

	@Test
	void aProcessWithoutASessionAwaitsTheLockIsReadyAfterItsFirstAnswerAndTakesOver() throws IOException {
		this.service.configuresBroker = false;
		ChildProcess first = start().awaitAnswer("ready", "true");
		assertThat(lockFile()).isEqualTo(signedBy(first));
		ChildProcess second = start("failing");
		await("three failed answers").until(() -> Integer.parseInt(second.ask("failed answers")) >= 3);
		assertThat(second.ask("ready")).isEqualTo("false");
		second.ask("mend");
		assertThat(second.awaitAnswer("ready", "true").ask("sessions")).isEmpty();
		assertThat(lockFile()).isEqualTo(signedBy(first));
		this.service.stop(List.of(first));
		await("the takeover of " + second).until(this::lockFile, signedBy(second)::equals);
		addCustomer(second);
		assertThat(lockFile()).isEqualTo(signedBy(second));
	}

	@Test
	void theLockFileListsOnlyConfiguredSessionsSoASuccessorNeedNotKnowTheProvidedOnes() throws IOException {
		ChildProcess first = start().awaitAnswer("ready", "true");
		addCustomer(first);
		assertThat(lockFile()).isEqualTo(signedBy(first, "client-id=meters"));
		// Unlike the first process, this one already knows the customer's session when it
		// writes the lock file.
		ChildProcess second = start().awaitAnswer("ready", "true");
		this.service.stop(List.of(first));
		second.awaitAnswer("subscribed", this.customer.name);
		assertThat(lockFile()).isEqualTo(signedBy(second, "client-id=meters"));
		ChildProcess third = start("failing").awaitAnswer("sessions", "default");
		second.close();
		await("the takeover of " + third).until(this::lockFile, signedBy(third, "client-id=meters")::equals);
		third.ask("mend");
		awaitReadings();
	}

	private ChildProcess start(String... further) {
		Stream<String> keys = Stream.of("preset=resilient", "store.path=" + this.store, "publish.outbox.store=embedded",
				"topology.refresh-interval=500ms");
		return this.service.start(Metering.ONLY,
				Stream.concat(keys.map("gobridge.mqtt."::concat), Stream.of(further)).toArray(String[]::new));
	}

	private void addCustomer(ChildProcess process) {
		process.ask(this.customer.insert());
		process.awaitAnswer("subscribed", this.customer.name);
		this.customer.beginPublishing();
		awaitReadings();
	}

	private void awaitReadings() {
		int end = this.customer.confirmed() + 1;
		await("all readings, logs in " + this.service.logs).until(() -> this.customer.table.missing(0, end) == 0);
	}

	private List<String> lockFile() throws IOException {
		return Files.readAllLines(this.store.resolve("gobridge.lock"))
			.stream()
			.map(String::strip)
			.takeWhile((line) -> !line.equals("end"))
			.toList();
	}

	private static List<String> signedBy(ChildProcess process, String... sessions) {
		return Stream
			.concat(Stream.of(Long.toString(process.pid()), "format=2", "application=meters"), Stream.of(sessions))
			.toList();
	}

}
