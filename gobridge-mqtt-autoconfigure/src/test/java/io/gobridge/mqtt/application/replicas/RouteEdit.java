package io.gobridge.mqtt.application.replicas;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One edit of the routes of all plants in {@link Plant#STAYING}, for a
 * {@link PlantApplication}. With each revision, the filters, the settings and the failure
 * of one device move through cycles of different lengths, so that many combinations
 * occur.
 *
 * @param revision 0 for the edit that adds the routes
 */
record RouteEdit(int revision) {

	static final String TABLE = "create table route (id text primary key, filters text, revision int default 0, "
			+ "deduplicate boolean default true, concurrency int default 1, batch_size int default 0, "
			+ "transaction_size int default 0, refusing boolean default false)";

	/**
	 * The settings that the edits cycle through, each as concurrency, batch size and
	 * transaction size.
	 */
	private static final List<String> SETTINGS = List.of("1, 0, 0", "4, 0, 0", "2, 20, 0", "2, 0, 20", "3, 0, 5",
			"1, 50, 0", "1, 5, 0");

	/**
	 * Whether the handler of {@link Plant#RETRIED} fails for one device, whose messages
	 * then wait for a later edit.
	 */
	boolean refuses() {
		return this.revision % 5 != 0;
	}

	boolean addsAnnex() {
		return this.revision % 3 == 1;
	}

	String sql() {
		return "delete from route where id not like 'guest%'; insert into route values "
				+ Plant.STAYING.stream().map(this::row).collect(Collectors.joining(", "));
	}

	private String row(Plant plant) {
		boolean keepsSettings = plant == Plant.CAPTURED || plant == Plant.FILTERS;
		return "('%s', '%s', %d, %s, %s, %s)".formatted(plant, filters(plant), this.revision, plant != Plant.PLAIN,
				SETTINGS.get(keepsSettings ? 0 : this.revision % SETTINGS.size()), plant == Plant.RETRIED && refuses());
	}

	private String filters(Plant plant) {
		if (plant == Plant.FILTERS && addsAnnex()) {
			return plant.topic("+") + " " + Plant.ANNEX.topic("+");
		}
		boolean wide = (plant == Plant.FILTERS || plant == Plant.PLAIN) && this.revision % 3 == 2;
		return plant.topic(wide ? "#" : "+");
	}

}
