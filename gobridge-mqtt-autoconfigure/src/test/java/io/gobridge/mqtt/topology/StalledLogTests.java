package io.gobridge.mqtt.topology;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.runtime.WireThreads;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests an application whose log blocks, as when nobody reads standard output. */
@EnabledIfMosquitto
@Tag("slow")
class StalledLogTests extends SiteFixture {

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private static final int USUAL_LOOP_THREADS = 8;

	@AutoClose
	private final MosquittoBroker healthy = MosquittoBroker.run();

	@AutoClose
	private final MosquittoBroker failing = MosquittoBroker.run();

	private final Set<Thread> blockedLoops = ConcurrentHashMap.newKeySet();

	@ParameterizedTest
	@CsvSource({ "resilient,embedded,30", "replicated,jdbc,30", "resilient,embedded,200" })
	void aSessionPublishesDurablyWhileOthersCannotLogTheLossOfTheirBroker(String preset, String outbox, int others) {
		site("healthy", this.healthy.url());
		for (int i = 0; i < others; i++) {
			site("failing-" + i, this.failing.url());
		}
		RunningTopology instance = subscribed(
				start(with(preset), "topology.max-sessions=201", "publish.outbox.store=" + outbox),
				this.sites.keySet().toArray(String[]::new));
		Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
		BlockingAppender appender = new BlockingAppender();
		appender.start();
		root.addAppender(appender);
		try {
			this.failing.close();
			await().atMost(PATIENCE).until(() -> this.blockedLoops.size() >= USUAL_LOOP_THREADS);
			publish(instance);
			await().atMost(PATIENCE).until(() -> this.blockedLoops.size() >= others);
			publish(instance);
		}
		finally {
			root.detachAppender(appender);
			this.gate.complete(null);
		}
		await().atMost(PATIENCE).until(() -> {
			publish(instance);
			return this.blockedLoops.stream().filter(Thread::isAlive).count() <= USUAL_LOOP_THREADS;
		});
	}

	/** Uses a topic that has a subscriber, or this session would log a warning too. */
	private static void publish(RunningTopology instance) {
		assertThat(manager(instance).template("healthy").publishDurably("t/1", "1").published())
			.succeedsWithin(PATIENCE);
	}

	private final class BlockingAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

		@Override
		protected void append(ILoggingEvent event) {
			if (WireThreads.isCurrent()) {
				StalledLogTests.this.blockedLoops.add(Thread.currentThread());
			}
			StalledLogTests.this.gate.join();
		}

	}

}
