package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.transaction.SharingObstacle;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.jooq.impl.DefaultConfiguration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.jooq.autoconfigure.SpringTransactionProvider;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests handlers that begin a nested jOOQ transaction inside the route's JPA transaction,
 * with jOOQ configured as by Spring Boot.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class NestedTransactionTests {

	private static final List<Integer> IDS = range(1, 59);

	private static final String REMEDY = "Run the statements directly";

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	@AutoClose
	private SharingApplication application;

	private DSLContext dsl;

	private volatile boolean nests = true;

	@BeforeEach
	void start(@TempDir Path folder) {
		this.application = new SharingApplication(BROKER, DatabaseKind.POSTGRESQL.createEmpty(), true, (context) -> {
		}, "preset=resilient", "store.path=" + folder);
		this.dsl = DSL.using(new DefaultConfiguration().set(SQLDialect.POSTGRES)
			.set(new TransactionAwareDataSourceProxy(this.application.jdbc.getDataSource()))
			.set(new SpringTransactionProvider(this.application.context.getBean(PlatformTransactionManager.class))));
	}

	@Test
	void transactionSizeFallsBack(CapturedOutput output) {
		deliver(route().transactionSize(10));

		await().untilAsserted(() -> assertThat(this.application.rows()).isEqualTo(IDS));
		assertThat(this.application.registry().find("devices").transactionalHandler().sharing().suspension().obstacle())
			.isEqualTo(SharingObstacle.REFUSED);
		assertThat(output).containsOnlyOnce("route 'devices' uses one transaction per message").contains("jOOQ's");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void withKeysTheProblemNamesARemedyThatWorks(boolean shares, CapturedOutput output) {
		MqttRouteDefinitionBuilder route = route().deduplicateBy("variables.id");
		deliver(shares ? route.transactionSize(10) : route);

		MqttSession session = this.application.context.getBean(MqttSession.class);
		await().untilAsserted(() -> assertThat(session.snapshot().degradations()).map(Degradation::remedy)
			.anyMatch((remedy) -> remedy.contains(REMEDY)));
		assertThat(output).containsOnlyOnce("route 'devices' has failed: deduplicateBy");
		assertThat(this.application.rows()).isEmpty();

		this.nests = false;
		await().until(() -> !this.application.rows().isEmpty());
	}

	private MqttRouteDefinitionBuilder route() {
		return MqttRouteDefinition.builder("devices").topic("devices/{id}").handler((delivery) -> {
			int id = Integer.parseInt(new String(delivery.payload(), StandardCharsets.UTF_8));
			if (this.nests) {
				this.dsl.transaction((nested) -> nested.dsl().execute("insert into handled values (?, 0)", id));
			}
			else {
				this.dsl.execute("insert into handled values (?, 0)", id);
			}
		});
	}

	private void deliver(MqttRouteDefinitionBuilder route) {
		this.application.registry().register(route.build()).join();
		this.application.registry().pause("devices").join();
		IDS.forEach((id) -> this.application.peer.publish("devices/" + id, 1, id.toString()));
		this.application.registry().resume("devices").join();
	}

}
