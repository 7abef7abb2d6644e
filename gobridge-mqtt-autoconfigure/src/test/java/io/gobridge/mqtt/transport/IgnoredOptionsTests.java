package io.gobridge.mqtt.transport;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an option which a customizer sets either applies, or is named in a warning.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
class IgnoredOptionsTests {

	private static final String CIPHERS = "com.ibm.ssl.enabledCipherSuites";

	private static final String SUITE = "TLS_CHACHA20_POLY1305_SHA256";

	private static final String WARNING = "ignores what an MqttConnectionOptionsCustomizer has set: ";

	@SuppressWarnings("NullAway.Init")
	private static MosquittoBroker broker;

	@SuppressWarnings("NullAway.Init")
	private static TestCertificates certificates;

	private final AtomicReference<String> negotiated = new AtomicReference<>("");

	@BeforeAll
	static void startBroker(@TempDir Path folder) {
		certificates = TestCertificates.in(folder);
		broker = MosquittoBroker.builder().tlsListener(certificates.issue("broker", "127.0.0.1")).start();
	}

	@AfterAll
	static void stopBroker() {
		broker.close();
	}

	@Test
	void theCipherListOfTheSslPropertiesApplies(CapturedOutput output) {
		connectWithCiphers(overTls(), SUITE);
		assertThat(this.negotiated).hasValue(SUITE);
		assertThat(output).doesNotContain(WARNING);
	}

	@Test
	void besideASocketFactoryOnlyTheCipherListApplies(CapturedOutput output) throws Exception {
		connectWithCiphers(overTls().tls(TlsConnectionTests.trusting(certificates), true), SUITE);
		assertThat(this.negotiated).hasValue(SUITE);
		assertThat(output).contains(WARNING + "[com.ibm.ssl.trustStore, com.ibm.ssl.trustStorePassword]")
			.doesNotContain(TestCertificates.PASSWORD);
	}

	@Test
	void aCipherSuiteThatTheJdkLacksIsNamedAndTheOthersApply(CapturedOutput output) {
		connectWithCiphers(overTls(), "TLS_UNKNOWN, " + SUITE);
		assertThat(this.negotiated).hasValue(SUITE);
		assertThat(output).contains(WARNING + "[TLS_UNKNOWN] in " + CIPHERS);
	}

	@Test
	void aCipherListOfWhichTheJdkSupportsNothingIsNamedAndLeftOut(CapturedOutput output) {
		connectWithCiphers(overTls(), "TLS_UNKNOWN");
		assertThat(this.negotiated.get()).startsWith("TLS_AES_");
		assertThat(output).containsOnlyOnce(WARNING + "[TLS_UNKNOWN] in " + CIPHERS);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			MQTT_5     | ''
			MQTT_3_1_1 | setAuthData setAuthMethod setReceiveMaximum setRequestProblemInfo \
			setRequestResponseInfo setSessionExpiryInterval setUserProperties setWillMessageProperties
			""")
	void eachSetterWithoutAnEffectIsNamedOnceAndNoOther(ProtocolVersion protocol, String ofMqtt5, CapturedOutput output)
			throws Exception {
		try (ScriptedBroker scripted = ScriptedBroker.run();
				WireFixture wire = new WireFixture((session, options) -> ConnectOptionsPacketTests.CASES.entrySet()
					.stream()
					.filter((each) -> !each.getKey().contains(" "))
					.forEach((each) -> each.getValue().accept(options)))) {
			for (int i = 0; i < 2; i++) {
				wire.connect(Requests.to(scripted.url()).protocol(protocol).durable("me").build(),
						new RecordingListener());
				scripted.accept();
			}
		}
		List<String> named = output.getAll()
			.lines()
			.filter((line) -> line.contains(WARNING))
			.flatMap((line) -> Pattern.compile("set[A-Z]\\w+").matcher(line).results().map(MatchResult::group))
			.toList();
		assertThat(named).containsExactlyInAnyOrder(("setAutomaticReconnect setAutomaticReconnectDelay "
				+ "setCustomWebSocketHeaders setExecutorServiceTimeout setHttpsHostnameVerificationEnabled "
				+ "setMaxReconnectDelay setSSLHostnameVerifier setSSLProperties setSendReasonMessages setServerURIs "
				+ "setTopicAliasMaximum setUseSubscriptionIdentifiers " + ofMqtt5)
			.split(" "));
	}

	private static Requests.Builder overTls() {
		return Requests.to("mqtts://127.0.0.1:" + broker.tlsPort());
	}

	/** Connects twice, so that a repeated warning shows. */
	private void connectWithCiphers(Requests.Builder request, String ciphers) {
		Properties properties = new Properties();
		properties.putAll(Map.of(CIPHERS, ciphers, "com.ibm.ssl.trustStore", certificates.trustStore().toString(),
				"com.ibm.ssl.trustStorePassword", TestCertificates.PASSWORD));
		try (WireFixture wire = new WireFixture((session, options) -> {
			options.setSSLProperties(properties);
			options.setSSLHostnameVerifier((host, tls) -> {
				this.negotiated.set(tls.getCipherSuite());
				return true;
			});
		})) {
			wire.connected(request.build(), new RecordingListener());
			wire.connected(request.build(), new RecordingListener());
		}
	}

}
