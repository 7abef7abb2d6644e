package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.FileSystemUtils;

/**
 * A Spring Boot application in this JVM, with the starter's defaults. Its beans can
 * inject the {@link Tally} and the {@link Broker}.
 *
 * @param id its name in the tables
 * @param sources its beans and configurations
 * @param properties its further properties
 */
record BootContender(String id, List<Class<?>> sources, List<String> properties) implements Contender {

	private static final String NO_DATABASE = "spring.autoconfigure.exclude="
			+ "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";

	static BootContender of(String id, Class<?>... sources) {
		return new BootContender(id, List.of(sources), List.of(NO_DATABASE));
	}

	BootContender withDatabase(String url) {
		return new BootContender(this.id, this.sources, List.of("spring.datasource.url=" + url));
	}

	BootContender withoutStarter() {
		return with("gobridge.mqtt.enabled=false");
	}

	BootContender with(String property) {
		return new BootContender(this.id, this.sources,
				Stream.concat(this.properties.stream(), Stream.of(property)).toList());
	}

	@Override
	public Running start(Broker broker, Tally tally) throws IOException {
		Path store = Files.createTempDirectory("gobridge-store");
		Stream<String> addresses = Stream.of("gobridge.mqtt.url=mqtt://127.0.0.1:" + broker.port(),
				"gobridge.mqtt.client-id=" + this.id, "gobridge.mqtt.store.path=" + store);
		ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.sources(this.sources.toArray(Class<?>[]::new))
			.web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.initializers((GenericApplicationContext created) -> {
				created.registerBean(Tally.class, () -> tally);
				created.registerBean(Broker.class, () -> broker);
			})
			.run(Stream.concat(addresses, this.properties.stream()).map("--"::concat).toArray(String[]::new));
		return new Running(context, store);
	}

	record Running(ConfigurableApplicationContext context, Path store) implements Connection {

		@Override
		public void stop() throws IOException {
			this.context.close();
			FileSystemUtils.deleteRecursively(this.store);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
