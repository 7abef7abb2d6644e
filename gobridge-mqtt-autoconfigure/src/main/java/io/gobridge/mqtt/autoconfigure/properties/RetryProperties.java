package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Retry of a failed handler, in place.
 */
public final class RetryProperties extends BackoffProperties {

	/**
	 * Exceptions after which a handler is not retried, besides those of conversion and
	 * validation. Subclasses count, and so do exceptions caused by one of them.
	 */
	private List<String> notRetryable = new ArrayList<>();

	/**
	 * Exceptions that are retried although a superclass of them is not retryable.
	 */
	private List<String> retryable = new ArrayList<>();

	public RetryProperties() {
		super(3, Duration.ofMillis(500), Duration.ofSeconds(10));
	}

	public List<String> getNotRetryable() {
		return this.notRetryable;
	}

	public void setNotRetryable(List<String> notRetryable) {
		this.notRetryable = notRetryable;
	}

	public List<String> getRetryable() {
		return this.retryable;
	}

	public void setRetryable(List<String> retryable) {
		this.retryable = retryable;
	}

}
