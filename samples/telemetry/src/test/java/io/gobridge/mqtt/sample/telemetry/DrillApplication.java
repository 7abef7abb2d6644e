package io.gobridge.mqtt.sample.telemetry;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;

/**
 * The application for the web console's tests. It stores meter readings, and has a form
 * login with CSRF protection. Every user may read, and only an operator may write. It is
 * not a {@code @Component}, so the sample's component scan ignores it.
 */
@EnableAutoConfiguration
@EnableWebSecurity
@Import(DrillRoutes.class)
class DrillApplication {

	static final String PASSWORD = "drill";

	static {
		// H2 reads this property once per JVM. Later tests in this JVM need it, since the
		// sample's database refuses to start without it.
		System.setProperty("h2.bindAddress", "127.0.0.1");
	}

	/** Starts the application with its own MQTT session, store directory and database. */
	static ConfigurableApplicationContext start(String brokerUrl, String... properties) {
		String name = "meters-" + UUID.randomUUID().toString().substring(0, 8);
		SpringApplication application = new SpringApplication(DrillApplication.class);
		application.setDefaultProperties(Map.of("spring.config.name", "drill", "gobridge.mqtt.url", brokerUrl,
				"gobridge.mqtt.client-id", name, "gobridge.mqtt.store.path", "target/gobridge/" + name));
		return application.run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
	}

	static MqttRouteDefinition idleRoute(String id, String topicFilter) {
		return MqttRouteDefinition.builder(id).topic(topicFilter).handler((MqttDelivery ignored) -> {
		}).build();
	}

	/**
	 * Adds a route for each device before the session starts, which is faster than adding
	 * routes to a running session.
	 */
	@Bean
	SmartInitializingSingleton deviceRoutes(MqttRouteRegistry registry, @Value("${drill.devices:0}") int devices) {
		return () -> IntStream.range(0, devices)
			.forEach((index) -> registry.register(idleRoute("device-" + index, "devices/" + index)));
	}

	@Bean
	@ConditionalOnBooleanProperty("drill.sensors")
	DrillSensors sensors() {
		return new DrillSensors();
	}

	/**
	 * Uses a form login, or HTTP Basic for replicas, since a form login is valid only in
	 * one instance's HTTP session.
	 */
	@Bean
	SecurityFilterChain security(HttpSecurity http, @Value("${drill.basic:false}") boolean basic) {
		return (basic ? http.httpBasic(Customizer.withDefaults()) : http.formLogin(Customizer.withDefaults()))
			.authorizeHttpRequests(
					(requests) -> requests.requestMatchers("/error", "/favicon.ico", "/actuator/prometheus")
						.permitAll()
						.requestMatchers(HttpMethod.GET)
						.authenticated()
						.anyRequest()
						.hasRole("OPERATOR"))
			.csrf((csrf) -> csrf.csrfTokenRepository(new CookieCsrfTokenRepository()))
			.build();
	}

	/**
	 * Compares passwords as plain text. The default encoder would upgrade them to bcrypt,
	 * which would slow down every login and HTTP Basic request.
	 */
	@Bean
	PasswordEncoder passwords() {
		return new PasswordEncoder() {

			@Override
			public String encode(@Nullable CharSequence password) {
				return "{noop}" + password;
			}

			@Override
			public boolean matches(@Nullable CharSequence password, @Nullable String encoded) {
				return encode(password).equals(encoded);
			}

		};
	}

	@Bean
	UserDetailsService users() {
		return new InMemoryUserDetailsManager(
				List.of(User.withUsername("operator").password("{noop}" + PASSWORD).roles("OPERATOR").build(),
						User.withUsername("reader").password("{noop}" + PASSWORD).roles("READER").build()));
	}

}
