package io.gobridge.mqtt.test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.PacketIdentifiers;

/**
 * The broker side of simulated connections: accepts every client, grants every
 * subscription, acknowledges and remembers publishes, and delivers what a test sends. One
 * thread stands in for the network reader, and ends when there is nothing to report.
 */
final class WirelessBroker implements BrokerConnector {

	private final ThreadPoolExecutor reader;

	/** By client identifier. */
	private final Map<String, WirelessSession> sessions = new ConcurrentHashMap<>();

	private final Queue<CapturedPublish> published = new ConcurrentLinkedQueue<>();

	WirelessBroker() {
		this.reader = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), (work) -> {
			Thread thread = new Thread(work, "mqtt-route-tester");
			thread.setDaemon(true);
			return thread;
		});
		this.reader.allowCoreThreadTimeOut(true);
	}

	@Override
	public BrokerConnection connect(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		return session(request.clientId()).connect(request.cleanStart() || request.sessionExpiry() == 0,
				request.maxPayloadSize(), listener);
	}

	WirelessSession session(String clientId) {
		return this.sessions.computeIfAbsent(clientId,
				(id) -> new WirelessSession(id, this.reader, this.published::add));
	}

	/** The clients that it knows. */
	Set<String> clientIds() {
		return Set.copyOf(this.sessions.keySet());
	}

	/** What the application has published since the last reset. */
	List<CapturedPublish> published() {
		return new ArrayList<>(this.published);
	}

	void forgetPublished() {
		this.published.clear();
	}

}
