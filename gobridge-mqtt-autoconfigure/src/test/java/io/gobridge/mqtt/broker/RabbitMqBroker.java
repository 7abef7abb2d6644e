package io.gobridge.mqtt.broker;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * RabbitMQ with its MQTT plugin, version 3 from Debian or 4 from conda-forge. It and the
 * port mapper of Erlang are processes of their own that listen on loopback only; the
 * service of the package is not touched.
 */
public final class RabbitMqBroker implements TestBroker {

	/** Not the one on the path, which insists on its own user and directories. */
	private static final Path PROGRAM = Path.of("/usr/lib/rabbitmq/bin/rabbitmq-server");

	/** The conda prefix that has RabbitMQ 4 and its Erlang. */
	private static final String HOME_4 = System.getenv().getOrDefault("RABBITMQ4_HOME", "");

	private final int mapperPort = Ports.free();

	private final Process mapper;

	private final TestBroker broker;

	private RabbitMqBroker(boolean version4) {
		this.mapper = mapper(version4, this.mapperPort);
		try {
			this.broker = BrokerProcess.run("rabbitmq",
					(folder, port) -> server(version4, this.mapperPort, "", folder, port));
		}
		catch (RuntimeException ex) {
			this.mapper.destroyForcibly();
			throw ex;
		}
	}

	/**
	 * Whether RabbitMQ is installed here.
	 * @return whether it is
	 */
	public static boolean available() {
		return Files.isExecutable(PROGRAM);
	}

	public static RabbitMqBroker run() {
		return new RabbitMqBroker(false);
	}

	/** A wrong path fails the tests instead of skipping them. */
	static boolean version4Available() {
		return !HOME_4.isBlank();
	}

	static RabbitMqBroker runVersion4() {
		return new RabbitMqBroker(true);
	}

	/** Without it RabbitMQ would start one that outlives it, on all interfaces. */
	static Process mapper(boolean version4, int port) {
		String epmd = version4 ? Path.of(HOME_4, "bin", "epmd").toString() : "epmd";
		try {
			return new ProcessBuilder(epmd, "-port", Integer.toString(port), "-address", Ports.LOOPBACK)
				.redirectOutput(ProcessBuilder.Redirect.DISCARD)
				.redirectError(ProcessBuilder.Redirect.DISCARD)
				.start();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static ProcessBuilder server(boolean version4, int mapperPort, String settings, TemporaryFolder folder, int port) {
		Path configuration = folder.write("rabbitmq.conf", """
				listeners.tcp = none
				mqtt.listeners.tcp.1 = %s:%d
				mqtt.retained_message_store = rabbit_mqtt_retained_msg_store_dets
				log.console = true
				log.console.level = warning
				log.file = false
				disk_free_limit.absolute = 1MB
				""".formatted(Ports.LOOPBACK, port) + settings);
		ProcessBuilder server = new ProcessBuilder(PROGRAM.toString());
		if (version4) {
			server.command(Path.of(HOME_4, "lib/rabbitmq/sbin/rabbitmq-server").toString());
			server.environment().put("PATH", Path.of(HOME_4, "bin") + File.pathSeparator + System.getenv("PATH"));
		}
		server.environment()
			.putAll(Map.ofEntries(Map.entry("HOME", folder.path().toString()),
					Map.entry("ERL_EPMD_PORT", Integer.toString(mapperPort)),
					Map.entry("ERL_EPMD_ADDRESS", Ports.LOOPBACK), Map.entry("RABBITMQ_NODENAME", "test@localhost"),
					Map.entry("RABBITMQ_DIST_PORT", Integer.toString(Ports.free())),
					Map.entry("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-kernel inet_dist_use_interface {127,0,0,1}"),
					Map.entry("RABBITMQ_CONF_ENV_FILE", folder.write("environment", "").toString()),
					Map.entry("RABBITMQ_CONFIG_FILE", configuration.toString()),
					Map.entry("RABBITMQ_ENABLED_PLUGINS_FILE",
							folder.write("enabled_plugins", "[rabbitmq_mqtt].").toString()),
					Map.entry("RABBITMQ_MNESIA_BASE", folder.folder("data").toString()),
					Map.entry("RABBITMQ_LOG_BASE", folder.folder("logs").toString()),
					// Makes the process that is started the broker itself.
					Map.entry("RUNNING_UNDER_SYSTEMD", "1")));
		return server;
	}

	@Override
	public int port() {
		return this.broker.port();
	}

	@Override
	public void start() {
		this.broker.start();
	}

	@Override
	public void stop() {
		this.broker.stop();
	}

	@Override
	public void kill() {
		this.broker.kill();
	}

	@Override
	public String log() {
		return this.broker.log();
	}

	@Override
	public void close() {
		this.broker.close();
		this.mapper.destroyForcibly();
	}

}
