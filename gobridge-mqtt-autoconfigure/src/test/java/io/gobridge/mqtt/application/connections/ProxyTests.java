package io.gobridge.mqtt.application.connections;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;

import javax.net.SocketFactory;
import javax.net.ssl.SSLSocketFactory;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.ScriptedProxy;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.broker.Tinyproxy;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;

import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Sessions that reach the broker through a proxy.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
@Tag("slow")
class ProxyTests {

	private static final String HOST = ScriptedProxy.HIDDEN_HOST;

	private static TestCertificates certificates;

	private static MosquittoBroker broker;

	private static MosquittoBroker webSocketBroker;

	private final Properties systemProperties = (Properties) System.getProperties().clone();

	@BeforeAll
	static void startBrokers(@TempDir Path folder) {
		certificates = TestCertificates.in(folder);
		TestCertificates.Issued certificate = certificates.issue("broker", HOST);
		broker = MosquittoBroker.builder().webSocketListener().tlsListener(certificate).start();
		webSocketBroker = MosquittoBroker.builder().tlsListener(certificate, "protocol websockets").start();
	}

	@AfterAll
	static void stopBrokers() {
		broker.close();
		webSocketBroker.close();
	}

	@AfterEach
	void restoreSystemProperties() {
		System.setProperties(this.systemProperties);
	}

	@ParameterizedTest
	@CsvSource({ "http, mqtt", "http, mqtts", "http, ws", "http, wss", "socks5, mqtt", "socks5, mqtts", "socks5, ws",
			"socks5, wss" })
	void theProxyResolvesTheName(String protocol, String scheme) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.requiring("anna:pä:ss")) {
			assertConnects(application(scheme, "proxy.url=" + proxy.url(protocol), "proxy.username=anna",
					"proxy.password=pä:ss"));
			assertThat(proxy.requests()).containsExactly(protocol + " anna:pä:ss@" + HOST + ":" + port(scheme));
		}
	}

	@ParameterizedTest
	@CsvSource({ "http, [::1], [::1]", "socks5, [::1], [0:0:0:0:0:0:0:1]", "socks5, 127.0.0.1, 127.0.0.1" })
	void anIpAddressIsSentToTheProxyAsAnAddress(String protocol, String host, String requested) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run()) {
			assertConnects(application("mqtt", "url=mqtt://" + host + ":" + broker.port(),
					"proxy.url=" + proxy.url(protocol)));
			assertThat(proxy.requests()).containsExactly(protocol + " " + requested + ":" + broker.port());
		}
	}

	@Test
	@Tag("smoke")
	void tlsVerifiesTheBroker() throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run()) {
			assertThat(failure(application("mqtts", "url=mqtts://other.invalid:" + broker.tlsPort(),
					"proxy.url=" + proxy.url("http"))))
				.contains("TLS handshake failed", "other.invalid");
		}
	}

	@ParameterizedTest
	@CsvSource({ "https.proxy, mqtts, http", "https.proxy, mqtt, http", "http.proxy, ws, http", "http.proxy, wss, http",
			"socksProxy, mqtts, socks5" })
	void systemUsesTheSettingsOfTheJvm(String setting, String scheme, String protocol) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.requiring("anna:secret")) {
			System.setProperty(setting + "Host", "127.0.0.1");
			System.setProperty(setting + "Port", Integer.toString(proxy.port()));
			assertConnects(application(scheme, "proxy.url=system", "proxy.username=anna", "proxy.password=secret"));
			assertThat(proxy.requests()).containsExactly(protocol + " anna:secret@" + HOST + ":" + port(scheme));
		}
	}

	@Test
	void systemLeavesOutTheHostsThatTheJvmExempts() throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run()) {
			System.setProperty("https.proxyHost", "127.0.0.1");
			System.setProperty("https.proxyPort", Integer.toString(proxy.port()));
			assertConnects(application("mqtt", "url=" + broker.url(), "proxy.url=system"));
			assertThat(proxy.requests()).isEmpty();
		}
	}

	@ParameterizedTest
	@CsvSource({ "mqtt, false", "ws, false", "mqtts, false", "wss, false", "mqtts, true" })
	void aSocketFactoryOfACustomizerGetsANameThatIsUnknownHere(String scheme, boolean tlsFactory) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run()) {
			SocketFactory sockets = tlsFactory ? tlsSockets(proxy) : plainSockets(proxy);
			assertConnects(application(scheme).withBean(MqttConnectionOptionsCustomizer.class,
					() -> (session, options) -> options.setSocketFactory(sockets)));
			assertThat(proxy.requests()).containsExactly("socks5 " + HOST + ":" + port(scheme));
		}
	}

	@ParameterizedTest
	@CsvSource({ "http, HTTP status 407", "socks5, SOCKS status 1" })
	void aRefusalNamesProxyAndStatusButNotThePassword(String protocol, String status, CapturedOutput output)
			throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.requiring("anna:secret")) {
			String failure = failure(application("mqtts", "proxy.url=" + proxy.url(protocol), "proxy.username=anna",
					"proxy.password=mistyped"));
			assertThat(failure).contains(proxy.url(protocol), status).doesNotContain("mistyped");
			assertThat(output).contains("gobridge.mqtt.proxy.password").doesNotContain("mistyped");
		}
	}

	@Test
	void aSocksProxyThatWantsCredentialsSaysSo(CapturedOutput output) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.requiring("anna:secret")) {
			assertThat(failure(application("mqtt", "proxy.url=" + proxy.url("socks5")))).contains("SOCKS status 255");
			assertThat(output).contains("gobridge.mqtt.proxy.username");
		}
	}

	@Test
	void refusalsOfARealProxyNameTheRemedy(CapturedOutput output) {
		try (Tinyproxy proxy = Tinyproxy.run("BasicAuth anna secret", "ConnectPort 443")) {
			ApplicationContextRunner anonymous = application("mqtt", "url=" + broker.url(), "proxy.url=" + proxy.url());
			assertThat(failure(anonymous)).contains(proxy.url(), "HTTP status 407");
			assertThat(failure(anonymous.withPropertyValues("gobridge.mqtt.proxy.username=anna",
					"gobridge.mqtt.proxy.password=secret")))
				.contains(proxy.url(), "HTTP status 403");
			assertThat(output).contains("gobridge.mqtt.proxy.username", "allow only port 443");
		}
	}

	@ParameterizedTest
	@CsvSource({ "http, does not speak HTTP", "socks5, does not speak SOCKS5" })
	void anotherProtocolIsRecognized(String protocol, String expected) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run().answering("SSH-2.0-x\r\n".getBytes(StandardCharsets.UTF_8))) {
			assertThat(failure(application("mqtt", "proxy.url=" + proxy.url(protocol)))).contains(expected);
		}
	}

	@Test
	void aSilentProxyIsNamedWhenTheAttemptTimesOut(CapturedOutput output) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run().answering()) {
			application("mqtt", "proxy.url=" + proxy.url("http"), "session.fail-fast=false",
					"session.connect-timeout=300ms", "reconnect.initial-delay=10ms")
				.run((context) -> await()
					.untilAsserted(() -> assertThat(output).contains(proxy.url("http") + " opened no tunnel")));
		}
	}

	@Test
	void aProxyThatCannotReachTheBrokerIsTriedAgain(CapturedOutput output) throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run().answering(new byte[] { 5, 0, 5, 5 })) {
			application("mqtt", "proxy.url=" + proxy.url("socks5"), "session.fail-fast=false",
					"reconnect.initial-delay=10ms")
				.run((context) -> {
					await().untilAsserted(() -> assertThat(output).contains("SOCKS status 5 (connection refused)"));
					proxy.answering((byte[]) null);
					awaitActive(context);
				});
		}
	}

	@Test
	void aProxyThatIsDownIsNotTakenForTheBroker(CapturedOutput output) {
		String url = "http://127.0.0.1:" + Ports.free();
		application("mqtt", "proxy.url=" + url, "session.fail-fast=false")
			.run((context) -> await().untilAsserted(() -> assertThat(output)
				.contains("The proxy " + url + " cannot be reached", "Check that the proxy is running")
				.doesNotContain("that the broker is running")));
	}

	@Test
	void credentialsForALoopbackBrokerDoNotCrossTheNetworkToAProxy() {
		assertThat(failure(application("mqtt", "url=" + broker.url(), "username=anna", "password=secret",
				"proxy.url=http://proxy.invalid:3128")))
			.contains("in plain text to the proxy http://proxy.invalid:3128", "allow-plaintext-credentials");
	}

	@Test
	void aSessionWithItsOwnProxyInheritsNoCredentials() throws IOException {
		try (ScriptedProxy common = ScriptedProxy.run(); ScriptedProxy own = ScriptedProxy.run()) {
			String url = "mqtt://" + HOST + ":" + broker.port();
			application("mqtt", "proxy.url=" + common.url("http"), "proxy.username=anna", "proxy.password=secret",
					"sessions.same.url=" + url, "sessions.own.url=" + url, "sessions.own.proxy.url=" + own.url("http"),
					"sessions.direct.url=" + broker.url(), "sessions.direct.proxy.url=")
				.run((context) -> assertThat(context).hasNotFailed());
			String target = HOST + ":" + broker.port();
			assertThat(common.requests()).containsExactly("http anna:secret@" + target, "http anna:secret@" + target);
			assertThat(own.requests()).containsExactly("http " + target);
		}
	}

	@Test
	void aLostTunnelNamesTheProxy(CapturedOutput output) throws IOException {
		ScriptedProxy proxy = ScriptedProxy.run();
		application("mqtt", "proxy.url=" + proxy.url("http")).run((context) -> {
			proxy.close();
			await().untilAsserted(
					() -> assertThat(output).contains("or the proxy " + proxy.url("http") + " ended the tunnel"));
		});
	}

	@Test
	void connectionDetailsOfTheApplicationUseTheProxy() throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run()) {
			assertConnects(application("mqtt", "proxy.url=" + proxy.url("http")).withBean(MqttConnectionDetails.class,
					() -> () -> List.of(broker.url())));
			assertThat(proxy.requests()).containsExactly("http 127.0.0.1:" + broker.port());
		}
	}

	@Test
	void aRetiredSessionIsEndedThroughTheProxy() throws IOException {
		try (ScriptedProxy proxy = ScriptedProxy.run()) {
			PlainClient.connect(broker.port(), "retired", false).close();
			application("mqtt", "proxy.url=" + proxy.url("socks5"), "router.unmatched-grace=50ms",
					"retired[0].client-id=retired", "retired[0].discard-messages=true")
				.run((context) -> await()
					.untilAsserted(() -> assertThat(context.getBean(Retirements.class).statuses()).singleElement()
						.satisfies((status) -> assertThat(status.state()).isEqualTo(RetirementState.ENDED))));
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			proxy.url=http://anna:mistyped@proxy:3128                 | proxy.username and proxy.password
			proxy.url=proxy:3128                                      | http://host:3128
			proxy.url=https://proxy:3128                              | Use its http port
			proxy.url=socks4://proxy                                  | socks5://host:1080
			proxy.url=http://proxy:99999                              | 1 to 65535
			proxy.username=anna                                       | gobridge.mqtt.proxy.url: is missing
			proxy.url=system proxy.password=mistyped                  | without proxy.username
			proxy.url=http://proxy proxy.username=anna:mistyped       | has a colon
			ssl.alpn=mqtt                                             | without TLS
			""")
	void unusableSettingsFailTheStart(String settings, String expected) {
		assertThat(failure(application("mqtt", settings.split(" ")))).contains(expected).doesNotContain("mistyped");
	}

	private static void assertConnects(ApplicationContextRunner application) {
		application.run((context) -> {
			assertThat(context).hasNotFailed();
			assertThat(context.getBean(MqttTemplate.class).publish("proxied", "through"))
				.succeedsWithin(Duration.ofSeconds(60));
		});
	}

	/**
	 * Expects the start to fail, and returns the messages of the exception and all its
	 * causes.
	 */
	private static String failure(ApplicationContextRunner application) {
		StringBuilder messages = new StringBuilder();
		application.run((context) -> {
			assertThat(context).hasFailed();
			for (Throwable cause = context.getStartupFailure(); cause != null; cause = cause.getCause()) {
				messages.append(cause.getMessage()).append('\n');
			}
		});
		return messages.toString();
	}

	private static ApplicationContextRunner application(String scheme, String... settings) {
		boolean tls = scheme.equals("mqtts") || scheme.equals("wss");
		return TestApplication.runner(SslAutoConfiguration.class)
			.withPropertyValues("spring.application.name=" + UUID.randomUUID(), "gobridge.mqtt.session.fail-fast=true",
					"gobridge.mqtt.url=" + scheme + "://" + HOST + ":" + port(scheme),
					"spring.ssl.bundle.pem.mqtt.truststore.certificate=file:" + certificates.authority())
			.withPropertyValues(tls ? new String[] { "gobridge.mqtt.ssl.bundle=mqtt" } : new String[0])
			.withPropertyValues(Stream.of(settings).map("gobridge.mqtt."::concat).toArray(String[]::new));
	}

	private static int port(String scheme) {
		return switch (scheme) {
			case "mqtt" -> broker.port();
			case "mqtts" -> broker.tlsPort();
			case "ws" -> broker.webSocketPort();
			default -> webSocketBroker.tlsPort();
		};
	}

	private static SocketFactory plainSockets(ScriptedProxy proxy) throws IOException {
		SocketFactory factory = Mockito.mock(SocketFactory.class);
		Mockito.when(factory.createSocket()).then((call) -> socksSocket(proxy));
		return factory;
	}

	/**
	 * Returns a TLS socket factory whose unconnected sockets are plain SOCKS sockets
	 * through the proxy. TLS is layered on top of them afterwards.
	 */
	private static SocketFactory tlsSockets(ScriptedProxy proxy) throws IOException {
		SSLSocketFactory trusting = SslBundle
			.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate("file:" + certificates.authority())))
			.createSslContext()
			.getSocketFactory();
		SSLSocketFactory factory = Mockito.mock(SSLSocketFactory.class, AdditionalAnswers.delegatesTo(trusting));
		Mockito.doAnswer((call) -> socksSocket(proxy)).when(factory).createSocket();
		return factory;
	}

	private static Socket socksSocket(ScriptedProxy proxy) {
		return new Socket(new Proxy(Proxy.Type.SOCKS, new InetSocketAddress("127.0.0.1", proxy.port())));
	}

}
