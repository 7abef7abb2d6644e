package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.transport.DialWarmUp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Loads and links the code of a takeover while a session stands by. During a takeover no
 * process is connected to the broker, and class loading would otherwise take most of that
 * time. Verifying the signature of Paho's jar alone takes longer than opening the stores.
 * The warm-up opens none of the application's stores, and no connection.
 */
final class WarmUp {

	private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

	private static final List<String> PACKAGES = List.of("org/eclipse/paho/mqttv5/", "io/gobridge/mqtt/transport/",
			"io/gobridge/mqtt/store/", "io/gobridge/mqtt/inbox/", "io/gobridge/mqtt/router/",
			"io/gobridge/mqtt/ledger/", "io/gobridge/mqtt/reconcile/", "io/gobridge/mqtt/session/",
			"io/gobridge/mqtt/plan/", "io/gobridge/mqtt/engine/");

	/**
	 * Limits the wait for the warm-up, which writes temporary files to a disk that may
	 * hang.
	 */
	private static final long MAX_SECONDS = 10;

	private static final String SUFFIX = ".class";

	private static final Map<String, CompletableFuture<Void>> steps = new ConcurrentHashMap<>();

	private WarmUp() {
	}

	/**
	 * Starts the warm-up steps that have not run in this process yet, and returns at
	 * once.
	 * @return completes when all code that the session needs is loaded
	 */
	static CompletableFuture<Void> begin(EngineSettings settings) {
		SessionSettings session = settings.session();
		CompletableFuture<Void> classes = once("classes", () -> {
			attempt(WarmUp::loadClasses);
			attempt(() -> DialWarmUp
				.run(ConnectRequest.of(session, session.addresses().get(0), ProtocolVersion.MQTT_5, false)));
			Rehearsal.run(settings, Path.of(System.getProperty("java.io.tmpdir")));
		});
		boolean tls = session.addresses().stream().anyMatch((address) -> BrokerAddress.parse(address).tls());
		return tls ? CompletableFuture.allOf(classes, once("tls", WarmUp::beginHandshake)) : classes;
	}

	/**
	 * Delays a standby's start until the warm-up is done, since a deployment stops the
	 * old process as soon as the new one is ready. A takeover does not wait for the
	 * warm-up, and a failed warm-up only makes the takeover slower.
	 */
	static void await(EngineSettings settings) {
		begin(settings).exceptionally((failure) -> null).completeOnTimeout(null, MAX_SECONDS, TimeUnit.SECONDS).join();
	}

	private static CompletableFuture<Void> once(String name, Step step) {
		return steps.computeIfAbsent(name, (absent) -> CompletableFuture.runAsync(() -> attempt(step),
				(task) -> Threads.start("gobridge-mqtt-warm-up", null, task)));
	}

	private static void loadClasses() throws IOException {
		ClassLoader loader = WarmUp.class.getClassLoader();
		PathMatchingResourcePatternResolver resolver = new PathMatchingResourcePatternResolver(loader);
		for (String root : PACKAGES) {
			for (Resource resource : resolver.getResources("classpath*:" + root + "**/*" + SUFFIX)) {
				String url = resource.getURL().toString();
				String name = url.substring(url.lastIndexOf(root), url.length() - SUFFIX.length()).replace('/', '.');
				// Asking for members links a class, but does not initialize it.
				attempt(() -> Class.forName(name, false, loader).getDeclaredConstructors());
			}
		}
	}

	/** Loads the TLS classes by writing a ClientHello to a buffer in memory. */
	private static void beginHandshake() throws IOException, GeneralSecurityException {
		SSLContext context = SSLContext.getInstance("TLS");
		context.init(null, new TrustManager[0], null);
		SSLEngine engine = context.createSSLEngine();
		engine.setUseClientMode(true);
		engine.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
	}

	private static void attempt(Step step) {
		try {
			step.run();
		}
		catch (Exception | LinkageError ex) {
			// Harmless, as when a class needs an absent optional library. The takeover
			// loads any missing class on demand.
			logger.trace("A step of the warm-up failed", ex);
		}
	}

	private interface Step {

		void run() throws Exception;

	}

}
