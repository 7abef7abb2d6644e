package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.List;

import io.gobridge.mqtt.route.MqttConversionException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RetryableFailuresTests {

	@Test
	void theNearestClassCountsAndElseTheCause() {
		RetryableFailures failures = new RetryableFailures(List.of(IOException.class), List.of(ConnectException.class));
		assertThat(failures.contains(new IllegalStateException())).isTrue();
		assertThat(failures.contains(new IOException())).isFalse();
		assertThat(failures.contains(new ConnectException())).isTrue();
		assertThat(failures.contains(new UncheckedIOException(new IOException()))).isFalse();
		assertThat(failures.contains(new UncheckedIOException(new ConnectException()))).isTrue();
		assertThat(failures.contains(new MqttConversionException("no"))).isFalse();
		IllegalStateException one = new IllegalStateException();
		one.initCause(new IllegalStateException(one));
		assertThat(failures.contains(one)).as("a ring of causes").isTrue();
	}

	@Test
	void whatCannotBeConvertedIsRetriedOnlyWhereThatIsSaid() {
		RetryableFailures failures = new RetryableFailures(List.of(), List.of(MqttConversionException.class));
		assertThat(failures.contains(new MqttConversionException("no"))).isTrue();
	}

}
