package io.gobridge.mqtt.application.replicas;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Two {@link CustomerApplication} processes get all their 20 sessions from a topology
 * provider: eight at each of two brokers, and four at a broker that never answers. The
 * sessions are edited under load, through each process in turn.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class ProvidedSessionsEventTests extends ResourceFixture {

	private final MosquittoBroker northern = Customer.startBroker();

	private final Metering service = open(new Metering("provided-sessions", this.northern));

	private final List<Customer> north = customers("north", this.northern, Customer.PER_BROKER);

	private final List<Customer> south = customers("south", open(Customer.startBroker()), Customer.PER_BROKER);

	private final List<Customer> silent = silentCustomers();

	/** The customers in the table. */
	private final Set<Customer> present = new HashSet<>();

	/**
	 * The customers that may have duplicate rows, because their connection was cut or
	 * their process was killed.
	 */
	private final Set<Customer> interrupted = new HashSet<>();

	private String preset;

	private int edits;

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void editedSessionsLoseAndShareNothingAcrossADeploymentAndAKill(String preset) {
		begin(preset);
		alone(this::add,
				Stream.of(this.north.subList(0, 6), this.south.subList(0, 7), this.silent.subList(0, 2))
					.flatMap(List::stream)
					.toList());
		editAround(this::deploy, 0);
		editAround(this::kill, 1);
		alone(this::add, List.of(this.south.get(7)));
		// Removes and restores sessions without a restart, so that the same processes get
		// them back.
		alone(this::removeWithBacklog, this.north.subList(4, 6));
		alone(this::insert, this.north.subList(4, 6));
		verify();
	}

	/**
	 * Adds, changes and removes sessions, runs the event, and restores the removed
	 * sessions. A session with the same client identifier at the other broker must not be
	 * affected by an edit.
	 */
	private void editAround(Runnable event, int round) {
		List<Customer> absent = List.of(this.north.get(round), this.south.get(1 - round), this.silent.get(round));
		alone(this::add, List.of(this.silent.get(2 + round), this.north.get(6 + round)));
		alone(this::changePasswords,
				List.of(this.silent.get(round), this.north.get(2 + round), this.south.get(3 - round)));
		alone(this::removeWithBacklog, absent);
		List<Integer> rows = absent.stream().map((customer) -> customer.table.readings(0)).toList();
		event.run();
		awaitTraffic();
		assertThat(absent).map((customer) -> customer.table.readings(0)).as("rows of removed sessions").isEqualTo(rows);
		alone(this::insert, absent);
	}

	private List<Customer> customers(String region, MosquittoBroker broker, int count) {
		return IntStream.range(0, count)
			.mapToObj((account) -> open(new Customer(region, account, broker, this.service.plain.jdbc())))
			.toList();
	}

	private List<Customer> silentCustomers() {
		MosquittoBroker broker = open(Customer.startBroker());
		TcpTap link = open(TcpTap.unrecorded(broker.port()));
		link.stall();
		List<Customer> customers = customers("silent", broker, 4);
		customers.forEach((customer) -> customer.connectThrough(link.port()));
		return customers;
	}

	private void begin(String preset) {
		this.preset = preset;
		this.service.application = CustomerApplication.class;
		this.service.configuresBroker = false;
		this.service.plain.jdbc().execute(CustomerApplication.TABLE);
		start();
		start();
	}

	private void start() {
		List<String> keys = new ArrayList<>(List.of("preset=" + this.preset));
		keys.addAll(this.preset.equals("replicated") ? List.of("publish.outbox.store=jdbc")
				: List.of("publish.outbox.store=embedded", "store.path=" + this.service.logs.resolve("store")));
		if (!EventSize.FULL) {
			keys.add("topology.refresh-interval=500ms");
		}
		this.service.start(ONLY, keys.stream().map("gobridge.mqtt."::concat).toArray(String[]::new))
			.awaitAnswer("ready", "true")
			.ask("forget refusals");
	}

	/** Makes a change, and fails if any other session connects because of it. */
	private void alone(Consumer<List<Customer>> change, List<Customer> changed) {
		awaitSecondConnections();
		Map<Customer, Long> before = connectionsExcept(changed);
		change.accept(changed);
		awaitTraffic();
		assertThat(connectionsExcept(changed)).as("connections beside %s, logs in %s", changed, this.service.logs)
			.isEqualTo(before);
	}

	private void awaitSecondConnections() {
		if (this.preset.equals("replicated")) {
			for (ChildProcess process : this.service.running()) {
				receiving().forEach((customer) -> process.awaitAnswer("publish " + customer.name, "true"));
			}
		}
	}

	private Map<Customer, Long> connectionsExcept(List<Customer> changed) {
		return reachable().filter((customer) -> !changed.contains(customer))
			.collect(Collectors.toMap(Function.identity(), Customer::connections));
	}

	private void add(List<Customer> customers) {
		insert(customers);
		awaitNamed("subscribed", customers);
		reachable().filter(customers::contains).forEach(Customer::beginPublishing);
	}

	private void insert(List<Customer> customers) {
		edit(customers, Customer::insert);
		this.present.addAll(customers);
		awaitSessions();
	}

	private void changePasswords(List<Customer> customers) {
		this.interrupted.addAll(customers);
		Map<Customer, Long> before = connectionsExcept(List.of());
		edit(customers, Customer::changePassword);
		reachable().filter(customers::contains)
			.forEach((customer) -> await("a new connection of " + customer)
				.until(() -> customer.connections() > before.get(customer)));
	}

	private void removeWithBacklog(List<Customer> customers) {
		edit(customers, (customer) -> customer.update("outage = true"));
		awaitNamed("backlogged", customers);
		edit(customers, Customer::delete);
		customers.forEach(this.present::remove);
		awaitSessions();
	}

	private void edit(List<Customer> customers, Function<Customer, String> sql) {
		customers.forEach((customer) -> this.service.running().get(this.edits++ % 2).ask(sql.apply(customer)));
	}

	private void deploy() {
		for (ChildProcess old : this.service.running()) {
			start();
			assertUntroubled(old);
			this.service.stop(List.of(old));
		}
	}

	private void kill() {
		assertNoneDoubled();
		ChildProcess leader = busiest();
		List<String> led = names(leader, "subscribed");
		reachable().filter((customer) -> led.contains(customer.name)).forEach(this.interrupted::add);
		assertUntroubled(leader);
		leader.close();
		awaitTraffic();
		start();
		awaitSessions();
	}

	/**
	 * Returns the process that leads the most sessions, since replicas elect a leader for
	 * each session.
	 */
	private ChildProcess busiest() {
		return Collections.max(this.service.running(),
				Comparator.comparing((process) -> names(process, "subscribed").size()));
	}

	private void verify() {
		assertThat(this.present).hasSize(20);
		reachable().forEach(Customer::finish);
		for (Customer customer : receiving()) {
			int end = customer.confirmed();
			await("the last reading of " + customer).until(() -> customer.table.readings(end - 1) > 0);
			String name = customer + ", logs in " + this.service.logs;
			assertThat(customer.senders()).as("senders to %s", name).containsExactly(customer.name);
			assertThat(customer.table.missing(0, end)).as("missing of %s", name).isZero();
			assertThat(customer.table.outOfOrder(0, end)).as("out of order of %s", name).isZero();
			await("the receipts of " + customer)
				.untilAsserted(() -> assertThat(customer.receipts()).isEqualTo(customer.dueReceipts()));
		}
		assertThat(this.silent).flatMap(Customer::senders).isEmpty();
		assertNoneDoubled();
		assertThat(busiest().ask("dead letters")).isEqualTo("0");
		this.service.running().forEach(ProvidedSessionsEventTests::assertUntroubled);
		System.out.printf("provided sessions, %s: confirmed=%d edits=%d doubled=%d%n", this.preset,
				reachable().mapToInt(Customer::confirmed).sum(), this.edits,
				reachable().mapToInt(Customer::doubled).sum());
	}

	private void assertNoneDoubled() {
		assertThat(reachable()).filteredOn((customer) -> customer.deduplicates || !this.interrupted.contains(customer))
			.as("sessions with doubled rows, logs in %s", this.service.logs)
			.noneMatch((customer) -> customer.doubled() > 0);
	}

	private static void assertUntroubled(ChildProcess process) {
		assertThat(process.ask("availability changes")).as("the availability of %s", process)
			.doesNotContain("BROKEN", "REFUSING_TRAFFIC");
		assertThat(names(process, "with losses")).as("sessions with losses in %s", process).isEmpty();
		assertThat(process.log()).filteredOn((line) -> line.contains("secret-")).isEmpty();
	}

	private void awaitSessions() {
		Set<String> expected = this.present.stream().map((customer) -> customer.name).collect(Collectors.toSet());
		for (ChildProcess process : this.service.running()) {
			await("the sessions of " + process)
				.untilAsserted(() -> assertThat(names(process, "sessions")).hasSameElementsAs(expected));
		}
	}

	/**
	 * Waits until each of these customers appears in some process's answer to the
	 * question. Customers at the silent broker are skipped.
	 */
	private void awaitNamed(String question, List<Customer> customers) {
		reachable().filter(customers::contains)
			.forEach((customer) -> await(customer + " " + question).until(() -> this.service.running()
				.stream()
				.anyMatch((process) -> names(process, question).contains(customer.name))));
	}

	private void awaitTraffic() {
		receiving().stream()
			.collect(Collectors.toMap(Function.identity(), Customer::confirmed))
			.forEach((customer, from) -> await("new rows of " + customer)
				.until(() -> customer.table.readings(from + 1) > 0));
	}

	private ConditionFactory await(String what) {
		return EventSize.await(what + ", logs in " + this.service.logs);
	}

	private Stream<Customer> reachable() {
		return Stream.concat(this.north.stream(), this.south.stream());
	}

	private List<Customer> receiving() {
		return reachable().filter(this.present::contains).toList();
	}

	private static List<String> names(ChildProcess process, String question) {
		return Stream.of(process.ask(question).split(" ")).filter((name) -> !name.isEmpty()).toList();
	}

}
