package io.gobridge.mqtt.documentation;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.PostgreSql;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs each test of a subclass with both presets. A subclass can add the preset
 * {@code none} with a {@code @ValueSource} of its own.
 */
@ParameterizedClass
@ValueSource(strings = { "resilient", "replicated" })
abstract class PresetFixture {

	@Parameter
	String preset;

	@AutoClose
	private @Nullable PostgreSql postgreSql;

	boolean isReplicated() {
		return "replicated".equals(this.preset);
	}

	/** Returns the database that all instances in a test share. */
	PostgreSql postgreSql() {
		assumeTrue(PostgreSql.isInstalled(), "PostgreSQL is not installed");
		if (this.postgreSql == null) {
			this.postgreSql = PostgreSql.shared();
		}
		return this.postgreSql;
	}

	/** Returns the preset's key, and for replicas the keys of their database. */
	String[] presetKeys() {
		if ("resilient".equals(this.preset)) {
			// The manual's examples do not name the default.
			return new String[0];
		}
		return isReplicated() ? RunningRecipe.replicaKeys(postgreSql())
				: new String[] { "gobridge.mqtt.preset=" + this.preset };
	}

	/** Returns the keys that give replicas their database by {@code jdbc.url}. */
	String[] jdbcUrlKeys() {
		return isReplicated()
				? new String[] { "gobridge.mqtt.jdbc.url=" + RunningRecipe.url(postgreSql()),
						"gobridge.mqtt.jdbc.username=app", "gobridge.mqtt.jdbc.initialize-schema=always" }
				: new String[0];
	}

	/** Returns an application that has a database only if its preset needs one. */
	TestApplication service(Class<?>... beans) {
		return isReplicated() ? RunningRecipe.replicated(postgreSql(), beans)
				: RunningRecipe.resilient(beans).properties(presetKeys());
	}

	/**
	 * Returns a runner with the preset. Replicas use the test's own data source, if any.
	 */
	ApplicationContextRunner runner() {
		ApplicationContextRunner runner = new ApplicationContextRunner().withPropertyValues(presetKeys());
		return isReplicated()
				? runner.withConfiguration(
						AutoConfigurations.of(DataSourceAutoConfiguration.class, MqttJdbcAutoConfiguration.class))
				: runner;
	}

}
