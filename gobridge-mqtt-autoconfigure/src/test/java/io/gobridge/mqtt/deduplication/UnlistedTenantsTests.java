package io.gobridge.mqtt.deduplication;

import java.sql.SQLException;
import java.util.UUID;

import javax.sql.DataSource;

import com.baomidou.dynamic.datasource.ds.AbstractRoutingDataSource;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.Tenants;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests de-duplication with tenants that are not the targets of Spring's router. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class UnlistedTenantsTests {

	private static final String DELETE = "DELETE FROM GOBRIDGE_MESSAGE_KEY WHERE EXPIRES_AT < ?";

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theRouterOfBaomidouGetsTheWarningAboutTheDefaultDatabase(boolean wrapped, CapturedOutput output) {
		AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
		};
		router.setUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
		KeyedRoutes.application(wrapped ? new LazyConnectionDataSourceProxy(router) : router)
			.run((context) -> new KeyedRoutes(context).registerRaw("readings", "alarms"));
		assertThat(output.getAll()).containsOnlyOnce("keys and rows go to the default one");
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, 1", "MARIADB, 1", "POSTGRESQL, 0" })
	void onlyKeysInAnotherSchemaGetAWarningThatSaysHowToDeleteThem(DatabaseKind kind, int warnings,
			CapturedOutput output) throws SQLException {
		DataSource main = kind.createEmpty();
		DataSource north = (warnings > 0) ? kind.createEmpty() : main;
		KeyedRoutes.application(north).run((context) -> new KeyedRoutes(context).registerRaw("createsTheTable"));
		JpaTransactionManager manager = Tenants.inSchema(main, Tenants.schemaOf(north));
		KeyedRoutes.application().withBean(JpaTransactionManager.class, () -> manager).run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.registerRaw("readings");
			for (int id = 0; id < 2; id++) {
				routes.handle("readings", "{\"id\":" + id + "}");
				context.getBean(JdbcDeduplication.class).deleteExpired();
			}
		});
		assertThat(output.getAll().lines().filter((line) -> line.contains(DELETE))).hasSize(warnings);
		assertThat(new JdbcTemplate(north).update(DELETE, Long.MAX_VALUE)).isEqualTo(2);
	}

}
