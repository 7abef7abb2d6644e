package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

import org.springframework.jdbc.core.JdbcTemplate;

/** Measures the joint rate of a replica's sessions while the database syncs slowly. */
final class SlowSyncComparison {

	private static final int SESSIONS = 21;

	/**
	 * Delays a commit until the running sync of 200 ms has ended, and then for its own.
	 * The transaction keeps its locks meanwhile.
	 */
	private static final String SYNC = """
			create function sync() returns trigger language plpgsql as $$ begin
				if current_setting('bench.synced', true) is distinct from 'yes' then
					perform set_config('bench.synced', 'yes', true);
					perform pg_sleep(0.4 - mod(extract(epoch from clock_timestamp())::numeric, 0.2));
				end if;
				return null;
			end $$""";

	private final Testbed testbed;

	SlowSyncComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		if (!this.testbed.options().includes(Setup.REPLICATED.name())) {
			return;
		}
		List<String> rows = new ArrayList<>();
		for (Setup build : this.testbed.options().withBaseline(Setup.REPLICATED)) {
			this.testbed.note("Slow syncs for %s", build.name());
			try (SiteDeployment sites = new SiteDeployment(this.testbed, build.withEndpoints(), SESSIONS)) {
				sites.awaitLead(sites.launch());
				sites.verify();
				slowDown(sites.sql());
				Spread rate = sites.underTraffic(() -> measure(sites.sql()));
				sites.sql()
					.execute(
							"create or replace function sync() returns trigger language plpgsql as 'begin return null; end'");
				sites.verify();
				rows.add(String.format(Locale.ROOT, "| `%s` | %.1f | %.1f | %.1f |", build.name(), rate.median(),
						rate.min(), rate.max()));
			}
		}
		this.testbed.printTable(SESSIONS + " sessions, and 200 ms for each sync of the database",
				"Client | Rows/s, median | Slowest round | Fastest round", rows);
	}

	private static void slowDown(JdbcTemplate sql) {
		sql.execute(SYNC);
		for (String table : sql.queryForList("select tablename from pg_tables where schemaname = 'public'",
				String.class)) {
			sql.execute("create constraint trigger sync after insert or update or delete on " + table
					+ " initially deferred for each row execute function sync()");
		}
	}

	private Spread measure(JdbcTemplate sql) throws InterruptedException {
		Options options = this.testbed.options().common();
		Thread.sleep(options.warmup());
		double[] rates = new double[options.runs()];
		for (int round = 0; round < rates.length; round++) {
			long start = System.nanoTime();
			long before = rows(sql);
			Thread.sleep(options.runTime());
			rates[round] = (rows(sql) - before) / OperatedRoute.secondsSince(start);
		}
		return Spread.of(rates);
	}

	private static long rows(JdbcTemplate sql) {
		return Objects.requireNonNull(sql.queryForObject("select count(distinct id) from reading", Long.class));
	}

}
