package io.gobridge.mqtt.application.failures;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.IntSupplier;

import com.mongodb.client.MongoClient;
import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.MongoDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.Version;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.dao.DuplicateKeyException;
import org.springframework.data.mongodb.MongoDatabaseFactory;
import org.springframework.data.mongodb.MongoTransactionManager;
import org.springframework.data.mongodb.core.MongoTemplate;
import org.springframework.data.mongodb.core.SimpleMongoClientDatabaseFactory;
import org.springframework.data.mongodb.core.query.Query;
import org.springframework.data.mongodb.core.query.Update;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * In a burst, eight lanes update the same record. No message may become a dead letter.
 */
@Tag("slow")
@EnabledIfMosquitto
class ContentionTests {

	@Test
	@EnabledIfSystemProperty(named = "mongodb", matches = "true", disabledReason = "Needs -Dmongodb=true")
	void writeConflictsOfMongoDbMakeNoDeadLetters(@TempDir Path directory) throws IOException {
		try (MongoDb server = new MongoDb(directory); MongoClient client = server.connect()) {
			MongoDatabaseFactory database = new SimpleMongoClientDatabaseFactory(client, "plant");
			MongoTemplate mongo = new MongoTemplate(database);
			mongo.createCollection("readings");
			mongo.insert(new Document("_id", 1).append("readings", 0), "sites");

			burst(TestApplication.of(MongoReadings.class)
				.bean(MongoTemplate.class, mongo)
				.bean(PlatformTransactionManager.class, new MongoTransactionManager(database)), 20, 100,
					() -> mongo.findById(1, Document.class, "sites").getInteger("readings"));

			assertThat(mongo.count(new Query(), "readings")).isEqualTo(2000);
		}
	}

	/** MongoDB aborts the transaction, and then labels every commit as transient. */
	@Test
	@EnabledIfSystemProperty(named = "mongodb", matches = "true", disabledReason = "Needs -Dmongodb=true")
	void aCaughtDuplicateKeyOfMongoDbIsNoConflict(@TempDir Path directory) throws IOException {
		try (MongoDb server = new MongoDb(directory); MongoClient client = server.connect()) {
			MongoDatabaseFactory database = new SimpleMongoClientDatabaseFactory(client, "plant");
			MongoTemplate mongo = new MongoTemplate(database);
			mongo.insert(new Document("_id", 1), "readings");

			Throwable failure = catchThrowable(() -> new TransactionTemplate(new MongoTransactionManager(database))
				.executeWithoutResult((status) -> assertThatExceptionOfType(DuplicateKeyException.class)
					.isThrownBy(() -> mongo.insert(new Document("_id", 1), "readings"))));

			assertThat(failure).rootCause().hasMessageContaining("TransientTransactionError");
			assertThat(DatabaseFailures.isLockConflict(failure)).isFalse();
			assertThat(DatabaseFailures.mayBeConflict(failure)).isTrue();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "route.concurrency=8", "route.isolate-failures=false" })
	void staleVersionsOfJpaMakeNoDeadLetters(String property) {
		assumeTrue(PostgreSql.isInstalled(), "PostgreSQL is not installed");
		try (PostgreSql server = PostgreSql.shared(); HikariDataSource pool = new HikariDataSource()) {
			pool.setDataSource(server.dataSource());
			JdbcTemplate jdbc = new JdbcTemplate(server.dataSource());
			jdbc.execute("create table site (id int primary key, version bigint, readings int)");
			jdbc.execute("insert into site values (1, 0, 0)");
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(pool);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Site.class.getName()));

			burst(TestApplication.of(JpaReadings.class, JpaTransactionManager.class)
				.bean(LocalContainerEntityManagerFactoryBean.class, factory)
				.mqtt(property), 6, 500, () -> jdbc.queryForObject("select readings from site", Integer.class));
		}
	}

	private static void burst(TestApplication application, int devices, int each, IntSupplier counter) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				Fleet fleet = Fleet.connect(broker.port(), devices);
				RunningApplication running = application.sources(Transactions.class, TestApplication.Starter.class)
					.mqtt("preset=resilient", "client-id=" + UUID.randomUUID(), "url=" + broker.url(),
							"route.concurrency=8")
					.start()
					.awaitActive()) {
			fleet.burst(each, (device, number) -> new Fleet.Message("readings/" + device, 1, false, "21.5")).join();

			MqttDeadLetters letters = running.bean(MqttDeadLetters.class);
			await().atMost(Duration.ofMinutes(3))
				.until(() -> counter.getAsInt() + letters.count(DeadLetterQuery.ALL) >= (long) devices * each);
			assertThat(letters.count(DeadLetterQuery.ALL)).isZero();
			assertThat(counter.getAsInt()).isEqualTo(devices * each);
		}
	}

	@EnableTransactionManagement(proxyTargetClass = true)
	static class Transactions {

	}

	static class MongoReadings {

		private final MongoTemplate mongo;

		MongoReadings(MongoTemplate mongo) {
			this.mongo = mongo;
		}

		@Transactional
		@MqttRoute(id = "readings", topic = "readings/+")
		void store(String reading) {
			this.mongo.insert(new Document("value", reading), "readings");
			this.mongo.updateFirst(new Query(), new Update().inc("readings", 1), "sites");
		}

	}

	static class JpaReadings {

		@PersistenceContext
		private EntityManager entities;

		@Transactional
		@MqttRoute(id = "readings", topic = "readings/+")
		void store(String reading) {
			this.entities.find(Site.class, 1).readings++;
		}

	}

	@Entity(name = "site")
	static class Site {

		@Id
		int id;

		@Version
		long version;

		int readings;

	}

}
