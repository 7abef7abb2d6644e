package io.gobridge.mqtt.deduplication;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.Callable;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

import io.gobridge.mqtt.route.Deduplicator;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.TransactionAdvice;

/**
 * The transaction that the engine begins around a handler. It has the manager, isolation
 * and timeout of the handler's own {@code @Transactional}, which then joins it.
 */
public final class HandlerTransaction {

	private static final Logger logger = LoggerFactory.getLogger(HandlerTransaction.class);

	private final PlatformTransactionManager manager;

	private final TransactionDefinition definition;

	private HandlerTransaction(PlatformTransactionManager manager, TransactionDefinition definition) {
		this.manager = manager;
		this.definition = definition;
	}

	/**
	 * Finds the transaction of a handler.
	 * @param method the handler method, or {@code null} for a lambda
	 * @throws InvalidHandlerException if there is no manager, or the handler would not
	 * join
	 */
	public static HandlerTransaction of(ListableBeanFactory beans, @Nullable MethodTarget method) {
		// Never one that an earlier handler has left open on the thread.
		DefaultTransactionDefinition definition = new DefaultTransactionDefinition(
				TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		TransactionManager manager = null;
		if (method != null) {
			definition.setName(ClassUtils.getQualifiedMethodName(method.declared(), method.type()));
			for (TransactionAdvice advice : TransactionAdvice.of(method.bean(), method.declared(), method.type())) {
				check(advice.attribute(), method);
				if (manager == null) {
					definition.setIsolationLevel(advice.attribute().getIsolationLevel());
					definition.setTimeout(advice.attribute().getTimeout());
					manager = declaredManager(beans, advice, method.type());
				}
			}
		}
		manager = (manager != null) ? manager : defaultManager(beans);
		if (!(manager instanceof PlatformTransactionManager platform)) {
			throw unsuitable(manager);
		}
		return new HandlerTransaction(platform, definition);
	}

	private static void check(TransactionAttribute attribute, MethodTarget method) {
		int propagation = attribute.getPropagationBehavior();
		if (propagation != TransactionDefinition.PROPAGATION_REQUIRED
				&& propagation != TransactionDefinition.PROPAGATION_MANDATORY
				&& propagation != TransactionDefinition.PROPAGATION_SUPPORTS) {
			throw new InvalidHandlerException(
					"deduplicateBy begins a transaction for key and handler, which the handler's " + "@Transactional ("
							+ attribute + ") would not join",
					"Use the propagation REQUIRED, or remove deduplicateBy.");
		}
		if (attribute.isReadOnly()) {
			throw new InvalidHandlerException(
					"deduplicateBy writes a key, but the handler's @Transactional is readOnly",
					"Remove readOnly or deduplicateBy.");
		}
		if (attribute instanceof RuleBasedTransactionAttribute rules
				&& rules.getRollbackRules().stream().anyMatch(NoRollbackRuleAttribute.class::isInstance)) {
			logger.warn("MQTT route {} de-duplicates, so every exception rolls back and noRollbackFor has no effect. "
					+ "Catch such exceptions in the handler", method.description());
		}
	}

	/** Chooses as Spring's interceptor does. */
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

	private static TransactionManager defaultManager(ListableBeanFactory beans) {
		TransactionManagementConfigurer configurer = beans.getBeanProvider(TransactionManagementConfigurer.class)
			.getIfUnique();
		TransactionManager manager = (configurer != null) ? configurer.annotationDrivenTransactionManager()
				: beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
		if (manager != null) {
			return manager;
		}
		List<String> names = List.of(beans.getBeanNamesForType(PlatformTransactionManager.class));
		throw names.isEmpty() ? new InvalidHandlerException(
				"deduplicateBy needs a database, but there is no transaction manager",
				"Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa with a DataSource, or remove deduplicateBy.")
				: new InvalidHandlerException("deduplicateBy needs one transaction manager, but there are " + names,
						"Make one @Primary, or name it in the handler's @Transactional.");
	}

	private static InvalidHandlerException unsuitable(TransactionManager manager) {
		return new InvalidHandlerException(
				"deduplicateBy needs a database, but the transaction manager " + manager.getClass().getName()
						+ " has no DataSource",
				"Name a JDBC or JPA transaction manager in the handler's @Transactional, or make one @Primary.");
	}

	/** By reflection, since {@code spring-orm} is no dependency. */
	DataSource dataSource() {
		Method getter = ClassUtils.getMethodIfAvailable(this.manager.getClass(), "getDataSource");
		if (getter != null && ReflectionUtils.invokeMethod(getter, this.manager) instanceof DataSource dataSource) {
			return dataSource;
		}
		throw unsuitable(this.manager);
	}

	/**
	 * Runs work in a new transaction, which any exception rolls back.
	 * @param <T> the type of the result
	 * @return the result, after the commit
	 */
	public <T> T execute(Callable<T> work) throws Exception {
		TransactionStatus status = this.manager.getTransaction(this.definition);
		T result;
		try {
			result = work.call();
			if (TransactionSynchronizationManager.isSynchronizationActive()) {
				TransactionSynchronizationManager.registerSynchronization(new AwaitPublishes());
			}
		}
		catch (Throwable failure) {
			rollBack(status, failure);
			throw failure;
		}
		this.manager.commit(status);
		return result;
	}

	/** Of the two failures, one that shows an outage must reach the route. */
	private void rollBack(TransactionStatus status, Throwable failure) {
		try {
			this.manager.rollback(status);
		}
		catch (RuntimeException ex) {
			if (DatabaseFailures.isUnavailable(ex) && !DatabaseFailures.isUnavailable(failure)) {
				ex.addSuppressed(failure);
				throw ex;
			}
			failure.addSuppressed(ex);
		}
	}

	/**
	 * Registered last, so it follows the application's before-commit callbacks, which may
	 * publish too.
	 */
	private static final class AwaitPublishes implements TransactionSynchronization {

		@Override
		public void beforeCommit(boolean readOnly) {
			try {
				Deduplicator.awaitPublishes();
			}
			catch (Exception ex) {
				ReflectionUtils.rethrowRuntimeException(ex);
			}
		}

	}

}
