package io.gobridge.mqtt.autoconfigure.stores;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.autoconfigure.properties.SessionBeanNames;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.AsyncStores;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.store.StoreThreads;
import io.gobridge.mqtt.transaction.MissingDataSource;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * The ledgers and dead-letter stores that the application defines as beans. A bean that
 * names a session is for that one, any other for all sessions that have none of their
 * own. They may block and throw, so the engine calls them on separate threads.
 * <p>
 * The context closes the beans, after the sessions have stopped and all writes are done.
 */
public final class ApplicationStores implements AutoCloseable {

	/** Stands for the sessions that have no bean of their own. */
	private static final String OTHERS = "*";

	private final ConfigurableListableBeanFactory beanFactory;

	private final String user;

	private final Collection<String> sessions;

	private final StoreThreads threads = new StoreThreads("gobridge-mqtt-own-store-");

	private final Map<String, DeadLetterStore> deadLetters = new HashMap<>();

	/**
	 * Creates it without creating any bean.
	 * @param user the name of the bean that this belongs to
	 * @param sessions the names of all sessions
	 */
	public ApplicationStores(ConfigurableListableBeanFactory beanFactory, String user, Collection<String> sessions) {
		this.beanFactory = beanFactory;
		this.user = user;
		this.sessions = sessions;
	}

	boolean hasOnlyR2dbc() {
		return MissingDataSource.isDueToR2dbc(this.beanFactory);
	}

	/** The same object for all sessions that share a bean. */
	@Nullable DeadLetterStore deadLetters(String session) {
		String bean = bean(DeadLetterStore.class, session);
		return (bean != null) ? this.deadLetters.computeIfAbsent(bean,
				(name) -> new AsyncStores.DeadLetters(this.beanFactory.getBean(name, DeadLetterStore.class),
						this.threads))
				: null;
	}

	@Nullable SubscriptionLedger ledger(String session) {
		String bean = bean(SubscriptionLedger.class, session);
		return (bean != null)
				? new AsyncStores.Ledger(this.beanFactory.getBean(bean, SubscriptionLedger.class), this.threads) : null;
	}

	private @Nullable String bean(Class<?> type, String session) {
		List<String> candidates = List.of(this.beanFactory.getBeanNamesForType(type));
		if (candidates.isEmpty()) {
			return null;
		}
		SessionBeanNames names = new SessionBeanNames(this.beanFactory, type, candidates, this.sessions, OTHERS);
		String own = names.of(session);
		String bean = (own != null) ? own : names.of(OTHERS);
		if (bean != null) {
			this.beanFactory.registerDependentBean(bean, this.user);
		}
		return bean;
	}

	@Override
	public void close() {
		this.threads.close();
	}

}
