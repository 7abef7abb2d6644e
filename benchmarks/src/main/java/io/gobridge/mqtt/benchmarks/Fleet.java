package io.gobridge.mqtt.benchmarks;

/**
 * Devices that publish readings in turn, each on its own topic.
 *
 * @param ingest the route that they publish to
 * @param qos their QoS, 0 or 1
 * @param devices how many there are
 * @param broken how many of them have the defect; a divisor of {@code devices}
 * @param defect why no reading of a broken device can be stored
 */
record Fleet(Ingest ingest, int qos, int devices, int broken, Defect defect) {

	static Fleet healthy(Ingest ingest, int qos) {
		return new Fleet(ingest, qos, Ingest.SITES, 0, Defect.CONSTRAINT);
	}

	static Fleet withBrokenDevices(int devices, int broken, Defect defect) {
		return new Fleet(Ingest.ROW, 1, devices, broken, defect);
	}

	String topic(long reading) {
		String kind = isBad(reading) ? this.defect.sitePrefix : "site-";
		return this.ingest.topic(kind + Math.floorMod(reading, this.devices));
	}

	/**
	 * Whether a reading comes from a broken device. Broken devices are spread evenly over
	 * the fleet.
	 */
	boolean isBad(long reading) {
		return this.broken > 0 && Math.floorMod(reading, this.devices / this.broken) == 0;
	}

	/**
	 * The fault of a broken device. A prefix of the site name in its topic triggers the
	 * fault.
	 */
	enum Defect {

		/**
		 * The insert violates a foreign key, because the device's site is not registered.
		 */
		CONSTRAINT("unregistered-"),

		/** The handler throws a {@link NullPointerException}. */
		EXCEPTION("uncalibrated-");

		private final String sitePrefix;

		Defect(String sitePrefix) {
			this.sitePrefix = sitePrefix;
		}

		boolean affects(String site) {
			return site.startsWith(this.sitePrefix);
		}

	}

}
