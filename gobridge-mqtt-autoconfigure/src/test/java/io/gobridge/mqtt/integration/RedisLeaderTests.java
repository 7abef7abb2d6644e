package io.gobridge.mqtt.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.TestDatabase;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the leader election of {@code session.mode=exclusive} with a lock in a real
 * Redis.
 */
@Timeout(120)
@EnabledIf(value = "redisIsInstalled", disabledReason = "there is no /usr/bin/redis-server")
@Tag("slow")
class RedisLeaderTests {

	private static final Path PROGRAM = Path.of("/usr/bin/redis-server");

	private static final String KEY = "locks:plant";

	private final int port = Ports.free();

	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	private Process server;

	private RedisClient client;

	private RedisCommands<String, String> redis;

	static boolean redisIsInstalled() {
		return Files.isExecutable(PROGRAM);
	}

	@BeforeEach
	void startRedis(@TempDir Path directory) throws IOException {
		this.server = new ProcessBuilder(PROGRAM.toString(), "--bind", "127.0.0.1", "--port", String.valueOf(this.port))
			.directory(directory.toFile())
			.redirectOutput(ProcessBuilder.Redirect.DISCARD)
			.start();
		this.client = RedisClient.create("redis://127.0.0.1:" + this.port);
		this.redis = await().ignoreExceptions().until(() -> this.client.connect().sync(), Objects::nonNull);
	}

	@AfterEach
	void stopRedis() throws InterruptedException {
		this.client.close();
		this.server.destroyForcibly().waitFor();
		this.broker.close();
	}

	private ApplicationContextRunner application() {
		return TestApplication
			.runner(MqttJdbcAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class)
			.withBean(DataSource.class, () -> TestDatabase.h2())
			.withBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", this.port))
			.withUserConfiguration(Locks.class)
			.withPropertyValues("gobridge.mqtt.client-id=plant", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.ledger.store=jdbc", "gobridge.mqtt.dead-letter.store=jdbc",
					"gobridge.mqtt.session.mode=exclusive", "gobridge.mqtt.exclusive.time-to-live=1h");
	}

	private static void awaitState(ApplicationContext context, SessionState state) {
		await().until(() -> context.getBean(MqttSession.class).state() == state);
	}

	@Test
	void anOrderlyStopReleasesTheLock() {
		application().run((context) -> {
			awaitState(context, SessionState.ACTIVE);
			assertThat(this.redis.exists(KEY)).isOne();
		});
		assertThat(this.redis.exists(KEY)).isZero();
	}

	@Test
	void renewalsStartNoFurtherTasks() {
		application().run((context) -> {
			awaitState(context, SessionState.ACTIVE);
			for (int renewal = 0; renewal < 3; renewal++) {
				this.redis.expire(KEY, 600);
				await().until(() -> this.redis.ttl(KEY) > 600);
			}
			assertThat(context.getBean(ThreadPoolTaskScheduler.class).getScheduledThreadPoolExecutor().getQueue())
				.hasSize(1);
		});
	}

	@Test
	void aLockThatAnotherInstanceHoldsIsLostAndWonAgain() {
		application().run((context) -> {
			awaitState(context, SessionState.ACTIVE);
			this.redis.set(KEY, "another instance");
			awaitState(context, SessionState.STANDBY);
			this.redis.del(KEY);
			awaitState(context, SessionState.ACTIVE);
		});
	}

	@Configuration(proxyBeanMethods = false)
	static class Locks {

		@Bean
		ThreadPoolTaskScheduler renewals() {
			return new ThreadPoolTaskScheduler();
		}

		@Bean
		RedisLockRegistry lockRegistry(LettuceConnectionFactory connections, ThreadPoolTaskScheduler renewals) {
			RedisLockRegistry registry = new RedisLockRegistry(connections, "locks");
			registry.setRenewalTaskScheduler(renewals);
			return registry;
		}

	}

}
