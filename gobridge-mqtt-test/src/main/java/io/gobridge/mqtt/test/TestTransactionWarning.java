package io.gobridge.mqtt.test;

import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.transaction.TransactionSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Warns once if a test sends a message from within its own transaction. */
final class TestTransactionWarning {

	private static final Logger logger = LoggerFactory.getLogger(TestTransactionWarning.class);

	private final AtomicBoolean warned = new AtomicBoolean();

	void check() {
		if (TransactionSupport.PRESENT && TransactionSynchronizationManager.isActualTransactionActive()
				&& this.warned.compareAndSet(false, true)) {
			logger.warn("Handlers run on other threads, outside this test's transaction. They cannot see its rows, and "
					+ "their own rows outlast its rollback. Remove @Transactional from the test, and delete its rows "
					+ "afterwards. See docs/testing.md#with-a-database");
		}
	}

}
