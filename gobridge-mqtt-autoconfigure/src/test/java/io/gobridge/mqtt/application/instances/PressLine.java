package io.gobridge.mqtt.application.instances;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.context.annotation.Bean;
import org.springframework.core.io.ClassPathResource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.jdbc.lock.LockRepository;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** The route of an application with an exclusive session. */
class PressLine {

	final ConcurrentLinkedQueue<String> handled = new ConcurrentLinkedQueue<>();

	final AtomicInteger calls = new AtomicInteger();

	/** Each call waits for it. */
	volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

	/**
	 * Adds the example of exclusive sessions from the manual of cf3a79a6.
	 * @param database an empty PostgreSQL database, which gets the table of the lock
	 */
	static TestApplication withTheFormerLock(TestApplication application, DataSource database) {
		new ResourceDatabasePopulator(
				new ClassPathResource("org/springframework/integration/jdbc/schema-postgresql.sql"))
			.execute(database);
		return application.sources(Locks.class)
			.mqtt("session.mode=exclusive", "client-id=press-line", "preset=resilient", "inbox.enabled=false",
					"ledger.store=jdbc", "dead-letter.store=jdbc")
			.properties("spring.datasource.hikari.connection-init-sql=SET idle_in_transaction_session_timeout = '5s'");
	}

	List<String> handled() {
		return List.copyOf(this.handled);
	}

	@MqttRoute(id = "strokes", topic = "strokes/#")
	void stroke(String stroke) throws Exception {
		this.calls.incrementAndGet();
		this.gate.get();
		if (stroke.equals("bad")) {
			throw new IllegalArgumentException("A bad stroke");
		}
		this.handled.add(stroke);
	}

	static class Locks {

		@Bean
		DefaultLockRepository lockRepository(DataSource dataSource) {
			DefaultLockRepository repository = new DefaultLockRepository(dataSource);
			repository.setInsertQuery(repository.getInsertQuery() + " ON CONFLICT DO NOTHING");
			return repository;
		}

		@Bean
		JdbcLockRegistry lockRegistry(LockRepository lockRepository) {
			return new JdbcLockRegistry(lockRepository);
		}

	}

}
