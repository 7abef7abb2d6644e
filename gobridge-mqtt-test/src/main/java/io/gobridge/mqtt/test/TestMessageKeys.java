package io.gobridge.mqtt.test;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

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

	/** The de-duplication keys whose handlers are running. */
	private final Set<ByteBuffer> claimed = new HashSet<>();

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

			@Override
			public <T> T transact(List<Key> keys, boolean redriven, Work<T> work) throws Exception {
				Set<ByteBuffer> values = keys.stream()
					.map((key) -> ByteBuffer.wrap(key.value()))
					.collect(Collectors.toSet());
				claim(values);
				try {
					Map<ByteBuffer, Set<ByteBuffer>> written = new HashMap<>();
					List<Verdict> verdicts = keys.stream().map((key) -> judge(key, redriven, written)).toList();
					T result = (transaction != null) ? transaction.execute(() -> work.run(verdicts))
							: work.run(verdicts);
					written.clear();
					keys.subList(0, work.usedKeys(keys.size())).forEach((key) -> judge(key, redriven, written));
					TestMessageKeys.this.known.putAll(written);
					return result;
				}
				finally {
					release(values);
				}
			}

		};
	}

	@Override
	public RouteTransaction transaction(String session, @Nullable MethodTarget method) {
		return hasManager() ? HandlerTransaction.shared(this.beans, method) : Callable::call;
	}

	/**
	 * Waits until no running handler has one of the keys, as the table's primary key
	 * makes a transaction wait. With {@code orderBy}, one key can reach two lanes at
	 * once.
	 */
	private synchronized void claim(Set<ByteBuffer> values) throws InterruptedException {
		while (!Collections.disjoint(this.claimed, values)) {
			wait();
		}
		this.claimed.addAll(values);
	}

	private synchronized void release(Set<ByteBuffer> values) {
		this.claimed.removeAll(values);
		notifyAll();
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
