package io.gobridge.mqtt.harness;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.TemporaryStorePath;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Describes an application under test, and starts it in this JVM or as a child process.
 * It has no web server unless {@link #web} asks for one. Each method changes this
 * description, which can be started any number of times.
 */
public final class TestApplication {

	private final List<Class<?>> sources = new ArrayList<>();

	private final Map<String, String> properties = new LinkedHashMap<>();

	private final List<Consumer<SpringApplicationBuilder>> customizers = new ArrayList<>();

	private TestApplication() {
		properties("spring.main.web-application-type=none", "spring.main.banner-mode=off");
	}

	/**
	 * Takes configurations and beans, usually {@link Starter} and a class with routes.
	 */
	public static TestApplication of(Class<?>... sources) {
		return new TestApplication().sources(sources);
	}

	/**
	 * Returns Spring Boot's runner with the starter and further auto-configurations. It
	 * starts faster and can assert a failed start, but publishes none of Boot's events.
	 */
	public static ApplicationContextRunner runner(Class<?>... autoConfigurations) {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(GoBridgeMqttAutoConfiguration.class))
			.withConfiguration(AutoConfigurations.of(autoConfigurations));
	}

	public TestApplication sources(Class<?>... sources) {
		this.sources.addAll(List.of(sources));
		return this;
	}

	/** Sets properties, given as {@code name=value}. The last value of a name holds. */
	public TestApplication properties(String... properties) {
		return properties(List.of(properties));
	}

	public TestApplication properties(Collection<String> properties) {
		properties.forEach((property) -> this.properties.put(property.split("=", 2)[0], property));
		return this;
	}

	/** Sets properties whose prefix {@code gobridge.mqtt.} is left out. */
	public TestApplication mqtt(String... properties) {
		return mqtt(List.of(properties));
	}

	public TestApplication mqtt(Collection<String> properties) {
		return properties(properties.stream().map("gobridge.mqtt."::concat).toList());
	}

	/** Adds a web server on a free port of the loopback address. */
	public TestApplication web(WebApplicationType type) {
		return properties("spring.main.web-application-type=" + type, "server.address=127.0.0.1", "server.port=0");
	}

	/**
	 * Adds an object of the test as a bean. The context closes it, if it is closeable.
	 */
	public <T> TestApplication bean(Class<T> type, T bean) {
		return beans((context) -> context.registerBean(type, () -> bean));
	}

	public TestApplication beans(Consumer<GenericApplicationContext> registration) {
		return customize(
				(builder) -> builder.initializers((GenericApplicationContext context) -> registration.accept(context)));
	}

	public TestApplication customize(Consumer<SpringApplicationBuilder> customizer) {
		this.customizers.add(customizer);
		return this;
	}

	/** Starts the application in this JVM. Its sessions may still be connecting. */
	public RunningApplication start() {
		SpringApplicationBuilder builder = new SpringApplicationBuilder(this.sources.toArray(Class<?>[]::new))
			.registerShutdownHook(false);
		this.customizers.forEach((customizer) -> customizer.accept(builder));
		return new RunningApplication(
				builder.run(this.properties.values().stream().map("--"::concat).toArray(String[]::new)));
	}

	/**
	 * Starts the application as a child process, without waiting for it. It answers
	 * {@link ChildProcess#ask} once it has started: see {@link ChildApplication}.
	 */
	public ChildProcess fork() {
		return fork(new ChildJvm());
	}

	public ChildProcess fork(ChildJvm jvm) {
		if (!this.customizers.isEmpty()) {
			throw new IllegalStateException(
					"Objects cannot be passed to a child process: add their classes as sources");
		}
		jvm.options("-D" + TemporaryStorePath.KEY + "=" + System.getProperty(TemporaryStorePath.KEY, "target/store"));
		String classes = this.sources.stream().map(Class::getName).collect(Collectors.joining(","));
		return jvm.shortClassPath()
			.start(ChildApplication.class,
					Stream.concat(Stream.of(classes), this.properties.values().stream()).toArray(String[]::new));
	}

	/** The starter alone, which starts much faster than all auto-configurations. */
	@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
	public static class Starter {

	}

	/**
	 * The starter with transactions and readiness. Needs a {@code DataSource} bean or
	 * {@code spring.datasource.url}.
	 */
	@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class,
			DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
			MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
	public static class StarterWithDatabase {

	}

}
