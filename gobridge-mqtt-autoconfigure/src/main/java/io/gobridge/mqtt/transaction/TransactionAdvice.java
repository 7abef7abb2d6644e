package io.gobridge.mqtt.transaction;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * The transaction that a bean's proxy applies to a method, as with
 * {@code @Transactional}. Needs {@code spring-tx}.
 *
 * @param interceptor the interceptor that applies the transaction
 * @param attribute the declared settings of the transaction
 */
public record TransactionAdvice(TransactionInterceptor interceptor, TransactionAttribute attribute) {

	/**
	 * Finds the transaction advice for a method among the interceptors of a bean's
	 * proxies.
	 * @param bean the bean, or its proxy
	 * @param method the method
	 * @param type the class of the bean without proxies
	 * @return the advice that applies, outermost first
	 */
	public static List<TransactionAdvice> of(Object bean, Method method, Class<?> type) {
		List<TransactionAdvice> found = new ArrayList<>();
		for (Object proxy = bean; proxy instanceof Advised advised; proxy = AopProxyUtils.getSingletonTarget(proxy)) {
			for (Advisor advisor : advised.getAdvisors()) {
				if (advisor.getAdvice() instanceof TransactionInterceptor interceptor) {
					TransactionAttributeSource source = interceptor.getTransactionAttributeSource();
					TransactionAttribute attribute = (source != null) ? source.getTransactionAttribute(method, type)
							: null;
					if (attribute != null && (!(advisor instanceof PointcutAdvisor selective)
							|| selective.getPointcut().getMethodMatcher().matches(method, type))) {
						found.add(new TransactionAdvice(interceptor, attribute));
					}
				}
			}
		}
		return found;
	}

	/** Whether a rule lets an exception commit, as {@code noRollbackFor} does. */
	public boolean exemptsAnException() {
		return this.attribute instanceof RuleBasedTransactionAttribute rules
				&& rules.getRollbackRules().stream().anyMatch(NoRollbackRuleAttribute.class::isInstance);
	}

}
