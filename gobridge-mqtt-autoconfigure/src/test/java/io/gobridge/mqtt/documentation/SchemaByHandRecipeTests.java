package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.time.Duration;
import java.util.spi.ToolProvider;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Migrates the tables of an earlier release with the commands of the page "Upgrading".
 */
@EnabledIfMosquitto
@Tag("slow")
class SchemaByHandRecipeTests extends PresetFixture {

	@Test
	void theServiceRunsOnTheMigratedTables(@TempDir Path folder) throws Exception {
		RecipeShell.assumeInstalled(folder, "unzip", "psql");
		DataSource database = postgreSql().dataSource();
		new ResourceDatabasePopulator(DatabaseKind.POSTGRESQL.released("0fc4182/schema")).execute(database);
		// The build makes the starter's jar only after its tests.
		assertThat(ToolProvider.findFirst("jar")
			.orElseThrow()
			.run(System.out, System.err, "cf", folder.resolve("starter.jar").toString(), "-C", "src/main/resources",
					"io"))
			.isZero();
		String uri = RunningRecipe.url(postgreSql()).replace("jdbc:postgresql://", "postgresql://app@");

		RecipeShell.run(folder,
				Recipe.block("upgrading.md", "bash", "unzip")
					.replaceFirst("\\S+\\.jar", "starter.jar")
					.replace("| psql", "| psql -v ON_ERROR_STOP=1 " + uri));

		assertThat(new JdbcTemplate(database).queryForObject(Recipe.block("upgrading.md", "sql", "max(VERSION)"),
				Integer.class))
			.isGreaterThanOrEqualTo(7);
		try (MosquittoBroker broker = MosquittoBroker.run();
				RunningRecipe service = RunningRecipe.start(RunningRecipe.replicated(postgreSql())
					.properties(Recipe.properties("databases.md", "ledger.store"))
					.properties(presetKeys())
					.properties("gobridge.mqtt.jdbc.initialize-schema=never"), broker, folder)) {
			service.awaitState(SessionState.ACTIVE);
			assertThat(service.bean(MqttTemplate.class).publishDurably("status", "up").published())
				.succeedsWithin(Duration.ofSeconds(30));
		}
	}

}
