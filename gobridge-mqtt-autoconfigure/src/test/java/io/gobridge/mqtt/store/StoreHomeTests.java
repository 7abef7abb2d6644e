package io.gobridge.mqtt.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.harness.DataSources;
import io.gobridge.mqtt.runtime.ThreadShortage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests callers that give up waiting for another thread to reach a store's database. */
class StoreHomeTests {

	private final AtomicInteger borrowed = new AtomicInteger();

	private final DataSource source = DataSources.counting(DatabaseKind.H2.createEmpty(), this.borrowed);

	private final List<Runnable> queue = new ArrayList<>();

	private final JdbcStore store = new JdbcStore(this.source, this.queue::add);

	@Test
	@Tag("slow")
	void workThatTimedOutInTheQueueDoesNotWaitForAConnection() {
		this.store.home().ask();
		assertThatExceptionOfType(StoreException.class)
			.isThrownBy(() -> this.store.home().write((sql) -> sql.execute("SELECT 1")));
		this.queue.forEach(Runnable::run);
		assertThat(this.borrowed).hasValue(0);
	}

	@Test
	void anInterruptEndsACallThatGetsNoThread() {
		FutureTask<Boolean> call = new FutureTask<>(() -> {
			assertThatExceptionOfType(StoreException.class).isThrownBy(() -> this.store.call((sql) -> true));
			return Thread.interrupted();
		});
		try (ThreadShortage shortage = new ThreadShortage()) {
			shortage.begin();
			Thread caller = new Thread(call);
			caller.start();
			shortage.awaitRetries();
			caller.interrupt();
			assertThat(call).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
		}
	}

}
