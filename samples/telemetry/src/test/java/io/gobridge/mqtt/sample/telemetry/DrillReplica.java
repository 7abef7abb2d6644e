package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;

import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/**
 * {@link DrillApplication} as a process of its own, with further routes. It is not a
 * {@code @Component}, so the sample's component scan ignores it.
 */
class DrillReplica {

	/**
	 * A request with this header gets Spring Security's default CSRF protection, which
	 * keeps the token in one replica's HTTP session.
	 */
	static final String SESSION_TOKENS = "Session-Tokens";

	public static void main(String[] arguments) throws IOException {
		SpringApplication.run(new Class<?>[] { DrillApplication.class, DrillReplica.class }, arguments);
		// Blocks until standard input closes, so that this process ends with the test's
		// process.
		System.in.transferTo(OutputStream.nullOutputStream());
		Runtime.getRuntime().halt(0);
	}

	@MqttRoute(id = "doors", topic = "doors/#")
	void onDoor(String state) {
	}

	@MqttRoute(id = "jobs", topic = "jobs/#")
	void onJob(String job) throws InterruptedException {
		switch (job) {
			case "hang" -> new CountDownLatch(1).await();
			case "crash" -> Runtime.getRuntime().halt(1);
			default -> throw new UnsupportedOperationException(job);
		}
	}

	@Bean
	@Order(1)
	SecurityFilterChain sessionTokens(HttpSecurity http) {
		return http.securityMatcher((request) -> request.getHeader(SESSION_TOKENS) != null)
			.authorizeHttpRequests((requests) -> requests.requestMatchers("/error", "/favicon.ico")
				.permitAll()
				.anyRequest()
				.hasRole("OPERATOR"))
			.httpBasic(Customizer.withDefaults())
			.build();
	}

}
