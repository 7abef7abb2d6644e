package io.gobridge.mqtt.sample.telemetry;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * The handlers of {@link DrillApplication}, with deliberate faults for the web console's
 * tests.
 */
class DrillRoutes {

	private final JdbcClient jdbc;

	private final Semaphore printer = new Semaphore(0);

	private final List<String> printed = new CopyOnWriteArrayList<>();

	private volatile boolean bugFixed;

	DrillRoutes(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@MqttRoute(id = "readings", topic = "meters/{meter}/reading")
	void onReading(@TopicVariable String meter, MeterReading reading) {
		if (reading.kwh() == 0 && !this.bugFixed) {
			throw new ArithmeticException("/ by zero");
		}
		this.jdbc.sql("insert into meter_reading values (?, ?, ?)").params(reading.id(), meter, reading.kwh()).update();
	}

	/**
	 * Hangs on the payload "jam", ignoring interrupts. Fails on a payload with markup,
	 * and quotes it in the exception.
	 */
	@MqttRoute(id = "reports", topic = "reports/#")
	void onReport(String report) {
		if (report.equals("jam")) {
			this.printer.acquireUninterruptibly();
			return;
		}
		if (report.contains("<")) {
			throw new IllegalArgumentException("Cannot print " + report);
		}
		this.printed.add(report);
	}

	void fixBug() {
		this.bugFixed = true;
	}

	/** How many calls hang. */
	int jammed() {
		return this.printer.getQueueLength();
	}

	List<String> printed() {
		return this.printed;
	}

	@EventListener(ContextClosedEvent.class)
	void clearJam() {
		this.printer.release(Integer.MAX_VALUE);
	}

	record MeterReading(int id, double kwh) {
	}

}
