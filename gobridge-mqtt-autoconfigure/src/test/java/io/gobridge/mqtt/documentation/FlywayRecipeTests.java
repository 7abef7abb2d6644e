package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;

import javax.sql.DataSource;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that {@code spring.flyway.ignore-migration-patterns}, as the pages "Databases"
 * and "Upgrading" set it, lets an old instance restart after a new instance has migrated
 * the schema. The old instance lacks the starter's last script.
 */
@Tag("slow")
class FlywayRecipeTests {

	private static final String KEY = "spring.flyway.ignore-migration-patterns";

	private static final String VARIABLE = "SPRING_FLYWAY_IGNOREMIGRATIONPATTERNS";

	private static final String MIGRATIONS = "classpath:io/gobridge/mqtt/store/jdbc/migration/";

	@TempDir
	Path oldScripts;

	@ParameterizedTest
	@EnumSource(names = { "H2", "POSTGRESQL" })
	void anOldInstanceRestartsOnlyWithIgnoreMigrationPatterns(DatabaseKind kind) throws IOException {
		DataSource database = kind.createEmpty();
		copyAllButTheLastScript(kind);
		String[] example = Recipe.properties("databases.md", "spring.flyway.locations");
		String[] old = Arrays.stream(example)
			.map((line) -> line.replace(MIGRATIONS + "{vendor}", "filesystem:" + this.oldScripts))
			.toArray(String[]::new);
		assertStarts(application(database, old));
		assertStarts(application(database, example));
		assertStarts(application(database, old));

		ApplicationContextRunner withoutKey = application(database,
				Arrays.stream(old).filter((line) -> !line.startsWith(KEY)).toArray(String[]::new));
		withoutKey.run((context) -> assertThat(context).getFailure()
			.hasStackTraceContaining("Detected applied migration not resolved locally"));

		String step = Recipe.properties("upgrading.md", KEY)[0];
		assertStarts(withoutKey.withPropertyValues(step));
		assertThat(Snippet.read(Snippet.ROOT.resolve("docs/upgrading.md"))).contains(VARIABLE);
		assertStarts(withoutKey.withInitializer((context) -> context.getEnvironment()
			.getPropertySources()
			.addFirst(new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
					Map.of(VARIABLE, step.split("=", 2)[1])))));
		assertStarts(application(database, example));
	}

	private void copyAllButTheLastScript(DatabaseKind kind) throws IOException {
		Resource[] scripts = new PathMatchingResourcePatternResolver()
			.getResources(MIGRATIONS + kind.platform() + "/*.sql");
		Arrays.sort(scripts, Comparator.comparing(Resource::getFilename));
		for (Resource script : Arrays.copyOf(scripts, scripts.length - 1)) {
			Files.write(this.oldScripts.resolve(script.getFilename()), script.getContentAsByteArray());
		}
	}

	private static ApplicationContextRunner application(DataSource database, String[] properties) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(FlywayAutoConfiguration.class))
			.withBean(DataSource.class, () -> database)
			.withPropertyValues(properties)
			.withPropertyValues("recipe.modules=flyway");
	}

	private static void assertStarts(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context).hasNotFailed().hasBean("flywayInitializer"));
	}

}
