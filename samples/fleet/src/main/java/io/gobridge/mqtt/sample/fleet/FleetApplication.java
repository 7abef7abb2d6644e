package io.gobridge.mqtt.sample.fleet;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * One application with two profiles. {@code replica} is what a deployment runs several
 * times. {@code plant}, the default, is what the sample brings along: the broker, the
 * database, the publisher and the page. It starts the replicas as processes.
 */
@SpringBootApplication
@EnableScheduling
public class FleetApplication {

	public static void main(String[] args) {
		SpringApplication.run(FleetApplication.class, args);
	}

}
