package io.gobridge.mqtt.test;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Keeps test methods that share a context from seeing each other's messages as
 * duplicates.
 */
final class RouteTesterTestExecutionListener implements TestExecutionListener {

	@Override
	public void afterTestMethod(TestContext testContext) {
		if (testContext.hasApplicationContext()) {
			testContext.getApplicationContext()
				.getBeanProvider(TestMessageKeys.class)
				.ifAvailable(TestMessageKeys::clear);
		}
	}

}
