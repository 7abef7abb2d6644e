package io.gobridge.mqtt.comparison;

import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

/** The bean whose methods a handler calls for inner transactions and listeners. */
class Services {

	@Transactional
	void required(Work work) throws Exception {
		work.run();
	}

	@Transactional(propagation = Propagation.REQUIRES_NEW)
	void requiresNew(Work work) throws Exception {
		work.run();
	}

	@Transactional(propagation = Propagation.NESTED)
	void nested(Work work) throws Exception {
		work.run();
	}

	@Transactional(propagation = Propagation.SUPPORTS)
	void supports(Work work) throws Exception {
		work.run();
	}

	@Transactional(propagation = Propagation.NOT_SUPPORTED)
	void notSupported(Work work) throws Exception {
		work.run();
	}

	@Transactional(propagation = Propagation.MANDATORY)
	void mandatory(Work work) throws Exception {
		work.run();
	}

	@Transactional(propagation = Propagation.NEVER)
	void never(Work work) throws Exception {
		work.run();
	}

	@Transactional(rollbackFor = Exception.class)
	void rollingBack(Work work) throws Exception {
		work.run();
	}

	@TransactionalEventListener
	void afterCommit(Work event) throws Exception {
		event.run();
	}

	interface Work {

		void run() throws Exception;

	}

}
