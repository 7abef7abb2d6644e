package io.gobridge.mqtt.store;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

import io.gobridge.mqtt.runtime.ThreadShortage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class StoreThreadsTests {

	@AfterEach
	void clearInterrupt() {
		Thread.interrupted();
	}

	@RepeatedTest(10)
	void anInterruptedCallerGetsTheOutcomeOfACallThatHasAThread() {
		Thread.currentThread().interrupt();

		assertThat(StoreThreads.<String>callDetached(() -> "stored")).isEqualTo("stored");
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void anInterruptedCallerDoesNotWaitForARefusedThread() {
		try (ThreadShortage shortage = new ThreadShortage()) {
			shortage.begin();
			Thread.currentThread().interrupt();

			assertThatExceptionOfType(StoreException.class).isThrownBy(() -> StoreThreads.callDetached(() -> "stored"))
				.withMessageContaining("got no thread");
		}
	}

}
