package io.gobridge.mqtt.test;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Clears the de-duplication keys after each test method, so that methods that share a
 * context do not see each other's messages as duplicates.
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
