package io.gobridge.mqtt.integration;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.publish.PublishResult;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttActionListener;
import org.eclipse.paho.mqttv5.client.MqttClientInterface;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.MqttWireMessage;
import org.jspecify.annotations.Nullable;

/**
 * A future of the engine as a Paho token. Its message identifier is a number of the
 * facade. Values that only a packet contains are not available.
 */
final class SessionToken implements IMqttToken {

	private final int id;

	private final String what;

	private final List<String> topics;

	private final CompletableFuture<?> future;

	private @Nullable Object userContext;

	private volatile @Nullable MqttActionListener listener;

	SessionToken(int id, String what, List<String> topics, CompletableFuture<?> future, @Nullable Object userContext,
			@Nullable MqttActionListener listener) {
		this.id = id;
		this.what = what;
		this.topics = topics;
		this.future = future;
		this.userContext = userContext;
		this.listener = listener;
		// Last, as a future that is already complete calls back at once.
		this.future.whenComplete((value, failure) -> tell(failure));
	}

	private void tell(@Nullable Throwable failure) {
		MqttActionListener listener = this.listener;
		if (listener == null) {
			return;
		}
		if (failure == null) {
			listener.onSuccess(this);
		}
		else {
			listener.onFailure(this, SessionClientException.of(failure));
			// Marks the failure as seen, so that it does not fail a route's message.
			this.future.exceptionally((seen) -> null);
		}
	}

	@Override
	public void waitForCompletion() throws MqttException {
		waitForCompletion(-1);
	}

	@Override
	public void waitForCompletion(long timeout) throws MqttException {
		try {
			if (timeout < 0) {
				this.future.get();
			}
			else {
				this.future.get(timeout, TimeUnit.MILLISECONDS);
			}
		}
		catch (ExecutionException ex) {
			throw SessionClientException.of((ex.getCause() != null) ? ex.getCause() : ex);
		}
		catch (TimeoutException ex) {
			throw SessionClientException.timeout(timeout, this.what);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw SessionClientException.interrupted(this.what);
		}
	}

	@Override
	public boolean isComplete() {
		return this.future.isDone();
	}

	@Override
	public @Nullable MqttException getException() {
		return this.future.isCompletedExceptionally()
				? this.future.handle((value, failure) -> (failure != null) ? SessionClientException.of(failure) : null)
					.join()
				: null;
	}

	@Override
	public void setActionCallback(MqttActionListener listener) {
		this.listener = listener;
	}

	@Override
	public @Nullable MqttActionListener getActionCallback() {
		return this.listener;
	}

	@Override
	public String[] getTopics() {
		return this.topics.toArray(String[]::new);
	}

	@Override
	public void setUserContext(@Nullable Object userContext) {
		this.userContext = userContext;
	}

	@Override
	public @Nullable Object getUserContext() {
		return this.userContext;
	}

	@Override
	public int getMessageId() {
		return this.id;
	}

	/**
	 * Only for a publish: what the broker grants is visible in the state of the session.
	 */
	@Override
	public int[] getReasonCodes() {
		if (this.future.isDone() && !this.future.isCompletedExceptionally()
				&& this.future.join() instanceof PublishResult result) {
			return new int[] { result.reasonCode() };
		}
		throw SessionClient.unsupported("getReasonCodes of the token of " + this.what);
	}

	@Override
	public int[] getGrantedQos() {
		throw SessionClient.unsupported("getGrantedQos of a token");
	}

	@Override
	public boolean getSessionPresent() {
		throw SessionClient.unsupported("getSessionPresent of a token");
	}

	@Override
	public MqttClientInterface getClient() {
		throw SessionClient.unsupported("getClient of a token");
	}

	@Override
	public MqttWireMessage getResponse() {
		throw SessionClient.unsupported("getResponse of a token");
	}

	@Override
	public MqttProperties getResponseProperties() {
		throw SessionClient.unsupported("getResponseProperties of a token");
	}

	@Override
	public MqttMessage getMessage() {
		throw SessionClient.unsupported("getMessage of a token");
	}

	@Override
	public MqttWireMessage getRequestMessage() {
		throw SessionClient.unsupported("getRequestMessage of a token");
	}

	@Override
	public MqttProperties getRequestProperties() {
		throw SessionClient.unsupported("getRequestProperties of a token");
	}

}
