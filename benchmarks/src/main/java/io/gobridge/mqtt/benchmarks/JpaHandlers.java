package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.sql.DataSource;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.gobridge.mqtt.route.MqttRoute;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.CrudRepository;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** Handlers that store readings through a repository, as the page "Scaling" advises. */
final class JpaHandlers {

	static final int BATCH_SIZE = 500;

	private static final int BATCH_TIMEOUT_MILLIS = 200;

	private JpaHandlers() {
	}

	static List<Contender> contenders(boolean batches, Testbed testbed, DatabaseLink link) {
		return List.of(
				BootContender.of(Contenders.HIVEMQ, Jpa.class, Store.class, batches ? BatchPeer.class : RowPeer.class)
					.withDatabase(link.through(testbed.database().createDatabase()))
					.withoutStarter(),
				BootContender
					.of(batches ? "save-all" : "save", Jpa.class, Store.class,
							batches ? BatchRoute.class : RowRoute.class)
					.withDatabase(link.through(testbed.database().createDatabase())));
	}

	@Entity(name = "measurement")
	static class Measurement {

		@Id
		@GeneratedValue
		@SequenceGenerator(sequenceName = "measurement_seq", allocationSize = 1000)
		@Nullable Long id;

		double celsius;

		static Measurement of(Readings.Reading reading) {
			Measurement row = new Measurement();
			row.celsius = reading.celsius();
			return row;
		}

	}

	interface Measurements extends CrudRepository<Measurement, Long> {

	}

	record Store(Measurements repository, Tally tally) {

		void save(Readings.Reading reading) {
			this.repository.save(Measurement.of(reading));
			this.tally.increment();
		}

		void saveAll(List<Readings.Reading> readings) {
			this.repository.saveAll(readings.stream().map(Measurement::of).toList())
				.forEach((row) -> this.tally.increment());
		}

	}

	record RowRoute(Store store) {

		@MqttRoute(Workload.FILTER)
		void store(Readings.Reading reading) {
			this.store.save(reading);
		}

	}

	record BatchRoute(Store store) {

		@MqttRoute(topic = Workload.FILTER, batchSize = "" + BATCH_SIZE, batchTimeout = BATCH_TIMEOUT_MILLIS + "ms")
		void store(List<Readings.Reading> readings) {
			this.store.saveAll(readings);
		}

	}

	static class RowPeer extends Worker {

		RowPeer(Contender.Broker broker, JsonMapper json, Store store) {
			super(broker, json, 1, (readings) -> store.save(readings.getFirst()));
		}

	}

	static class BatchPeer extends Worker {

		BatchPeer(Contender.Broker broker, JsonMapper json, Store store) {
			super(broker, json, BATCH_SIZE, store::saveAll);
		}

	}

	/** Converts on the client's thread, stores on its own, and then acknowledges. */
	private static class Worker implements DisposableBean {

		private final BlockingQueue<Received> queue = new LinkedBlockingQueue<>();

		private final ExecutorService thread = Executors.newSingleThreadExecutor();

		private final HandWrittenClient client;

		Worker(Contender.Broker broker, JsonMapper json, int size, Consumer<List<Readings.Reading>> store) {
			this.client = new HandWrittenClient(broker)
				.subscribe(Workload.FILTER, MqttQos.AT_LEAST_ONCE, (message) -> this.queue
					.add(new Received(json.readValue(message.getPayloadAsBytes(), Readings.Reading.class), message)));
			this.thread.submit(() -> {
				while (true) {
					List<Received> batch = take(size);
					store.accept(batch.stream().map(Received::reading).toList());
					batch.forEach((received) -> received.message().acknowledge());
				}
			});
		}

		private List<Received> take(int size) throws InterruptedException {
			List<Received> batch = new ArrayList<>(List.of(this.queue.take()));
			long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BATCH_TIMEOUT_MILLIS);
			while (batch.size() < size) {
				Received next = this.queue.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
				if (next == null) {
					break;
				}
				batch.add(next);
			}
			return batch;
		}

		@Override
		public void destroy() {
			this.thread.shutdownNow();
			this.client.stop();
		}

		private record Received(Readings.Reading reading, Mqtt5Publish message) {
		}

	}

	/** Boot's JPA module would configure itself in the other applications too. */
	@Configuration(proxyBeanMethods = false)
	@EnableJpaRepositories(considerNestedRepositories = true)
	static class Jpa {

		@Bean
		LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(database);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Measurement.class.getName()));
			factory.setJpaPropertyMap(
					Map.of("hibernate.hbm2ddl.auto", "create-only", "hibernate.jdbc.batch_size", BATCH_SIZE));
			return factory;
		}

		@Bean
		JpaTransactionManager transactionManager(EntityManagerFactory factory) {
			return new JpaTransactionManager(factory);
		}

	}

}
