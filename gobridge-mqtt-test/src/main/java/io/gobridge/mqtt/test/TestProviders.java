package io.gobridge.mqtt.test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.topology.ProviderPoll;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Polls the application's topology providers on demand and waits for the result, so that
 * a test sees their current routes.
 */
final class TestProviders implements ApplicationListener<ContextRefreshedEvent> {

	private static final long TIMEOUT_SECONDS = 30;

	private final ObjectProvider<ProviderPoll> poll;

	TestProviders(ObjectProvider<ProviderPoll> poll) {
		this.poll = poll;
	}

	/**
	 * Waits for a poll at startup, so that no provider is still running when a test stubs
	 * its mocks.
	 */
	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		ask();
	}

	boolean exist() {
		return this.poll.stream().anyMatch(ProviderPoll::isEnabled);
	}

	/**
	 * Polls the providers and waits for the result, even inside a test's transaction.
	 * @return the failure or timeout, or {@code null} on success or without providers
	 */
	@Nullable Throwable ask() {
		if (!exist()) {
			return null;
		}
		CompletableFuture<Void> answer = new CompletableFuture<>();
		this.poll.getObject().request(answer);
		try {
			answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
			return null;
		}
		catch (CompletionException ex) {
			return ex.getCause();
		}
	}

}
