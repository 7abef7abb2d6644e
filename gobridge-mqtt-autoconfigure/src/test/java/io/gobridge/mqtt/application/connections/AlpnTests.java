package io.gobridge.mqtt.application.connections;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.stream.Stream;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

import io.gobridge.mqtt.broker.ScriptedProxy;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

/**
 * Tests which ALPN protocol names the client offers in the TLS handshake.
 */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
@Tag("slow")
class AlpnTests {

	private static final String AWS = "x-amzn-mqtt-ca";

	private static TestCertificates certificates;

	private static TestCertificates.Issued certificate;

	@BeforeAll
	static void issueCertificate(@TempDir Path folder) {
		certificates = TestCertificates.in(folder);
		certificate = certificates.issue("broker", "127.0.0.1");
	}

	@ParameterizedTest
	@CsvSource({ "x-amzn-mqtt-ca, x-amzn-mqtt-ca", "'mqtt, x-amzn-mqtt-ca', x-amzn-mqtt-ca", "'', ''" })
	void theConfiguredNamesAreOffered(String configured, String negotiated) throws IOException {
		try (SSLServerSocket listener = listen()) {
			application(listener, "ssl.alpn=" + configured).run((context) -> assertNegotiates(listener, negotiated));
		}
	}

	@Test
	void theConfiguredNamesAreOfferedThroughAProxy() throws IOException {
		try (SSLServerSocket listener = listen(); ScriptedProxy proxy = ScriptedProxy.run()) {
			application(listener, "ssl.alpn=" + AWS, "proxy.url=" + proxy.url("http"))
				.run((context) -> assertNegotiates(listener, AWS));
			assertThat(proxy.requests()).isNotEmpty();
		}
	}

	@Test
	void aRefusedNameIsLoggedWithThePropertyToCheck(CapturedOutput output) throws IOException {
		try (SSLServerSocket listener = listen()) {
			application(listener, "ssl.alpn=mqtt").run((context) -> {
				try (SSLSocket socket = (SSLSocket) listener.accept()) {
					assertThatIOException().isThrownBy(socket::startHandshake);
				}
				await().untilAsserted(() -> assertThat(output).contains("check gobridge.mqtt.ssl.alpn"));
			});
		}
	}

	@Test
	void anInvalidNameFailsTheStart() throws IOException {
		try (SSLServerSocket listener = listen()) {
			application(listener, "ssl.alpn=mqtt h2").run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("gobridge.mqtt.ssl.alpn: has 'mqtt h2'"));
		}
	}

	private static void assertNegotiates(SSLServerSocket listener, String expected) throws IOException {
		try (SSLSocket socket = (SSLSocket) listener.accept()) {
			assertThat(socket.getInputStream().read()).as("first byte of CONNECT").isEqualTo(0x10);
			assertThat(socket.getApplicationProtocol()).isEqualTo(expected);
		}
	}

	private static SSLServerSocket listen() throws IOException {
		PemSslStoreDetails keys = PemSslStoreDetails.forCertificate("file:" + certificate.certificate())
			.withPrivateKey("file:" + certificate.key());
		SSLServerSocket listener = (SSLServerSocket) SslBundle.of(new PemSslStoreBundle(keys, null))
			.createSslContext()
			.getServerSocketFactory()
			.createServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
		SSLParameters parameters = listener.getSSLParameters();
		parameters.setApplicationProtocols(new String[] { AWS });
		listener.setSSLParameters(parameters);
		return listener;
	}

	private static ApplicationContextRunner application(SSLServerSocket listener, String... settings) {
		return TestApplication.runner(SslAutoConfiguration.class)
			.withPropertyValues("spring.application.name=alpn", "gobridge.mqtt.ssl.bundle=mqtt",
					"gobridge.mqtt.url=mqtts://127.0.0.1:" + listener.getLocalPort(),
					"spring.ssl.bundle.pem.mqtt.truststore.certificate=file:" + certificates.authority())
			.withPropertyValues(Stream.of(settings).map("gobridge.mqtt."::concat).toArray(String[]::new));
	}

}
