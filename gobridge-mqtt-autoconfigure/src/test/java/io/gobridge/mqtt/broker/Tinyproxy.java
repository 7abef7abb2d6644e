package io.gobridge.mqtt.broker;

import org.junit.jupiter.api.Assumptions;

/**
 * Debian's HTTP proxy in a process of its own, on a free loopback port.
 */
public final class Tinyproxy implements AutoCloseable {

	private final TestBroker process;

	private Tinyproxy(TestBroker process) {
		this.process = process;
	}

	/**
	 * Starts Tinyproxy, or skips the test if it is not installed.
	 * @param lines further lines of tinyproxy.conf
	 */
	public static Tinyproxy run(String... lines) {
		Assumptions.assumeTrue(MosquittoInstallation.find("tinyproxy") != null, "tinyproxy is not installed");
		return new Tinyproxy(BrokerProcess.run("tinyproxy", (folder, port) -> {
			String configuration = "Port %d\nListen %s\nTimeout 600\n%s\n".formatted(port, Ports.LOOPBACK,
					String.join("\n", lines));
			return new ProcessBuilder(MosquittoInstallation.command("tinyproxy"), "-d", "-c",
					folder.write("tinyproxy.conf", configuration).toString());
		}));
	}

	public String url() {
		return "http://" + Ports.LOOPBACK + ":" + this.process.port();
	}

	/** Ends the process, and with it every tunnel. */
	public void kill() {
		this.process.kill();
	}

	public void start() {
		this.process.start();
	}

	@Override
	public void close() {
		this.process.close();
	}

}
