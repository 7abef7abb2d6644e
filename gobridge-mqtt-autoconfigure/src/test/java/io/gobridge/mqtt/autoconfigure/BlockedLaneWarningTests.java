package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.gobridge.mqtt.router.lane.LaneTurns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the warning about {@code max-busy-lanes} on its real timer. */
@Tag("slow")
class BlockedLaneWarningTests {

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	@Test
	void aWarningThatBlocksInTheLogDoesNotStopTheTimerOfTheJdk() {
		CompletableFuture<Void> warned = new CompletableFuture<>();
		CompletableFuture<Void> over = new CompletableFuture<>();
		AppenderBase<ILoggingEvent> blocking = new AppenderBase<>() {

			@Override
			protected void append(ILoggingEvent event) {
				warned.complete(null);
				over.join();
			}

		};
		Logger logger = (Logger) LoggerFactory.getLogger(LaneTurns.class);
		blocking.start();
		logger.addAppender(blocking);
		try {
			Executor lanes = SettingsFactory.turns(1, false)
				.newShare("busy")
				.beside((task) -> new Thread(task).start());
			lanes.execute(over::join);
			lanes.execute(over::join);
			assertThat(warned).succeedsWithin(PATIENCE);
			assertThat(new CompletableFuture<>().completeOnTimeout(true, 1, TimeUnit.MILLISECONDS))
				.succeedsWithin(PATIENCE);
		}
		finally {
			logger.detachAppender(blocking);
			over.complete(null);
		}
	}

}
