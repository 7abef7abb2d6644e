package io.gobridge.mqtt.deduplication;

import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the message keys that a release stored still match. */
class ReleasedKeysTests {

	@ParameterizedTest
	@EnumSource
	void messagesThatTheReleaseHandledAreDuplicates(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		new ResourceDatabasePopulator(new ClassPathResource("released-data/21927824/keys-" + kind.platform() + ".sql"))
			.execute(database);
		List<String> unknown = KeyedApplication.topicsOf("new");
		List<String> all = Stream.concat(KeyedApplication.topicsOf("known").stream(), unknown.stream()).toList();

		assertThat(KeyedApplication.deliver(database, all)).containsExactlyInAnyOrderElementsOf(unknown);
	}

}
