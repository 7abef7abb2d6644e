package io.gobridge.mqtt.transaction;

import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;

/**
 * The read-write transaction that a bean's proxy puts around a method, whether it is
 * declared with {@code @Transactional} or in another way.
 *
 * @param rollbackOn whether an exception rolls the transaction back
 * @param rules the exception name patterns of the rollback and no-rollback rules
 */
public record DeclaredTransaction(Predicate<Throwable> rollbackOn, List<String> rules) {

	/**
	 * Asks the interceptors of a bean for the transaction of a method.
	 * @param bean the bean, or its proxy
	 * @param method the method
	 * @param type the class of the bean without proxies
	 * @return the transaction, or {@code null} if the method has none
	 */
	public static @Nullable DeclaredTransaction of(Object bean, Method method, Class<?> type) {
		return TransactionSupport.PRESENT ? Interceptors.find(bean, method, type) : null;
	}

	/**
	 * Whether a proxy puts a read-only transaction around a method.
	 * @param bean the bean, or its proxy
	 * @param method the method
	 * @param type the class of the bean without proxies
	 * @return {@code false} if the method has no transaction, or also has a read-write
	 * transaction
	 */
	public static boolean isReadOnly(Object bean, Method method, Class<?> type) {
		return TransactionSupport.PRESENT && of(bean, method, type) == null
				&& Interceptors.beginsAny(bean, method, type);
	}

	/**
	 * Whether the work of a call that failed is undone.
	 * @param failure what the method threw
	 * @return whether Spring or the database has rolled back
	 */
	public boolean isUndoneBy(Throwable failure) {
		return this.rollbackOn.test(failure) || DatabaseFailures.isRollback(failure);
	}

	/**
	 * Whether the transaction commits despite an exception, because the exception is
	 * checked and no rollback rule mentions it.
	 * @param exception the class of the exception
	 * @return whether the transaction commits by default
	 */
	public boolean commitsByDefault(Class<?> exception) {
		for (Class<?> type = exception; type != null; type = type.getSuperclass()) {
			if (type == RuntimeException.class || type == Error.class
					|| this.rules.stream().anyMatch(type.getName()::contains)) {
				return false;
			}
		}
		return !this.rollbackOn.test(new Exception());
	}

	/**
	 * The code that uses {@code spring-tx}, in a separate class because that dependency
	 * is optional.
	 */
	private static final class Interceptors {

		static @Nullable DeclaredTransaction find(Object bean, Method method, Class<?> type) {
			for (TransactionAdvice advice : TransactionAdvice.of(bean, method, type)) {
				if (begins(advice.attribute()) && !advice.attribute().isReadOnly()) {
					return new DeclaredTransaction(advice.attribute()::rollbackOn, rules(advice.attribute()));
				}
			}
			return null;
		}

		static boolean beginsAny(Object bean, Method method, Class<?> type) {
			return TransactionAdvice.of(bean, method, type).stream().anyMatch((advice) -> begins(advice.attribute()));
		}

		private static List<String> rules(TransactionAttribute attribute) {
			return (attribute instanceof RuleBasedTransactionAttribute ruleBased)
					? ruleBased.getRollbackRules().stream().map(RollbackRuleAttribute::getExceptionName).toList()
					: List.of();
		}

		private static boolean begins(TransactionAttribute attribute) {
			return switch (attribute.getPropagationBehavior()) {
				case TransactionDefinition.PROPAGATION_SUPPORTS, TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
						TransactionDefinition.PROPAGATION_NEVER ->
					false;
				default -> true;
			};
		}

	}

}
