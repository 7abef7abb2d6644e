package io.gobridge.mqtt.sample.fleet;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * One application with three profiles. {@code replica} is what a deployment runs several
 * times, and {@code member} shares a subscription for comparison. {@code plant}, the
 * default, is what the sample brings along: the broker, the database, the publisher, the
 * load balancer and the page. It starts the replicas as processes.
 */
@SpringBootApplication
@EnableScheduling
public class FleetApplication {

	public static void main(String[] args) {
		Environment environment = SpringApplication.run(FleetApplication.class, args).getEnvironment();
		if (environment.matchesProfiles("replica")) {
			// As a second session, it would put one process's figures into the console.
			SpringApplication.run(FleetApplication.class, "--spring.profiles.active=member",
					"--fleet.replica=" + environment.getRequiredProperty("fleet.replica"));
		}
	}

}
