package io.gobridge.mqtt.test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxDecorator;
import io.gobridge.mqtt.outbox.OutboxRecord;
import io.gobridge.mqtt.outbox.OutboxTransactions;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.JdbcTransactions;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Tells {@link MqttRouteTester} when the outboxes have sent all durable publishes. Where
 * a temporary outbox replaces a JDBC outbox, this class makes it store a publish only
 * when the application's transaction commits.
 */
final class TestOutboxes implements OutboxDecorator {

	private final List<Outbox> outboxes = new CopyOnWriteArrayList<>();

	/** Unfinished writes, with the threads that began them. */
	private final Map<CompletableFuture<Void>, Thread> writes = new ConcurrentHashMap<>();

	private final ConfigurableApplicationContext context;

	private final Binder configured;

	/**
	 * Captures the application's outbox settings, so it must run before
	 * {@link RouteTesterProperties} overrides them.
	 */
	TestOutboxes(ConfigurableApplicationContext context) {
		this.context = context;
		this.configured = new Binder(
				ConfigurationPropertySources.from(context.getEnvironment().getPropertySources().stream().toList()),
				new PropertySourcesPlaceholdersResolver(context.getEnvironment()));
	}

	@Override
	public Outbox decorate(String session, Outbox outbox) {
		this.outboxes.add(outbox);
		OutboxTransactions transactions = (!outbox.storesOnCaller() && usesJdbc(session)) ? transactions() : null;
		return (Outbox) Proxy.newProxyInstance(Outbox.class.getClassLoader(), new Class<?>[] { Outbox.class },
				(proxy, method, arguments) -> {
					if (method.getName().equals("store")) {
						Duration maxWait = (arguments.length > 1) ? (Duration) arguments[1] : Duration.ZERO;
						return store(outbox, transactions, (OutboxRecord) arguments[0], maxWait);
					}
					if (method.getName().equals("refused") && transactions != null) {
						transactions.veto((RuntimeException) arguments[0]);
					}
					return ReflectionUtils.invokeMethod(method, outbox, arguments);
				});
	}

	/**
	 * Whether all outboxes are empty and no write is pending. The calling thread's own
	 * writes are ignored, since they may wait for the test's transaction to commit.
	 */
	boolean isDrained() {
		return this.writes.values().stream().allMatch(Thread.currentThread()::equals) && this.outboxes.stream()
			.allMatch(
					(outbox) -> outbox.size().handle((size, failure) -> failure != null || size.records() == 0).join());
	}

	private CompletableFuture<Void> store(Outbox outbox, @Nullable OutboxTransactions transactions, OutboxRecord record,
			Duration maxWait) {
		CompletableFuture<Void> write = (transactions != null)
				? transactions.committed(record.id(), record.publish().topic())
					.thenCompose((none) -> outbox.store(record))
				: outbox.store(record, maxWait);
		this.writes.put(write, Thread.currentThread());
		write.whenComplete((none, failure) -> this.writes.remove(write));
		return write;
	}

	private boolean usesJdbc(String session) {
		ConfigurationPropertyName own = ConfigurationPropertyName
			.adapt(SessionSettings.prefix(session) + "publish.outbox.store", '.');
		return "jdbc".equalsIgnoreCase(this.configured.bind(own, Bindable.of(String.class))
			.orElseGet(() -> this.configured.bind("gobridge.mqtt.publish.outbox.store", String.class).orElse("")));
	}

	private @Nullable OutboxTransactions transactions() {
		DataSource dataSource = ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate",
				this.context.getClassLoader()) ? this.context.getBeanProvider(DataSource.class).getIfUnique() : null;
		return (dataSource != null) ? new OutboxTransactions(new JdbcTransactions(dataSource), false) : null;
	}

}
