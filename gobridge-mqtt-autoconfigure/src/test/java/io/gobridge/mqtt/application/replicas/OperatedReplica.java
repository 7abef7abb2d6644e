package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.SessionState;
import reactor.core.publisher.Mono;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.ReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;

import static org.awaitility.Awaitility.await;

/**
 * A replica with the endpoints {@code mqtt} and {@code mqttdeadletters} behind a login.
 * The user {@code operator} sees payloads, which are masked for {@code viewer}.
 */
final class OperatedReplica extends RunningApplication {

	final DatabaseLink link;

	final Routes routes;

	final Operator operator;

	final Operator viewer;

	/**
	 * Starts the replica in this JVM. With a {@code null} broker, its sessions and routes
	 * come from {@link OperatedSitesFixture.Sites}.
	 */
	OperatedReplica(String broker, DataSource database, Path directory, String... properties) {
		super(describe(broker).bean(DatabaseLink.class, new DatabaseLink(database))
			.mqtt("store.path=" + directory)
			.properties(properties)
			.start()
			.context());
		this.link = bean(DatabaseLink.class);
		this.routes = context().getBeanProvider(Routes.class).getIfAvailable(Routes::new);
		this.operator = new Operator(port(), "operator");
		this.viewer = new Operator(port(), "viewer");
	}

	static TestApplication describe(String broker) {
		TestApplication application = (broker != null) ? TestApplication.of(Routes.class).mqtt("url=" + broker)
				: TestApplication.of(OperatedSitesFixture.Sites.class);
		return application
			.sources(ActuatorConfiguration.class, Application.class, ServletLogin.class, ReactiveLogin.class)
			.web(WebApplicationType.SERVLET)
			.properties("gobridge.mqtt.preset=replicated", "spring.application.name=fleet", "server.shutdown=immediate",
					"gobridge.mqtt.keep-jvm-alive=never", "gobridge.mqtt.route.retry.max-retries=0",
					"recipe.modules=security", "management.endpoints.web.exposure.include=mqtt,mqttdeadletters",
					"management.endpoint.mqtt.show-values=when-authorized", "management.endpoint.mqtt.roles=OPERATOR",
					"management.endpoint.mqttdeadletters.show-values=when-authorized",
					"management.endpoint.mqttdeadletters.roles=OPERATOR");
	}

	SessionEngine session(String name) {
		return bean(SessionEngines.class).get(name);
	}

	OperatedReplica awaitState(String session, SessionState state) {
		await(session + " to be " + state).until(() -> session(session).session().state() == state);
		return this;
	}

	@Override
	public void close() {
		this.routes.hang.complete(null);
		super.close();
	}

	/**
	 * Spring's in-memory stores would upgrade the password to bcrypt, which slows down
	 * every request.
	 */
	private static UserDetails user(String name) {
		return User.withUsername(name)
			.password("{noop}" + Operator.PASSWORD)
			.roles(name.toUpperCase(Locale.ROOT))
			.build();
	}

	@Configuration(proxyBeanMethods = false)
	static class Application {

		@Bean
		@ConditionalOnProperty("gobridge.mqtt.sessions.second.url")
		SecondRoute secondRoute(Routes routes) {
			return new SecondRoute(routes);
		}

	}

	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	static class ServletLogin {

		@Bean
		SecurityFilterChain chain(HttpSecurity http) {
			return http.authorizeHttpRequests((requests) -> requests.anyRequest().authenticated())
				.httpBasic(Customizer.withDefaults())
				.csrf(CsrfConfigurer::disable)
				.build();
		}

		@Bean
		UserDetailsService accounts() {
			return OperatedReplica::user;
		}

	}

	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	static class ReactiveLogin {

		@Bean
		SecurityWebFilterChain chain(ServerHttpSecurity http) {
			return http.authorizeExchange((exchanges) -> exchanges.anyExchange().authenticated())
				.httpBasic(Customizer.withDefaults())
				.csrf(ServerHttpSecurity.CsrfSpec::disable)
				.build();
		}

		@Bean
		ReactiveUserDetailsService accounts() {
			return (name) -> Mono.just(user(name));
		}

	}

	/**
	 * The replica's route. A reading that begins with "bad" fails until {@code fixed} is
	 * set, and one that begins with "hang" blocks the handler.
	 */
	static class Routes {

		final List<String> handled = new CopyOnWriteArrayList<>();

		final CompletableFuture<Void> hang = new CompletableFuture<>();

		volatile boolean fixed;

		@MqttRoute(id = "readings", topic = "readings/+")
		void store(String reading) {
			if (reading.startsWith("hang")) {
				System.err.println("The handler has " + reading);
				this.hang.join();
			}
			if (reading.startsWith("bad") && !this.fixed) {
				throw new IllegalArgumentException(reading);
			}
			this.handled.add(reading);
		}

	}

	record SecondRoute(Routes routes) {

		@MqttRoute(id = "alarms", topic = "alarms/+", session = "second")
		void store(String alarm) {
			this.routes.store(alarm);
		}

	}

}
