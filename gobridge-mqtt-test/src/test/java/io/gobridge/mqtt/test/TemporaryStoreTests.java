package io.gobridge.mqtt.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that {@code @EmbeddedMqttBroker} keeps a test away from the real application's
 * stored messages.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class TemporaryStoreTests {

	private static final String PATH = "gobridge.mqtt.store.path";

	private static final String FOLDER = "test.application-folder";

	private static final String FILE = "file:${" + FOLDER + "}/application.properties";

	private static final String APPLICATION = "spring.config.location=" + FILE;

	private static final String TEST_RESOURCE = "classpath:own-store.properties";

	private static final String WARNING = "in an external database";

	@BeforeAll
	static void writeTheApplicationsProperties(@TempDir Path folder) throws IOException {
		Files.writeString(folder.resolve("application.properties"), """
				gobridge.mqtt.store.path=real
				gobridge.mqtt.store.import-from[0]=earlier
				gobridge.mqtt.sessions.plant.store.path=real-plant
				""");
		System.setProperty(FOLDER, folder.toString().replace('\\', '/'));
	}

	@AfterAll
	static void forgetTheFolder() {
		System.clearProperty(FOLDER);
	}

	@ParameterizedTest
	@ValueSource(classes = { Plain.class, NamingTheApplicationsFile.class, WithPropertySource.class })
	void theApplicationsStoreIsNeitherOpenedNorImported(Class<?> test) {
		MqttProperties properties = load(test);
		assertThat(properties.getStore().getPath().toString()).contains("gobridge-mqtt-store-");
		assertThat(properties.connection("plant").getStore().getPath()).isEqualTo(properties.getStore().getPath());
		assertThat(properties.getStore().getImportFrom()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(classes = { Inlined.class, Argument.class, Dynamic.class, Registered.class, InTestResources.class,
			NamingATestResource.class })
	void aStorePathOfTheTestOrItsResourcesIsUsed(Class<?> test) {
		assertThat(load(test).getStore().getPath()).hasToString("own");
	}

	@Test
	void anInboxCausesAWarningOnlyInAnExternalDatabase(CapturedOutput output) {
		load(InMemory.class);
		assertThat(output).doesNotContain(WARNING);
		load(External.class);
		assertThat(output).containsOnlyOnce(WARNING).contains("inbox", "spring.datasource.url");
	}

	@ParameterizedTest
	@CsvSource({ "target/test-classes, target/test-classes, target/classes",
			"build/classes/kotlin/test, build/resources/test, build/resources/main",
			"out/test/classes, out/test/resources, out/production/resources" })
	void eachBuildToolsTestResourcesAreToldFromItsMainResources(Path classes, Path test, Path main) {
		assertThat(TestOwnedProperties.resourceRoots(classes)).contains(test).noneMatch(main::startsWith);
	}

	private static MqttProperties load(Class<?> test) {
		TestContext context = new TestContextManager(test).getTestContext();
		try {
			return context.getApplicationContext().getBean(MqttProperties.class);
		}
		finally {
			context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
		}
	}

	/**
	 * The base of the test classes whose properties are checked. Its beans are lazy, so
	 * that no broker starts.
	 */
	@SpringBootTest(classes = Keys.class, properties = APPLICATION)
	@TestPropertySource(properties = "spring.main.lazy-initialization=true")
	@EmbeddedMqttBroker
	static class Plain {

	}

	@TestPropertySource(FILE)
	static class NamingTheApplicationsFile extends Plain {

	}

	@SpringBootTest(classes = { Keys.class, FurtherFile.class })
	static class WithPropertySource extends Plain {

	}

	@TestPropertySource(properties = PATH + "=own")
	static class Inlined extends Plain {

	}

	@SpringBootTest(classes = Keys.class, properties = APPLICATION, args = "--" + PATH + "=own")
	static class Argument extends Plain {

	}

	static class Dynamic extends Plain {

		@DynamicPropertySource
		static void store(DynamicPropertyRegistry registry) {
			registry.add(PATH, () -> "own");
		}

	}

	@SpringBootTest(classes = { Keys.class, Registrar.class }, properties = APPLICATION)
	static class Registered extends Plain {

	}

	@SpringBootTest(classes = Keys.class, properties = APPLICATION + "," + TEST_RESOURCE)
	static class InTestResources extends Plain {

	}

	@TestPropertySource(TEST_RESOURCE)
	static class NamingATestResource extends Plain {

	}

	@SpringBootTest(classes = Replica.class,
			properties = { "spring.application.name=meters", "gobridge.mqtt.preset=replicated",
					"gobridge.mqtt.auto-startup=false" })
	@TestPropertySource(properties = "database=jdbc:h2:mem:temporary")
	@EmbeddedMqttBroker
	static class InMemory {

	}

	@TestPropertySource(properties = "database=jdbc:h2:file:${" + FOLDER + "}/database")
	static class External extends InMemory {

	}

	@EnableConfigurationProperties(MqttProperties.class)
	static class Keys {

	}

	@Configuration(proxyBeanMethods = false)
	@PropertySource(FILE)
	static class FurtherFile {

	}

	static class Registrar implements DynamicPropertyRegistrar {

		@Override
		public void accept(DynamicPropertyRegistry registry) {
			registry.add(PATH, () -> "own");
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Replica {

		@Bean
		DataSource dataSource(Environment environment) {
			return new DriverManagerDataSource(environment.getRequiredProperty("database"));
		}

	}

}
