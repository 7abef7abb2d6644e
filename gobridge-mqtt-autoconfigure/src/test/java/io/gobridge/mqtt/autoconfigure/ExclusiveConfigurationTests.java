package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.io.ClassPathResource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.jdbc.lock.LockRepository;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.datasource.init.DatabasePopulatorUtils;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Exclusive sessions of applications: what they need, and what they say without it.
 */
@Timeout(120)
class ExclusiveConfigurationTests {

	private static final DataSource DATABASE = TestDatabase.h2();

	private final ApplicationContextRunner contextRunner = TestApplication
		.runner(MqttJdbcAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class)
		.withBean(DataSource.class, () -> DATABASE)
		// Nobody listens there, and who leads is not for the broker to say.
		.withPropertyValues("gobridge.mqtt.client-id=plant", "gobridge.mqtt.url=mqtt://127.0.0.1:9",
				"gobridge.mqtt.ledger.store=jdbc", "gobridge.mqtt.dead-letter.store=jdbc",
				"gobridge.mqtt.session.mode=exclusive");

	private final ApplicationContextRunner complete = this.contextRunner.withUserConfiguration(Locks.class);

	private static void assertRefused(ApplicationContextRunner runner, String... texts) {
		runner.run((context) -> {
			FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
			assertThat(analysis.getDescription() + analysis.getAction()).contains(texts);
		});
	}

	@Test
	void oneOfTwoLeadsAndTheOtherFollows() {
		this.complete.withPropertyValues("gobridge.mqtt.exclusive.role=plant-floor").run((first) -> {
			MqttSession leader = first.getBean(MqttSession.class);
			await().until(() -> leader.state() == SessionState.CONNECTING);
			Events events = first.getBean(Events.class);
			await().untilAsserted(() -> assertThat(events.seen).singleElement()
				.satisfies((event) -> assertThat(event).isInstanceOf(OnGrantedEvent.class))
				.satisfies((event) -> assertThat(event.getRole()).isEqualTo("plant-floor")));
			this.complete.run((second) -> {
				MqttSession follower = second.getBean(MqttSession.class);
				await().until(() -> follower.state() == SessionState.STANDBY);
				// Given up by whoever listens, without an end of the application.
				events.seen.remove().getContext().yield();
				await().until(() -> follower.state() == SessionState.CONNECTING);
				assertThat(leader.state()).isEqualTo(SessionState.STANDBY);
				await().untilAsserted(() -> assertThat(events.seen).singleElement().isInstanceOf(OnRevokedEvent.class));
			});
			// The second application has ended, long before its lock would have expired.
			await().atMost(Duration.ofSeconds(6)).until(() -> leader.state() == SessionState.CONNECTING);
		});
	}

	@Test
	void aRegistryThatInstancesShareIsNeeded() {
		assertRefused(this.contextRunner, "gobridge.mqtt.session.mode", "there is no bean of type LockRegistry",
				"JdbcLockRegistry");
		assertRefused(this.contextRunner.withBean(DefaultLockRegistry.class), "known to this process only",
				"JdbcLockRegistry");
		assertRefused(this.complete.withBean(DefaultLockRegistry.class), "several beans of type LockRegistry",
				"lockRegistry", "@Primary");
	}

	@Test
	void withoutSpringIntegrationThereIsNoElectionAndEverythingElse() {
		ApplicationContextRunner without = this.contextRunner
			.withClassLoader(new FilteredClassLoader("org.springframework.integration"));
		assertRefused(without, "spring-boot-starter-integration");
		without.withPropertyValues("gobridge.mqtt.session.mode=persistent")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@CsvSource({ "ledger.store=embedded,ledger.store,jdbc", "dead-letter.store=embedded,dead-letter.store,topic",
			"publish.outbox.store=embedded,publish.outbox.store,jdbc",
			"client-id-suffix=hostname,client-id-suffix,Remove", "session.fail-fast=true,session.fail-fast,Remove",
			"exclusive.time-to-live=500ms,exclusive.time-to-live,1s",
			"sessions.other.session.mode=exclusive,exclusive.lock-key,a name of its own" })
	void whatDoesNotGoTogetherIsNamed(String property, String key, String remedy) {
		assertRefused(this.complete.withPropertyValues("gobridge.mqtt." + property,
				"gobridge.mqtt.sessions.other.exclusive.lock-key=plant",
				"gobridge.mqtt.sessions.other.url=mqtt://127.0.0.1:9", "gobridge.mqtt.sessions.other.ledger.store=jdbc",
				"gobridge.mqtt.sessions.other.dead-letter.store=jdbc", "gobridge.mqtt.sessions.other.client-id=other"),
				key, remedy);
	}

	@ParameterizedTest
	@CsvSource({ "topic", "none" })
	void deadLettersNeedNoDatabase(String store) {
		this.complete.withPropertyValues("gobridge.mqtt.dead-letter.store=" + store)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	/**
	 * What an application brings.
	 */
	@Configuration(proxyBeanMethods = false)
	static class Locks {

		@Bean
		DefaultLockRepository lockRepository(DataSource dataSource) {
			ResourceDatabasePopulator tables = new ResourceDatabasePopulator(
					new ClassPathResource("org/springframework/integration/jdbc/schema-h2.sql"));
			tables.setContinueOnError(true);
			DatabasePopulatorUtils.execute(tables, dataSource);
			return new DefaultLockRepository(dataSource);
		}

		@Bean
		LockRegistry<?> lockRegistry(LockRepository lockRepository) {
			return new JdbcLockRegistry(lockRepository);
		}

		@Bean
		Events events() {
			return new Events();
		}

	}

	/**
	 * Who leads, as Spring Integration tells it.
	 */
	static final class Events {

		private final ConcurrentLinkedQueue<AbstractLeaderEvent> seen = new ConcurrentLinkedQueue<>();

		@EventListener
		void told(AbstractLeaderEvent event) {
			this.seen.add(event);
		}

	}

}
