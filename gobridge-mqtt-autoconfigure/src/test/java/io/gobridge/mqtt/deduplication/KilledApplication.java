package io.gobridge.mqtt.deduplication;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRoute;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * The process of {@link DeduplicationKillTests}: a route for single messages and one for
 * batches, each with a plain insert. Answers how many duplicates it has settled.
 */
@ImportAutoConfiguration({ JacksonAutoConfiguration.class, DataSourceAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class KilledApplication implements ChildApplication.Answers {

	@Override
	public Object answer(RunningApplication application, String question) {
		DefaultMqttRouteRegistry routes = application.bean(DefaultMqttRouteRegistry.class);
		return routes.find("single").duplicates() + routes.find("batch").duplicates();
	}

	@Bean
	@ConditionalOnBooleanProperty("jpa")
	LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(dataSource);
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setPackagesToScan(KilledApplication.class.getPackageName());
		// Without these properties, Hibernate fails to start while the database is down.
		factory.setJpaPropertyMap(Map.of("hibernate.boot.allow_jdbc_metadata_access", "false",
				"jakarta.persistence.database-product-name", "PostgreSQL"));
		return factory;
	}

	@Bean
	PlatformTransactionManager transactionManager(DataSource dataSource, Optional<EntityManagerFactory> entities) {
		return entities.<PlatformTransactionManager>map(JpaTransactionManager::new)
			.orElseGet(() -> new JdbcTransactionManager(dataSource));
	}

	static class Routes {

		private final JdbcTemplate jdbc;

		private final EntityManager entities;

		private final int life;

		Routes(DataSource dataSource, Optional<EntityManagerFactory> entities, Environment environment) {
			this.jdbc = new JdbcTemplate(dataSource);
			this.entities = entities.map(SharedEntityManagerCreator::createSharedEntityManager).orElse(null);
			this.life = environment.getRequiredProperty("life", Integer.class);
		}

		@MqttRoute(id = "single", topic = "single/+", group = "${group:}", deduplicateBy = "payload.id")
		void single(Reading reading) {
			if (this.entities != null) {
				this.entities.persist(new Stored(reading.id(), this.life));
			}
			else {
				this.jdbc.update("insert into handled (id, life) values (?, ?)", reading.id(), this.life);
			}
		}

		@MqttRoute(id = "batch", topic = "batch/+", group = "${group:}", deduplicateBy = "payload.id", batchSize = "10",
				batchTimeout = "20ms")
		void batch(List<Reading> readings) {
			readings.forEach(this::single);
		}

	}

	record Reading(int id) {
	}

	/**
	 * A row of the table {@code handled}. Despite {@code @Id}, the table has no primary
	 * key, so a message that is handled twice leaves two rows.
	 */
	@Entity(name = "handled")
	static class Stored {

		@Id
		int id;

		int life;

		Stored() {
		}

		Stored(int id, int life) {
			this.id = id;
			this.life = life;
		}

	}

}
