package io.gobridge.mqtt.test;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

import io.gobridge.mqtt.deduplication.HandlerTransaction;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Key;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.transaction.RouteTransaction;

/**
 * Keeps de-duplication keys in memory, so that a test needs neither their table nor a
 * database. If the context has a transaction manager, handlers run in its transactions as
 * in production.
 */
final class TestMessageKeys implements MessageKeys.Factory {

	private static final String MANAGER = "org.springframework.transaction.PlatformTransactionManager";

	/**
	 * For each de-duplication key, the digests of the payloads that were handled with
	 * that key.
	 */
	private final Map<ByteBuffer, Set<ByteBuffer>> known = new ConcurrentHashMap<>();

	private final ConfigurableListableBeanFactory beans;

	TestMessageKeys(ConfigurableListableBeanFactory beans) {
		this.beans = beans;
	}

	void clear() {
		this.known.clear();
	}

	@Override
	public MessageKeys open(String session, @Nullable MethodTarget method) {
		HandlerTransaction transaction = hasManager() ? HandlerTransaction.of(this.beans, method) : null;
		return new MessageKeys() {

			// This method reads and later updates entries of 'known' without a lock.
			// Messages with the same de-duplication key have the same route and topic. A
			// route that orders by topic, as by default, handles such messages one at a
			// time, so no two threads work on the same entry.
			@Override
			public <T> T transact(List<Key> keys, boolean redriven, Work<T> work) throws Exception {
				Map<ByteBuffer, Set<ByteBuffer>> written = new HashMap<>();
				List<Verdict> verdicts = keys.stream().map((key) -> judge(key, redriven, written)).toList();
				T result = (transaction != null) ? transaction.execute(() -> work.run(verdicts)) : work.run(verdicts);
				written.clear();
				keys.subList(0, work.usedKeys(keys.size())).forEach((key) -> judge(key, redriven, written));
				TestMessageKeys.this.known.putAll(written);
				return result;
			}

		};
	}

	@Override
	public RouteTransaction transaction(String session, @Nullable MethodTarget method) {
		return hasManager() ? HandlerTransaction.shared(this.beans, method) : Callable::call;
	}

	private boolean hasManager() {
		ClassLoader loader = this.beans.getBeanClassLoader();
		return ClassUtils.isPresent(MANAGER, loader)
				&& this.beans.getBeanNamesForType(ClassUtils.resolveClassName(MANAGER, loader)).length > 0;
	}

	private Verdict judge(Key key, boolean redriven, Map<ByteBuffer, Set<ByteBuffer>> written) {
		Set<ByteBuffer> payloads = written.computeIfAbsent(ByteBuffer.wrap(key.value()),
				(value) -> new HashSet<>(this.known.getOrDefault(value, Set.of())));
		ByteBuffer payload = ByteBuffer.wrap(key.payload());
		if (payloads.contains(payload)) {
			return Verdict.DUPLICATE;
		}
		if (!payloads.isEmpty() && !redriven) {
			return Verdict.REUSED;
		}
		payloads.add(payload);
		return Verdict.NEW;
	}

}
