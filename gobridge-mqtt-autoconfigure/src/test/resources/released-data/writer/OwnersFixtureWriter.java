package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.router.inbox.SeventhFixtureWriter;
import io.gobridge.mqtt.store.DatabaseKind;

/** Keeps the owners of a provided session, the lease of an erasure, and a request for the leader's last error. */
public final class OwnersFixtureWriter extends SeventhFixtureWriter {

	public static void main(String[] args) throws Exception {
		Path owners = Files.createDirectories(Path.of(args[0], "owners"));
		Path store = Files.createTempDirectory("store");
		try (Sites sites = new Sites("resilient", DatabaseKind.POSTGRESQL, store)) {
			establish(sites);
		}
		Files.copy(store.resolve("gobridge.store"), owners.resolve("gobridge.store"));
		try (Sites sites = new Sites("replicated", DatabaseKind.POSTGRESQL, Files.createTempDirectory("store"))) {
			establish(sites);
			Files.write(owners.resolve("rows.sql"), rows(sites, "GOBRIDGE_LEDGER_OWNER"));
			sites.erase("m").join();
			writeErasure(sites, owners.resolve("erasure.sql"));
			writeLastError(sites, Files.createDirectories(Path.of(args[0], "requests", "last-error")));
		}
		System.exit(0);
	}

	private static void establish(Sites sites) {
		sites.start();
		sites.connect("m", Map.of("url", sites.broker.url(), "client-id", "meter 7", "cluster-id", "main"));
		Sites.eventually().until(() -> sites.accepted().containsKey("m"));
	}

	private static void writeErasure(Sites sites, Path target) throws Exception {
		copyWrites(sites, "GOBRIDGE_SESSION_LEASE");
		sites.connect("gone");
		sites.erase("gone").join();
		String lease = rows(sites, "COPY_OF_GOBRIDGE_SESSION_LEASE").stream().filter((row) -> row.contains("gobridge:erasure-1:")).findFirst().orElseThrow();
		Files.writeString(target, lease.replace("COPY_OF_", "") + "\n");
	}

	/** A standby asks if its leader is disconnected, here because the ledger fails. */
	private static void writeLastError(Sites sites, Path target) throws Exception {
		copyWrites(sites, "GOBRIDGE_OPERATOR_REQUEST");
		sites.connect("north");
		Sites standby = sites.startAnother(sites.sql.getDataSource());
		sites.sql.execute("DROP TABLE GOBRIDGE_LEDGER_FILTER");
		Map<String, String> changed = Map.of("url", sites.broker.url(), "username", "changed", "publish.own-connection", "false");
		sites.enter("north", changed);
		standby.enter("north", changed);
		String query = "SELECT CONTENT FROM COPY_OF_GOBRIDGE_OPERATOR_REQUEST WHERE STEP = ? AND LENGTH(CONTENT) > 8";
		for (int step = 2; step <= 3; step++) {
			int wanted = step;
			List<byte[]> found = Sites.eventually().until(() -> sites.sql.queryForList(query, byte[].class, wanted), (rows) -> !rows.isEmpty());
			Files.write(target.resolve("step-" + step), found.get(0));
		}
	}

	/** These rows are soon deleted, so a trigger copies each version. */
	private static void copyWrites(Sites sites, String table) {
		sites.sql.execute("""
				CREATE TABLE COPY_OF_%1$s (LIKE %1$s);
				CREATE FUNCTION KEEP_%1$s() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO COPY_OF_%1$s SELECT NEW.*; RETURN NULL; END';
				CREATE TRIGGER KEEP AFTER INSERT OR UPDATE ON %1$s FOR EACH ROW EXECUTE FUNCTION KEEP_%1$s()""".formatted(table));
	}

	private static List<String> rows(Sites sites, String table) {
		return dump(sites.sql.getDataSource(), "CREATE TABLE IF NOT EXISTS " + table, "postgresql");
	}

}
