package io.gobridge.mqtt.comparison;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.springframework.transaction.annotation.Transactional;

/**
 * The handler methods, which all cases share. Each passes its payloads to the run that
 * they name.
 */
class Handlers {

	private final Map<Integer, Run> runs = new ConcurrentHashMap<>();

	Map<Integer, Run> runs() {
		return this.runs;
	}

	void plain(Payload payload) throws Exception {
		plainBatch(List.of(payload));
	}

	@Transactional
	void transactional(Payload payload) throws Exception {
		plain(payload);
	}

	@Transactional(rollbackFor = Exception.class)
	void rollingBack(Payload payload) throws Exception {
		plain(payload);
	}

	void plainBatch(List<Payload> payloads) throws Exception {
		this.runs.get(payloads.getFirst().getRun()).handle(payloads);
	}

	@Transactional
	void transactionalBatch(List<Payload> payloads) throws Exception {
		plainBatch(payloads);
	}

	@Transactional(rollbackFor = Exception.class)
	void rollingBackBatch(List<Payload> payloads) throws Exception {
		plainBatch(payloads);
	}

}
