package io.gobridge.mqtt.benchmarks;

import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** Compares a redrive, a discard and a replay with a backlog of the same size. */
final class BulkComparison {

	private final Testbed testbed;

	private final Figures figures = new Figures();

	BulkComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		int large = Math.max(1, (int) (100 * this.testbed.options().scale())) * Ingest.BATCH_SIZE;
		for (Setup setup : List.of(Setup.PRESET_KEEPING, Setup.REPLICATED_KEEPING)) {
			// Every refused row is to become a dead letter at once.
			Setup failing = setup.withEndpoints()
				.with("gobridge.mqtt.route.on-outage=fail", "gobridge.mqtt.route.retry.max-retries=0",
						"spring.profiles.include=transactional");
			new RateRounds(this.testbed).deploy(List.of(failing), (all) -> {
				for (Ingest ingest : Ingest.values()) {
					compare(all.getFirst(), ingest, large);
					compare(all.getFirst(), ingest, Ingest.BATCH_SIZE);
				}
			});
		}
		this.figures.print(this.testbed, "Bulk operations");
	}

	private void compare(Deployment deployment, Ingest ingest, int messages) throws Exception {
		OperatedRoute route = new OperatedRoute(deployment, ingest);
		ReadingTable table = deployment.table();
		String name = String.format(Locale.ROOT, "%,d for `%s`: ", messages, ingest.id());
		// The first round warms up.
		for (int round = 0; round <= this.testbed.options().common().runs(); round++) {
			this.testbed.note("%sround %d", name, round);
			Figures figures = (round > 0) ? this.figures : new Figures();
			Instant from = Instant.now();
			double backlog = route.timeBacklog(1, messages);
			table.verifyAndClear(messages);
			double replay = route.timeReplay(route.countReplay(from), messages);
			table.verifyAndClear(messages);
			double discard = route.timeDiscard(messages);
			double redrive = route.timeRedrive(messages);
			table.verifyAndClear(messages);
			figures.add(name + "backlog, s", deployment, backlog);
			figures.add(name + "replay against the backlog, %", deployment, 100 * backlog / replay);
			figures.add(name + "discard against the backlog, %", deployment, 100 * backlog / discard);
			figures.add(name + "redrive against the backlog, %", deployment, 100 * backlog / redrive);
		}
	}

}
