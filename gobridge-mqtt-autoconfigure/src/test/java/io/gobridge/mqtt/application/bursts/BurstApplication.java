package io.gobridge.mqtt.application.bursts;

import java.nio.file.Path;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.mockito.MockedStatic;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mockStatic;

/**
 * The application that {@link Bursts} runs in child processes: one route that inserts a
 * row for each message.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, DataSourceAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class BurstApplication {

	private final JdbcTemplate jdbc;

	BurstApplication(DataSource dataSource) {
		this.jdbc = new JdbcTemplate(dataSource);
	}

	@MqttRoute(id = "readings", topic = "readings/#")
	void store(String paddedId) {
		this.jdbc.update("insert into reading (id) values (?)", Integer.valueOf(paddedId.strip()));
	}

	/** Puts the store on a disk that the test can fill or hang. */
	static class FaultyDisk implements BeanFactoryPostProcessor, ApplicationRunner, ChildApplication.Answers {

		private PowerLossDisk disk;

		private MockedStatic<Path> paths;

		private DiskFaults.Hang hang;

		@Override
		public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
			String store = beans.getBean(Environment.class).getRequiredProperty("gobridge.mqtt.store.path");
			this.disk = new PowerLossDisk(Path.of(store));
			Path faulty = this.disk.directory();
			// Path.of is mocked during the start, since a property can only name a path
			// of the default file system.
			this.paths = mockStatic(Path.class, CALLS_REAL_METHODS);
			this.paths.when(() -> Path.of(store)).thenReturn(faulty);
		}

		@Override
		public void run(ApplicationArguments arguments) {
			this.paths.close();
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			switch (question) {
				case "hang" -> this.hang = this.disk.faults().hang(DiskFaults.Operation.SYNC);
				case "resume" -> this.hang.close();
				case "fill" -> this.disk.setFull(true);
				case "free" -> this.disk.setFull(false);
				default -> throw new IllegalArgumentException(question);
			}
			return "done";
		}

	}

}
