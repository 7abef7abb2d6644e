package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static io.gobridge.mqtt.application.replicas.PlantDevices.PER_PLANT;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The routes of two {@link PlantApplication} processes are added, edited and removed
 * under load, through each process in turn. At the default {@link EventSize},
 * {@code topology.refresh-interval} and {@code router.unmatched-grace} are short, so that
 * the test need not wait for them.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class ProvidedRoutesEventTests extends ResourceFixture {

	/**
	 * How long the topology provider fails: four times {@code router.unmatched-grace},
	 * the time that a message waits for a missing route.
	 */
	private static final Duration PROVIDER_FAILURE = Duration.ofSeconds(EventSize.of(8, 120));

	private static final String CAUSE = PlantApplication.ProviderFailure.class.getSimpleName();

	/**
	 * The number of unhandled readings at which the devices pause. It leaves room in the
	 * broker's queue for the copies that overlapping filters cause.
	 */
	private static final int UNHANDLED = 400;

	private final Metering service = open(new Metering("provided-routes", MosquittoBroker.run()));

	private final JdbcTemplate jdbc = this.service.plain.jdbc();

	private final ReadingTable annotated = createTable("annotated");

	private String preset;

	private PlantDevices devices;

	private ChildProcess leader;

	private ChildProcess standby;

	private RouteEdit edit = new RouteEdit(0);

	private int guests;

	/**
	 * From this reading number on, the current route of {@link Plant#GUEST} must have
	 * stored every reading.
	 */
	private int guestFrom;

	private int doubledByKill;

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void editedRoutesLoseNothingAcrossADeploymentAKillAndAFailingProvider(String preset) {
		begin(preset);
		for (Runnable event : List.<Runnable>of(this::deploy, this::kill, this::deployFailingProvider)) {
			addGuest();
			edit(EventSize.of(2, 12));
			event.run();
			removeGuest();
		}
		edit(EventSize.of(4, 14));
		verify();
	}

	@Test
	@Tag("promise")
	void theNextLeaderContinuesRoutesThatWereEditedThroughEitherReplica() {
		begin("replicated");
		edit(4);
		handOver();
		editThrough(this.leader);
		verify();
	}

	private void begin(String preset) {
		this.preset = preset;
		this.service.application = PlantApplication.class;
		this.jdbc.execute(RouteEdit.TABLE);
		Stream.of(Plant.values()).map(Plant::table).forEach(this::createTable);
		this.leader = start().awaitAnswer("state", "ACTIVE");
		this.standby = start().awaitAnswer("state", "STANDBY").awaitAnswer("ready", "true");
		this.standby.ask(this.edit.sql());
		Plant.STAYING.forEach((plant) -> this.leader.awaitAnswer("subscriptions", plant.topic("+")));
		this.devices = open(new PlantDevices(this.service.broker.port(),
				() -> EventSize.FULL ? Integer.MAX_VALUE : this.annotated.readings(0) * PER_PLANT + UNHANDLED));
		awaitTraffic();
	}

	private ChildProcess start(String... further) {
		List<String> arguments = new ArrayList<>(List.of(further));
		arguments.add("gobridge.mqtt.preset=" + this.preset);
		if (this.preset.equals("resilient")) {
			arguments.add("gobridge.mqtt.store.path=" + this.service.logs.resolve("store"));
		}
		if (!EventSize.FULL) {
			arguments.add("gobridge.mqtt.topology.refresh-interval=500ms");
			arguments.add("gobridge.mqtt.router.unmatched-grace=2s");
		}
		return this.service.start(ONLY, arguments.toArray(String[]::new));
	}

	private ChildProcess inTurn(int turn) {
		return (turn % 2 == 0) ? this.leader : this.standby;
	}

	private void edit(int times) {
		for (int i = 0; i < times; i++) {
			editThrough(inTurn(this.edit.revision()));
		}
	}

	private void editThrough(ChildProcess process) {
		int revision = this.edit.revision() + 1;
		this.edit = new RouteEdit(revision);
		// Sends a burst first, so that the leader applies the edit while handlers run and
		// messages wait.
		this.devices.send(3 * PlantDevices.COUNT);
		process.ask(this.edit.sql());
		int refreshed = this.devices.nextNumber();
		for (Plant plant : Plant.STAYING) {
			await("revision " + revision + " of " + plant, () -> count(plant, "revision = " + revision) > 0);
		}
		if (this.edit.addsAnnex()) {
			await("the added filter", () -> count(Plant.ANNEX, "revision = " + revision) >= PER_PLANT);
		}
		awaitTraffic();
		if (process == this.leader) {
			assertThat(Plant.STAYING).as("routes that called an old handler after refresh %d of %s", revision, process)
				.noneMatch((plant) -> count(plant, "number >= " + refreshed + " and revision < " + revision) > 0);
		}
	}

	private void addGuest() {
		this.guests++;
		inTurn(this.guests).ask("insert into route values ('%s', '%s')".formatted(guest(), Plant.GUEST.topic("+")));
		awaitGuestTraffic();
		this.guestFrom = this.devices.nextNumber();
	}

	private void removeGuest() {
		int end = this.devices.nextNumber();
		awaitGuestTraffic();
		assertExact(describe(table(Plant.GUEST), this.guestFrom, end), 0);
		inTurn(this.guests + 1).ask("delete from route where id = '" + guest() + "'");
		await("the removal of " + guest(), () -> !this.leader.ask("routes").contains(guest()));
		int removed = this.devices.nextNumber();
		awaitTraffic();
		assertThat(table(Plant.GUEST).readings(removed)).as("rows of a removed route in %s", this.leader).isZero();
	}

	private String guest() {
		return "guest-" + this.guests;
	}

	private void deploy() {
		replaceStandby().awaitAnswer("ready", "true");
		handOver();
		replaceStandby().awaitAnswer("ready", "true");
		awaitTraffic();
	}

	private void kill() {
		assertThat(doubledInPlain()).as("doubled before the kill of %s", this.leader).isZero();
		this.leader.close();
		awaitTakeover();
		awaitTraffic();
		this.doubledByKill = doubledInPlain();
		replaceStandby().awaitAnswer("ready", "true");
	}

	private void deployFailingProvider() {
		ChildProcess failing = replaceStandby("failing");
		await("three failed answers", () -> Integer.parseInt(failing.ask("failed answers")) >= 3);
		assertThat(failing.ask("ready")).as("the readiness of %s", failing).isEqualTo("false");
		assertThat(failing.log()).anyMatch((line) -> line.contains(CAUSE));
		// A rolling deployment would not continue with an unready process. But the old
		// process may end anyway, so the failing process has to lead.
		handOver();
		failing.awaitAnswer("state", "DEGRADED").awaitAnswer("degradations", CAUSE);
		int from = this.devices.nextNumber();
		this.devices.continueFor(PROVIDER_FAILURE);
		awaitAnnotatedTraffic();
		assertThat(failing.ask("state")).isEqualTo("DEGRADED");
		assertThat(Plant.values()).as("routes of a partial answer")
			.noneMatch((plant) -> table(plant).readings(from) > 0);
		failing.ask("mend");
		failing.awaitAnswer("ready", "true");
		awaitTraffic();
		assertThat(failing.ask("degradations")).doesNotContain(CAUSE);
		replaceStandby().awaitAnswer("ready", "true");
	}

	private ChildProcess replaceStandby(String... arguments) {
		ChildProcess next = start(arguments).awaitAnswer("state", "STANDBY");
		this.service.stop(Stream.ofNullable(this.standby).toList());
		this.standby = next;
		return next;
	}

	private void handOver() {
		this.service.stop(List.of(this.leader));
		awaitTakeover();
	}

	private void awaitTakeover() {
		this.leader = this.service.awaitSuccessor(this.leader);
		this.standby = null;
	}

	/**
	 * Waits until the route of each plant in {@link Plant#STAYING} has stored new
	 * readings of all devices, or is retrying the device that it refuses.
	 */
	private void awaitTraffic() {
		int from = this.devices.nextNumber();
		for (Plant plant : Plant.STAYING) {
			int sources = (plant == Plant.RETRIED && this.edit.refuses()) ? PER_PLANT - 1 : PER_PLANT;
			await("new rows of " + plant + " after " + this.edit, () -> table(plant).sources(from) >= sources);
		}
		await("a retry after " + this.edit, () -> !this.edit.refuses()
				|| Integer.parseInt(this.leader.ask("refusing revision")) == this.edit.revision());
	}

	private void awaitGuestTraffic() {
		int from = this.devices.nextNumber();
		await("new rows of " + guest(), () -> table(Plant.GUEST).sources(from) == PER_PLANT);
	}

	private void awaitAnnotatedTraffic() {
		int from = this.devices.nextNumber() / PER_PLANT * Plant.values().length;
		await("new rows of the annotated route", () -> this.annotated.sources(from) == Plant.values().length);
	}

	private void await(String what, Callable<Boolean> condition) {
		EventSize.await(what + ", logs in " + this.service.logs).until(condition);
	}

	private void verify() {
		int end = this.devices.nextNumber();
		// Waits for further readings. Any late or duplicate reading would arrive before
		// them.
		awaitTraffic();
		awaitAnnotatedTraffic();
		this.devices.finish();
		List<String> results = Plant.STAYING.stream().map((plant) -> describe(table(plant), 0, end)).toList();
		String ofAnnotated = describe(this.annotated, 0, end / PER_PLANT * Plant.values().length);
		String letters = this.leader.ask("dead letters");
		System.out.printf("provided routes, %s: sent=%d edits=%d; %s; %s; doubled by the kill=%d; dead letters=%s%n",
				this.preset, end * Plant.values().length, this.edit.revision(), String.join("; ", results), ofAnnotated,
				this.doubledByKill, letters);
		assertExact(ofAnnotated, 0);
		for (Plant plant : Plant.STAYING) {
			assertExact(results.get(plant.ordinal()), (plant == Plant.PLAIN) ? this.doubledByKill : 0);
			assertThat(count(plant, "member <> '" + plant + "'")).as("rows of %s from another route", plant).isZero();
			assertThat(letters).as("dead letters of %s", this.leader).doesNotContain(plant.toString());
		}
		assertThat(describe(table(Plant.ANNEX), 0, end)).endsWith("doubled=0 out of order=0");
	}

	private void assertExact(String result, int doubled) {
		assertThat(result).as("logs in %s", this.service.logs)
			.endsWith("missing=0 doubled=" + doubled + " out of order=0");
	}

	private static String describe(ReadingTable table, int from, int to) {
		return "%s: of %d, missing=%d doubled=%d out of order=%d".formatted(table.name(), to - from,
				table.missing(from, to), table.doubled(from, to), table.outOfOrder(from, to));
	}

	/**
	 * Counts the duplicate rows of the route without de-duplication. One statement takes
	 * both counts, since rows keep arriving.
	 */
	private int doubledInPlain() {
		return this.jdbc.queryForObject("select count(*) - count(distinct number) from " + Plant.PLAIN.table(),
				Integer.class);
	}

	private int count(Plant plant, String condition) {
		return this.jdbc.queryForObject("select count(*) from " + plant.table() + " where " + condition, Integer.class);
	}

	private ReadingTable table(Plant plant) {
		return new ReadingTable(this.jdbc, plant.table());
	}

	private ReadingTable createTable(String name) {
		ReadingTable table = ReadingTable.create(this.jdbc, name);
		this.jdbc.execute("alter table " + name + " add revision int");
		return table;
	}

}
