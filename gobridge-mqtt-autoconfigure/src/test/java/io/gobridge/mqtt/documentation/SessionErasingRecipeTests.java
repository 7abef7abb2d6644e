package io.gobridge.mqtt.documentation;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.inventory.RecordStore;
import io.gobridge.mqtt.engine.inventory.Sites;
import io.gobridge.mqtt.engine.inventory.StoreInventory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.env.Environment;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Runs the commands of the page "Erasing a provided session" as they stand. */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(240)
class SessionErasingRecipeTests {

	private static final String PAGE = "erasing-a-session.md";

	private static final String SITE = "site-17";

	private static final String NEIGHBOR = "site-170";

	@TempDir
	private Path directory;

	@AutoClose
	private Sites sites;

	@Test
	void theStepsForResilientEraseOneSessionAndSpareItsNeighbor() throws Exception {
		start("resilient", DatabaseKind.H2);
		this.sites.leaveBacklog(SITE);

		assertThat(shell("storedRetries")).isEqualTo("0\n");
		shell("discardMessages");
		this.sites.remove(SITE);
		assertThat(this.sites.stranded()).hasSize(2);
		shell("rm -r");

		assertThat(this.directory.resolve(".gobridge/inbox").toFile().list()).containsExactly("provided-1%2Fsite-170");
		assertThat(this.directory.resolve(".gobridge/pauses").toFile().list()).hasSize(1);
		RecordStore store = this.sites.bean(StoreInventory.class).stores().get(0);
		assertThat(
				store.histories(List.of()).get(LedgerIdentity.of(this.sites.broker.url(), "fleet-site-17")).filters())
			.isEmpty();
		assertOnlyTheNeighborIsLeft();
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void theStepsForReplicatedEraseOneSessionAndSpareItsNeighbor(DatabaseKind database) throws Exception {
		Map<String, Long> ofNeighbor = start("replicated", database);
		this.sites.leaveRetry(SITE);
		this.sites.leaveBacklog(SITE);
		this.sites.leaveOutboxMessage(SITE);

		this.sites.remove(SITE);
		eventually().until(() -> this.sites.stranded().size() == 2);
		shell("mosquitto_sub");
		Stream.of(Recipe.block(PAGE, "sql", "DELETE").strip().split(";")).forEach(this.sites.sql::update);

		assertThat(countRows()).isEqualTo(ofNeighbor);
		assertOnlyTheNeighborIsLeft();
	}

	/**
	 * Starts the application with the neighbor's data, and then adds the site to be
	 * erased. Returns each table's row count from before that site was added.
	 */
	private Map<String, Long> start(String preset, DatabaseKind database) throws Exception {
		assumeTrue(new ProcessBuilder("bash", "-c", "command -v jq && command -v mosquitto_sub").start().waitFor() == 0,
				"needs jq and mosquitto_sub");
		this.sites = new Sites(preset, database, this.directory.resolve(".gobridge"));
		// Shortens two waits. A purge of the session waits for unmatched-grace. The
		// deduplication-retention sets how often a replica records its backlog's arrival
		// time, and connect() waits for that row.
		this.sites.start(
				new SpringApplicationBuilder(Application.class)
					.properties(Recipe.properties("dead-letters.md", "exposure"))
					.properties("server.port=0", "server.address=127.0.0.1"),
				"router.unmatched-grace=1s", "route.deduplication-retention=1s");
		connect(NEIGHBOR, 1);
		this.sites.leaveBacklog(NEIGHBOR);
		this.sites.remove(NEIGHBOR);
		eventually().until(() -> this.sites.stranded().size() == 1);
		Map<String, Long> rows = countRows();
		connect(SITE, 2);
		return rows;
	}

	private void connect(String site, int arrivals) {
		this.sites.connect(site);
		this.sites.leaveDeadLetter(site);
		eventually().until(() -> !this.sites.isReplicated()
				|| count("OUTBOX_LEASE WHERE OUTBOX LIKE 'gobridge:arrival%'") == arrivals);
	}

	private Map<String, Long> countRows() {
		return Stream
			.of("INBOX", "SESSION_LEASE", "SESSION_BROKER", "OPERATOR_REQUEST", "LEDGER", "LEDGER_FILTER",
					"LEDGER_FENCE", "LEDGER_OWNER", "DEAD_LETTER", "RETRY", "OUTBOX", "OUTBOX_LEASE", "OUTBOX_BROKER")
			.collect(Collectors.toMap((table) -> table, this::count));
	}

	private long count(String table) {
		return this.sites.sql.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_" + table, Long.class);
	}

	private void assertOnlyTheNeighborIsLeft() {
		eventually().until(() -> this.sites.deadLetters(SITE).isEmpty());
		assertThat(this.sites.deadLetters(NEIGHBOR)).hasSize(1);
		assertThat(this.sites.stranded()).singleElement().asString().contains(NEIGHBOR);
		try (TestClient former = TestClient.connect(this.sites.broker.port(), "fleet-site-17",
				(connect) -> connect.cleanStart(false))) {
			assertThat(former.unsubscribe("meters/#")).as("No subscription existed").isEqualTo(0x11);
		}
		this.sites.connect(NEIGHBOR);
		this.sites.resume(NEIGHBOR);
		eventually().until(() -> this.sites.handled.contains(NEIGHBOR + ":1"));
	}

	/**
	 * Runs the page's shell block that contains the marker text, and returns its output.
	 */
	private String shell(String marker) throws Exception {
		String commands = Recipe.block(PAGE, "bash", marker)
			.replace("-p 1883", "-p " + this.sites.broker.port())
			.replace("localhost:8080",
					"127.0.0.1:" + this.sites.bean(Environment.class).getRequiredProperty("local.server.port"));
		Path output = this.directory.resolve("output");
		ProcessBuilder shell = new ProcessBuilder("bash", "-ec", commands).directory(this.directory.toFile());
		shell.environment().put("no_proxy", "127.0.0.1");
		Process process = shell.redirectErrorStream(true).redirectOutput(output.toFile()).start();
		try {
			boolean succeeded = process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0;
			assertThat(succeeded).as(Files.readString(output)).isTrue();
			return Files.readString(output);
		}
		finally {
			process.destroy();
		}
	}

	@EnableAutoConfiguration
	static class Application {

	}

}
