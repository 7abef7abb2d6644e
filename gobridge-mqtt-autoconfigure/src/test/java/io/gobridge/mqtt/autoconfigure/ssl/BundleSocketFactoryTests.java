package io.gobridge.mqtt.autoconfigure.ssl;

import java.io.IOException;
import java.util.Set;

import javax.net.ssl.SSLSocket;

import io.gobridge.mqtt.session.InvalidSettingException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link BundleSocketFactory}.
 */
class BundleSocketFactoryTests {

	@Test
	void theOptionsOfABundleApply() throws IOException {
		String cipher = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384";
		SslBundle bundle = SslBundle.of(SslStoreBundle.NONE, SslBundleKey.NONE,
				SslOptions.of(Set.of(cipher), Set.of("TLSv1.2")));
		try (SSLSocket socket = (SSLSocket) new BundleSocketFactory(bundle, "mine").createSocket()) {
			assertThat(socket.getEnabledProtocols()).containsExactly("TLSv1.2");
			assertThat(socket.getEnabledCipherSuites()).containsExactly(cipher);
		}
	}

	@Test
	void withoutOptionsTheContextDecides() throws IOException {
		SslBundle bundle = SslBundle.of(SslStoreBundle.NONE);
		try (SSLSocket socket = (SSLSocket) new BundleSocketFactory(bundle, "mine").createSocket()) {
			assertThat(socket.getEnabledProtocols()).contains("TLSv1.3", "TLSv1.2");
		}
	}

	@Test
	void anOptionThatJavaDoesNotHaveIsNamed() {
		assertThatExceptionOfType(InvalidSettingException.class).isThrownBy(() -> factory(null, "TLSv9"))
			.satisfies((ex) -> {
				assertThat(ex.key()).isEqualTo("ssl.bundle");
				assertThat(ex.reason()).contains("'mine'", "options.enabled-protocols", "'TLSv9'");
				assertThat(ex.remedy()).contains("spring.ssl.bundle.*.mine.options.enabled-protocols", "TLSv1.3");
			});
		assertThatExceptionOfType(InvalidSettingException.class).isThrownBy(() -> factory("TLS_NOTHING", "TLSv1.3"))
			.satisfies((ex) -> {
				assertThat(ex.reason()).contains("options.ciphers", "'TLS_NOTHING'");
				assertThat(ex.remedy()).contains("TLS_AES_256_GCM_SHA384");
			});
	}

	private static BundleSocketFactory factory(@Nullable String cipher, String protocol) {
		return new BundleSocketFactory(SslBundle.of(SslStoreBundle.NONE, SslBundleKey.NONE,
				SslOptions.of((cipher != null) ? Set.of(cipher) : null, Set.of(protocol))), "mine");
	}

}
