package io.gobridge.mqtt.test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.topology.ProviderPoll;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/** Asks the application's providers of routes while the test waits. */
final class TestProviders implements ApplicationListener<ContextRefreshedEvent> {

	private static final long TIMEOUT_SECONDS = 30;

	private final ObjectProvider<ProviderPoll> poll;

	TestProviders(ObjectProvider<ProviderPoll> poll) {
		this.poll = poll;
	}

	/** The call of the start must be over before a test stubs the provider's mocks. */
	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		ask();
	}

	boolean exist() {
		return this.poll.stream().anyMatch(ProviderPoll::isEnabled);
	}

	/**
	 * Waits for a new answer, also inside a test's transaction.
	 * @return why there is none, or {@code null}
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
