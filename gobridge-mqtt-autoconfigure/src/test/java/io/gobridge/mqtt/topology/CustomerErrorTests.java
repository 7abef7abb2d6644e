package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedProxy;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.session.SessionError;
import io.gobridge.mqtt.session.SessionSnapshot;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.system.CapturedOutput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a connection test and a provided session tell the customer in the same plain
 * sentence why the connection fails, while operators get the technical text.
 */
@Tag("slow")
@EnabledIfMosquitto
class CustomerErrorTests extends SiteFixture {

	private static final String LOGIN = "The broker refused the login: the user name or password is wrong, "
			+ "or this client is not allowed.";

	private RunningTopology instance;

	/** Returns the error that operators see. */
	private String assertCustomerReads(String sentence, String url, Object... keysAndValues) {
		String name = "site-" + this.sites.size();
		site(name, url, keysAndValues);
		this.instance = (this.instance != null) ? this.instance : start();
		MqttTopologyManager manager = manager(this.instance);
		assertThat(ConnectionTrialTests.failure(manager.testConnection((keys) -> keys.putAll(this.sites.get(name)))))
			.isInstanceOf(SessionConnectException.class)
			.hasMessage(sentence);
		this.instance.refresh().join();
		SessionSnapshot snapshot = await().until(manager.session(name)::snapshot, (last) -> last.lastError() != null);
		assertThat(snapshot.lastError()).isEqualTo(sentence);
		assertThat(snapshot.errors()).extracting(SessionError::message).contains(sentence);
		MqttSessionParts parts = this.instance.bean(SessionEngines.class).get(name).parts();
		return (String) new MqttSessionHealthIndicator(parts, SessionClock.SYSTEM).health()
			.getDetails()
			.get("lastError");
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void aWrongPasswordIsARefusedLoginAndTheLogHasTheWholeText(String protocol, CapturedOutput log) {
		try (MosquittoBroker strict = MosquittoBroker.builder().user("north", "secret").start()) {
			assertThat(assertCustomerReads(LOGIN, strict.url(), "username", "north", "password", "hunter2",
					"session.protocol", protocol))
				.contains("0x87 Not authorized");
			assertThat(log).containsPattern("A connection test has failed.*0x87.*MqttCredentialsProvider")
				.doesNotContain("hunter2");
		}
	}

	@Test
	void eachFaultOfACertificateHasItsOwnSentence() throws IOException {
		TestCertificates certificates = TestCertificates.in(Files.createDirectory(this.directory.resolve("tls")));
		SslBundle trust = SslBundle.of(new PemSslStoreBundle(null,
				PemSslStoreDetails.forCertificate(certificates.authority().toUri().toString())));
		this.instance = start(application().bean(SslBundles.class, new DefaultSslBundleRegistry("own", trust)));
		try (MosquittoBroker valid = MosquittoBroker.builder()
			.tlsListener(certificates.issue("valid", "localhost"))
			.start();
				MosquittoBroker expired = MosquittoBroker.builder()
					.tlsListener(certificates.issueExpired("expired", "localhost"))
					.start()) {
			assertThat(assertCustomerReads("The broker's certificate is not signed by a trusted authority.",
					"mqtts://localhost:" + valid.tlsPort()))
				.contains("certification path");
			assertCustomerReads("The broker's certificate is for another host name.",
					"mqtts://127.0.0.1:" + valid.tlsPort(), "ssl.bundle", "own");
			assertCustomerReads("The broker's certificate has expired, or is not valid yet.",
					"mqtts://localhost:" + expired.tlsPort(), "ssl.bundle", "own");
			assertCustomerReads("The TLS handshake failed, as when the port does not use TLS, or the broker wants "
					+ "another client certificate.", "mqtts://localhost:" + valid.port());
		}
	}

	@Test
	void aRefusedPortAndASilentBrokerAreToldApart() {
		assertCustomerReads("Nothing accepts connections at the broker's host and port.",
				"mqtt://127.0.0.1:" + Ports.free());
		this.broker.respondWith(Responder.none());
		assertCustomerReads("The broker did not answer in time.", this.broker.url(), "session.connect-timeout", "1s");
	}

	@Test
	void aPortOfAnotherProtocolIsNamedAsSuch() throws IOException {
		try (ScriptedProxy web = answering("404 Not Found");
				ScriptedProxy guarded = answering("401 Unauthorized");
				MosquittoBroker plain = MosquittoBroker.run()) {
			assertCustomerReads("The server's answer is not valid MQTT, as when the port is meant for TLS, WebSocket "
					+ "or another protocol.", web.url("mqtt"));
			String noWebSocket = "The server does not offer MQTT over WebSocket at this port and path.";
			assertThat(assertCustomerReads(noWebSocket, web.url("ws"))).contains("404");
			assertCustomerReads(noWebSocket, "ws://127.0.0.1:" + plain.port());
			assertCustomerReads("The server refused access to the WebSocket address.", guarded.url("ws"));
		}
	}

	@Test
	void aFailureAtTheProxyIsNotBlamedOnTheBroker() throws IOException {
		String url = this.broker.url();
		try (ScriptedProxy guarded = ScriptedProxy.requiring("north:secret");
				ScriptedProxy strict = answering("403 Forbidden");
				ScriptedProxy cutOff = answering("502 Bad Gateway");
				ScriptedProxy silent = ScriptedProxy.run().answering()) {
			assertCustomerReads("The proxy cannot be reached.", url, "proxy.url", "http://127.0.0.1:" + Ports.free());
			assertCustomerReads("The proxy refused the login.", url, "proxy.url", guarded.url("socks5"));
			assertCustomerReads("The proxy does not allow connections to the broker's host and port.", url, "proxy.url",
					strict.url("http"));
			assertCustomerReads("The proxy speaks another protocol than its address says.", url, "proxy.url",
					strict.url("socks5"));
			String noTunnel = "The proxy did not open a connection to the broker.";
			assertThat(assertCustomerReads(noTunnel, url, "proxy.url", cutOff.url("http"))).contains("502");
			assertCustomerReads(noTunnel, url, "proxy.url", silent.url("http"), "session.connect-timeout", "1s");
		}
	}

	private static ScriptedProxy answering(String status) {
		return ScriptedProxy.run().answering(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			0x86 | The broker refused the user name or password.
			0x84 | The broker does not speak the version of MQTT that this connection needs.
			0x89 | The broker refused the connection (0x89 Server busy).
			""")
	void aRefusalIsExplainedByItsReasonCode(int code, String sentence) {
		this.broker.respondWith(Responder.connack(Packets.connack().reasonCode(code).build()));
		assertCustomerReads(sentence, this.broker.url(), "session.protocol", "5");
	}

	@Test
	void withReplicasACustomerReadsOneProblemWithoutAdviceForOperators() {
		try (MosquittoBroker strict = MosquittoBroker.builder().user("north", "secret").start()) {
			site("login", strict.url(), "username", "north", "password", "wrong");
			site("address", "mqtt://127.0.0.1:" + Ports.free());
			RunningTopology replica = subscribed(start(with("replicated")));
			Map.of("login", LOGIN, "address", "Nothing accepts connections at the broker's host and port.")
				.forEach((name, sentence) -> await()
					.untilAsserted(() -> assertThat(manager(replica).session(name).snapshot().degradations())
						.extracting(Degradation::text)
						.containsExactly(sentence + " The application keeps trying to connect.")));
			MqttEndpoint endpoint = FixedSessions
				.endpoint(List.of(replica.bean(SessionEngines.class).get("login").parts()), null, Show.NEVER);
			await().untilAsserted(() -> assertThat(JsonMapper.shared().writeValueAsString(endpoint.session("login")))
				.contains("PUBLISH_CONNECTION", "new connections to the broker fail", "publish.own-connection=false"));
		}
	}

}
