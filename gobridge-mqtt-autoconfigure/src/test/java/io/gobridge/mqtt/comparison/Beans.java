package io.gobridge.mqtt.comparison;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/**
 * The application's own beans. The reference and the routes each have their own, so that
 * nothing that the starter does to them reaches the reference.
 *
 * @param entities {@code null} without JPA
 */
record Beans(JdbcTemplate jdbc, AbstractPlatformTransactionManager manager, EntityManager entities, Handlers handlers,
		Services services, ApplicationEventPublisher events) {

	static void register(GenericApplicationContext context, DataSource database, boolean jpa, int connections) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database);
		pool.setMinimumIdle(0);
		pool.setMaximumPoolSize(connections);
		context.registerBean(DataSource.class, () -> pool);
		context.registerBean(Transactions.class);
		context.registerBean(Handlers.class);
		context.registerBean(Services.class);
		if (jpa) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(pool);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Entry.class.getName()));
			context.registerBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class, () -> factory);
			context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager());
		}
		else {
			context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool));
		}
	}

	static Beans of(ApplicationContext context) {
		EntityManagerFactory factory = context.getBeanProvider(EntityManagerFactory.class).getIfAvailable();
		return new Beans(new JdbcTemplate(context.getBean(DataSource.class)),
				context.getBean(AbstractPlatformTransactionManager.class),
				(factory != null) ? SharedEntityManagerCreator.createSharedEntityManager(factory) : null,
				context.getBean(Handlers.class), context.getBean(Services.class), context);
	}

	@EnableTransactionManagement
	static class Transactions {

	}

}
