package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

import io.gobridge.mqtt.broker.Ports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests which failures of a real Redis count as an outage, through Spring Data with
 * Lettuce and through Jedis.
 */
@EnabledIf(value = "redisIsInstalled", disabledReason = "there is no /usr/bin/redis-server")
@Timeout(120)
@Tag("slow")
class RedisOutageTests {

	private static final Path PROGRAM = Path.of("/usr/bin/redis-server");

	private final OutageFailures failures = new OutageFailures(List.of(), false);

	private final int port = Ports.free();

	private final List<Process> servers = new ArrayList<>();

	private final List<LettuceConnectionFactory> connections = new ArrayList<>();

	@TempDir
	Path directory;

	static boolean redisIsInstalled() {
		return Files.isExecutable(PROGRAM);
	}

	@AfterEach
	void stop() {
		this.connections.forEach(LettuceConnectionFactory::destroy);
		kill();
	}

	@Test
	void aStoppedServerCounts() throws IOException {
		start();
		StringRedisTemplate lettuce = lettuce("127.0.0.1");
		await().ignoreExceptions().until(() -> lettuce.opsForValue().increment("count"), Objects::nonNull);
		kill();
		// Call twice, to cover both the lost connection and a client that is already
		// reconnecting.
		assertThat(failuresOf(lettuce)).allMatch(this.failures::contains);
		assertThat(failuresOf(lettuce)).allMatch(this.failures::contains);
		assertThat(failuresOf(lettuce("127.0.0.1"))).allMatch(this.failures::contains);
	}

	@Test
	void aLoadingServerCounts() throws IOException {
		start("--rdbcompression", "no");
		jedis((redis) -> {
			redis.eval("for i = 1, 1000 do redis.call('set', i, string.rep('x', 2000)) end");
			redis.save();
		});
		kill();
		// These options keep Redis loading its data for longer than the test takes.
		start("--key-load-delay", "50000", "--loading-process-events-interval-bytes", "1024");
		StringRedisTemplate lettuce = lettuce("127.0.0.1");
		await().untilAsserted(() -> assertThat(failuresOf(lettuce))
			.allSatisfy((failure) -> assertThat(failure).hasStackTraceContaining("LOADING"))
			.allMatch(this.failures::contains));
	}

	@Test
	void aFullServerCountsButABadCommandDoesNot() throws IOException {
		start();
		StringRedisTemplate lettuce = lettuce("127.0.0.1");
		jedis((redis) -> redis.set("count", "no number"));
		await().untilAsserted(() -> assertThat(failuresOf(lettuce)).noneMatch(this.failures::contains));
		jedis((redis) -> redis.configSet("maxmemory", "1"));
		assertThat(failuresOf(lettuce)).allMatch(this.failures::contains);
	}

	@Test
	void anUnknownHostCounts() {
		try (Jedis jedis = new Jedis("redis.invalid", this.port)) {
			assertThat(List.of(catchThrowable(jedis::ping),
					catchThrowable(() -> lettuce("redis.invalid").opsForValue().get("count"))))
				.allMatch(this.failures::contains);
		}
	}

	private List<Throwable> failuresOf(StringRedisTemplate lettuce) {
		return List.of(catchThrowable(() -> lettuce.opsForValue().increment("count")),
				catchThrowable(() -> jedis((redis) -> redis.incr("count"))));
	}

	private void jedis(Consumer<Jedis> commands) {
		try (Jedis jedis = new Jedis("127.0.0.1", this.port)) {
			commands.accept(jedis);
		}
	}

	private StringRedisTemplate lettuce(String host) {
		// Shorten Lettuce's default command timeout of one minute.
		LettuceConnectionFactory factory = new LettuceConnectionFactory(
				new RedisStandaloneConfiguration(host, this.port),
				LettuceClientConfiguration.builder().commandTimeout(Duration.ofMillis(500)).build());
		this.connections.add(factory);
		factory.start();
		return new StringRedisTemplate(factory);
	}

	private void start(String... options) throws IOException {
		List<String> command = new ArrayList<>(
				List.of(PROGRAM.toString(), "--bind", "127.0.0.1", "--port", String.valueOf(this.port)));
		command.addAll(List.of(options));
		this.servers.add(new ProcessBuilder(command).directory(this.directory.toFile())
			.redirectOutput(ProcessBuilder.Redirect.DISCARD)
			.start());
		await().ignoreExceptions().untilAsserted(() -> jedis(Jedis::info));
	}

	private void kill() {
		this.servers.forEach((server) -> server.destroyForcibly().onExit().join());
	}

}
