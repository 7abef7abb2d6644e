package io.gobridge.mqtt.deduplication;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.transaction.RouteTransaction;
import io.gobridge.mqtt.route.transaction.SharingObstacle;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.transaction.MissingDataSource;
import io.gobridge.mqtt.transaction.TransactionAdvice;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The transaction that the engine begins around a handler. It takes its transaction
 * manager, isolation and timeout from the handler's own {@code @Transactional}. The
 * handler then joins this transaction.
 */
public final class HandlerTransaction implements RouteTransaction {

	private static final Logger logger = LoggerFactory.getLogger(HandlerTransaction.class);

	private static final String KEYS = "deduplicateBy";

	/**
	 * The name of the route attribute that needs the transaction: {@code deduplicateBy}
	 * or {@code transactionSize}. Error messages quote it.
	 */
	private final String setting;

	private final SingletonSupplier<Optional<DataSource>> dataSource = SingletonSupplier.of(this::findDataSource);

	private final Set<String> provenDrivers = ConcurrentHashMap.newKeySet();

	private final PlatformTransactionManager manager;

	private final TransactionDefinition definition;

	/** Whether the handler's own {@code @Transactional} demands a transaction. */
	private final boolean declared;

	private final @Nullable HandlerIdleTimeout idleTimeout;

	private HandlerTransaction(PlatformTransactionManager manager, TransactionDefinition definition, boolean declared,
			String setting, @Nullable HandlerIdleTimeout idleTimeout) {
		this.idleTimeout = idleTimeout;
		this.setting = setting;
		this.manager = manager;
		this.definition = definition;
		this.declared = declared;
	}

	/**
	 * Finds the transaction of a handler.
	 * @param method the handler method, or {@code null} for a lambda
	 * @throws InvalidHandlerException if there is no transaction manager, or the
	 * handler's {@code @Transactional} would not join the transaction
	 */
	public static HandlerTransaction of(ListableBeanFactory beans, @Nullable MethodTarget method) {
		return of(beans, method, KEYS);
	}

	/** Finds the transaction of a handler whose route has a {@code transactionSize}. */
	public static HandlerTransaction shared(ListableBeanFactory beans, @Nullable MethodTarget method) {
		return of(beans, method, "transactionSize");
	}

	private static HandlerTransaction of(ListableBeanFactory beans, @Nullable MethodTarget method, String setting) {
		// Use REQUIRES_NEW, so as not to join a transaction that an earlier handler has
		// left open on the thread.
		DefaultTransactionDefinition definition = new DefaultTransactionDefinition(
				TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		TransactionManager manager = null;
		boolean declared = false;
		if (method != null) {
			definition.setName(ClassUtils.getQualifiedMethodName(method.declared(), method.type()));
			for (TransactionAdvice advice : TransactionAdvice.of(method.bean(), method.declared(), method.type())) {
				check(advice, method, setting);
				declared |= advice.attribute().getPropagationBehavior() != TransactionDefinition.PROPAGATION_SUPPORTS;
				if (manager == null) {
					definition.setIsolationLevel(advice.attribute().getIsolationLevel());
					definition.setTimeout(advice.attribute().getTimeout());
					manager = declaredManager(beans, advice, method.type());
				}
			}
		}
		manager = (manager != null) ? manager : defaultManager(beans, setting);
		if (!(manager instanceof PlatformTransactionManager platform)) {
			throw unsuitable(manager, setting);
		}
		return new HandlerTransaction(platform, definition, declared, setting, null);
	}

	/** Returns a copy with the given idle timeout. */
	HandlerTransaction with(@Nullable HandlerIdleTimeout timeout) {
		return new HandlerTransaction(this.manager, this.definition, this.declared, this.setting, timeout);
	}

	private static void check(TransactionAdvice advice, MethodTarget method, String setting) {
		TransactionAttribute attribute = advice.attribute();
		boolean keyed = KEYS.equals(setting);
		int propagation = attribute.getPropagationBehavior();
		if (propagation != TransactionDefinition.PROPAGATION_REQUIRED
				&& propagation != TransactionDefinition.PROPAGATION_MANDATORY
				&& propagation != TransactionDefinition.PROPAGATION_SUPPORTS) {
			throw new InvalidHandlerException(
					setting + " begins a transaction for " + (keyed ? "key and handler" : "several messages")
							+ ", which the handler's @Transactional (" + attribute + ") would not join",
					"Use the propagation REQUIRED, or remove " + setting + ".");
		}
		if (attribute.isReadOnly()) {
			throw new InvalidHandlerException(setting + (keyed ? " writes a key" : " shares a transaction that writes")
					+ ", but the handler's @Transactional is readOnly", "Remove readOnly or " + setting + ".");
		}
		if (advice.exemptsAnException()) {
			logger.warn(
					"MQTT route {} {}, so every exception rolls back and noRollbackFor has no effect. "
							+ "Catch such exceptions in the handler",
					method.description(), keyed ? "de-duplicates" : "shares transactions");
		}
	}

	/**
	 * Chooses the transaction manager as Spring's {@code TransactionInterceptor} does.
	 */
	private static @Nullable TransactionManager declaredManager(ListableBeanFactory beans, TransactionAdvice advice,
			Class<?> type) {
		String qualifier = advice.attribute().getQualifier();
		boolean explicit = StringUtils.hasText(qualifier);
		qualifier = explicit ? qualifier : BeanFactoryAnnotationUtils.getQualifierValue(type);
		try {
			if (StringUtils.hasText(qualifier)) {
				return BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TransactionManager.class, qualifier);
			}
		}
		catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException ex) {
			if (explicit) {
				throw new InvalidHandlerException(
						"its @Transactional names '" + qualifier + "', which is no transaction manager",
						"Name a JDBC or JPA transaction manager.", ex);
			}
		}
		return advice.interceptor().getTransactionManager();
	}

	private static TransactionManager defaultManager(ListableBeanFactory beans, String setting) {
		TransactionManagementConfigurer configurer = beans.getBeanProvider(TransactionManagementConfigurer.class)
			.getIfUnique();
		TransactionManager manager = (configurer != null) ? configurer.annotationDrivenTransactionManager()
				: beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
		if (manager != null) {
			return manager;
		}
		List<String> names = List.of(beans.getBeanNamesForType(PlatformTransactionManager.class));
		if (names.isEmpty() && MissingDataSource.isDueToR2dbc(beans)) {
			throw new InvalidHandlerException(setting + " needs JDBC, but " + MissingDataSource.BESIDE_R2DBC,
					"Declare a DataSource and a JdbcTransactionManager, or remove " + setting + ".");
		}
		throw names.isEmpty()
				? new InvalidHandlerException(setting + " needs a database, but there is no transaction manager",
						"Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa with a DataSource, or remove "
								+ setting + ".")
				: new InvalidHandlerException(setting + " needs one transaction manager, but there are " + names,
						"Make one @Primary, or name it in the handler's @Transactional.");
	}

	private static InvalidHandlerException unsuitable(TransactionManager manager, String setting) {
		return new InvalidHandlerException(
				setting + " needs a database, but the transaction manager " + manager.getClass().getName()
						+ " has no DataSource",
				"Name a JDBC or JPA transaction manager in the handler's @Transactional, or make one @Primary.");
	}

	DataSource dataSource() {
		return this.dataSource.obtain().orElseThrow(() -> unsuitable(this.manager, this.setting));
	}

	/**
	 * Gets the manager's data source by reflection, because the JPA manager is in
	 * {@code spring-orm}, which is not a dependency.
	 */
	private Optional<DataSource> findDataSource() {
		Method getter = ClassUtils.getMethodIfAvailable(this.manager.getClass(), "getDataSource");
		Object found = (getter != null) ? ReflectionUtils.invokeMethod(getter, this.manager) : null;
		return (found instanceof DataSource dataSource) ? Optional.of(dataSource) : Optional.empty();
	}

	@Override
	public <T> T execute(Callable<T> work) throws Exception {
		TransactionStatus status = this.manager.getTransaction(this.definition);
		return new OpenTransaction(this.manager, status, boundConnection(), this.idleTimeout).complete(() -> {
			// Check again that the handler may run. While this thread waited for a
			// connection, a database failover may have lost the commits of earlier
			// messages. Those messages must then be handled again before this message.
			AbandonableCall.admitCurrent();
			return work.call();
		});
	}

	private @Nullable ConnectionHolder boundConnection() {
		Object resource = this.dataSource.obtain().map(TransactionSynchronizationManager::getResource).orElse(null);
		return (resource instanceof ConnectionHolder holder) ? holder : null;
	}

	@Override
	public boolean isSameAs(RouteTransaction other) {
		return other instanceof HandlerTransaction that && this.manager == that.manager
				&& this.definition.getIsolationLevel() == that.definition.getIsolationLevel()
				&& this.definition.getTimeout() == that.definition.getTimeout();
	}

	@Override
	public void containAfterCommitFailures(Runnable committed) {
		OpenTransaction.current().containAfterCommitFailures(committed);
	}

	@Override
	public void watch(Consumer<SharingObstacle> listener) {
		OpenTransaction transaction = OpenTransaction.current();
		transaction.detectObstacles(this.declared, listener);
		transaction.idleTimeout().send();
		transaction.handlerBegins(null);
	}

	@Override
	public Runnable share(Consumer<SharingObstacle> listener) {
		OpenTransaction transaction = OpenTransaction.current();
		transaction.detectObstacles(this.declared, listener).guard(this.provenDrivers, transaction.idleTimeout());
		return () -> transaction.abort(() -> listener.accept(SharingObstacle.STUCK));
	}

	@Override
	public void flush() {
		OpenTransaction.current().flush();
	}

}
