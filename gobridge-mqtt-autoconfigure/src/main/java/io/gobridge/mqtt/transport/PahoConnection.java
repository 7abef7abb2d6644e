package io.gobridge.mqtt.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Function;

import io.gobridge.mqtt.runtime.ProcessTimer;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.WireThreads;
import io.gobridge.mqtt.session.AnnouncedLimits;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SubscriptionAck;
import io.gobridge.mqtt.session.SubscriptionRequest;
import io.gobridge.mqtt.transport.codec.Breaches;
import io.gobridge.mqtt.transport.codec.MalformedPacketException;
import io.gobridge.mqtt.transport.codec.OutboundBuffer;
import io.gobridge.mqtt.transport.codec.PacketEncoder;
import io.gobridge.mqtt.transport.codec.PacketFrames;
import io.gobridge.mqtt.transport.codec.PacketType;
import io.gobridge.mqtt.transport.codec.PublishDecoder;
import io.gobridge.mqtt.transport.socket.HostAddresses;
import io.gobridge.mqtt.transport.socket.NetworkSettings;
import io.gobridge.mqtt.transport.socket.ProxyServer;
import io.gobridge.mqtt.transport.socket.Transport;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection, from the attempt to its end, with two threads. The reader first opens
 * the socket, and then starts the writer.
 */
final class PahoConnection implements BrokerConnection, WireWriter.Events {

	private static final Logger logger = LoggerFactory.getLogger(PahoConnection.class);

	/** How long the last words, and the peer's answer to them, may take. */
	private static final Duration LAST_WORDS = Duration.ofSeconds(1);

	/** How much longer the peer may take to close, if the bound of the close allows. */
	private static final Duration SLOW_PEER = Duration.ofSeconds(4);

	/**
	 * How long the reader may look for a reason, most of all a DISCONNECT, after the
	 * writer found the socket broken.
	 */
	private static final Duration BROKEN_PIPE = Duration.ofMillis(500);

	private final ConnectionThreads threads;

	private final ConnectRequest request;

	private final ConnectionListener listener;

	private final SessionClock clock;

	private final HostAddresses addresses;

	private final NetworkSettings network;

	private final PacketEncoder encoder;

	private final PacketQueue queue = new PacketQueue();

	private final KeepAlive keepAlive;

	private final Pings pings = new Pings(this.queue);

	private final PendingSubscriptions subscriptions;

	private final ConnectionEnd end;

	private final Identification identification;

	private volatile @Nullable Future<?> attemptTimeout;

	private volatile @Nullable Future<?> keepAliveCheck;

	private volatile @Nullable Future<?> threadCheck;

	/** Timer thread only. */
	private int checksWithoutThread;

	private volatile int keepAliveSeconds;

	private volatile @Nullable AnnouncedLimits announcedLimits;

	private volatile @Nullable ProxyServer proxy;

	private volatile @Nullable InetAddress peer;

	private volatile boolean tunnelOpen;

	private volatile boolean up;

	/** Reader only. */
	private boolean connectSent;

	PahoConnection(ConnectionThreads threads, ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener, SessionClock clock, HostAddresses addresses, NetworkSettings network,
			ThreadPoolExecutor identities) {
		this.threads = threads;
		this.request = request;
		this.encoder = PacketEncoder.of(request.protocol());
		this.listener = listener;
		this.clock = clock;
		this.addresses = addresses;
		this.network = network;
		this.keepAlive = new KeepAlive(clock);
		this.subscriptions = new PendingSubscriptions(identifiers);
		this.end = new ConnectionEnd(listener, (task) -> threads.start(this, "closer", task), this::cleanUp);
		this.identification = new Identification(this, request, identities);
	}

	/**
	 * Connects, and reads until the connection has ended. This is the reader's task.
	 * @param customized creates the options, given what adds the client's identity
	 * @param breaches what the broker has broken before
	 * @param ignored is told which TLS properties have no effect
	 */
	void run(String session, Function<Consumer<MqttConnectionOptions>, MqttConnectionOptions> customized,
			Breaches breaches, Consumer<String> ignored) {
		try {
			if (this.end.isDecided() || !this.identification.begin()) {
				return;
			}
			MqttConnectionOptions options = customized.apply(this.identification::applyTo);
			if ((options.getUserName() != null || options.getPassword() != null)
					&& !this.request.allowPlaintextCredentials()) {
				// The settings were checked at the start; a customizer may have added
				// some.
				BrokerAddress.checkSafeForCredentials(this.request.uri(), session);
			}
			if (!this.end.isDecided()) {
				connect(session, options, breaches, ignored);
			}
		}
		catch (MqttException | RuntimeException | Error ex) {
			attemptFailed(ex, false);
		}
	}

	private void connect(String session, MqttConnectionOptions options, Breaches breaches, Consumer<String> ignored)
			throws MqttException {
		this.keepAliveSeconds = options.getKeepAliveInterval();
		this.identification.sent(options.getAuthMethod());
		PacketFrames frames = PacketFrames.of(this.request, options.getMaximumPacketSize(), breaches);
		if (this.encoder == PacketEncoder.MQTT_5) {
			this.announcedLimits = ConnectOptions.limits(options);
		}
		PublishDecoder decoder = new PublishDecoder(session, this.request.protocol(), this.request.maxPayloadSize(),
				this.listener, breaches);
		InboundPackets packets = new InboundPackets(this, frames, decoder, this.listener, breaches);
		byte[] connect = ConnectOptions.packet(this.request, options);
		Transport transport = new SocketOpener(session, this, BrokerAddress.parse(this.request.uri()), options)
			.open(ignored);
		if (transport != null && !this.end.isCut()) {
			WireThreads.enter();
			startWriter(transport);
			this.connectSent = sendForeign(connect);
			new PacketInput(transport.input(), this, packets).readAll();
		}
	}

	/**
	 * Bounds the attempt. Called before anything that may block.
	 */
	void boundAttempt() {
		Duration bound = this.request.connectTimeout();
		this.attemptTimeout = ProcessTimer.after(bound, () -> this.end.cut(this.threads.isHeldBack(this)
				? Disconnections.notDialled()
				: Disconnections.timedOut(bound, this.identification.isAsking(), this.tunnelOpen ? null : this.proxy)));
	}

	/** Failures name the proxy from now on. */
	void dialsProxy(ProxyServer proxy) {
		this.proxy = proxy;
	}

	void reached(@Nullable InetAddress address) {
		this.peer = address;
	}

	void tunnelOpened() {
		this.tunnelOpen = true;
	}

	ConnectRequest request() {
		return this.request;
	}

	NetworkSettings network() {
		return this.network;
	}

	ConnectionEnd end() {
		return this.end;
	}

	Identification identification() {
		return this.identification;
	}

	KeepAlive keepAlive() {
		return this.keepAlive;
	}

	Pings pings() {
		return this.pings;
	}

	PendingSubscriptions subscriptions() {
		return this.subscriptions;
	}

	HostAddresses addresses() {
		return this.addresses;
	}

	SessionClock clock() {
		return this.clock;
	}

	boolean isConnectSent() {
		return this.connectSent;
	}

	private void startWriter(Transport transport) {
		Thread reader = Thread.currentThread();
		Thread writer = this.threads.start(this, "writer", new WireWriter(this.queue, transport, this, LAST_WORDS));
		this.threadCheck = ProcessTimer.every(Duration.ofSeconds(1).toNanos(), () -> {
			checkThreads(reader, writer);
			this.pings.secondPassed();
		});
	}

	/**
	 * Ends a connection whose reader or writer died without reporting it, as happens when
	 * memory runs out. An orderly end gets two periods to finish first.
	 */
	private void checkThreads(Thread reader, Thread writer) {
		boolean readerDied = !reader.isAlive();
		// After the DISCONNECT the writer is done, and the close has a bound of its own.
		boolean writerDied = !writer.isAlive() && !this.end.isDecided();
		if (this.end.isReported()) {
			cancel(this.threadCheck);
		}
		else if ((readerDied || writerDied) && ++this.checksWithoutThread > 2) {
			lost(new IOException("A thread of the connection ended unexpectedly"));
			if (readerDied) {
				this.end.finish();
			}
		}
	}

	/**
	 * The broker accepted.
	 * @param ack what it said
	 */
	void connected(ConnAck ack) {
		this.addresses.proven();
		cancel(this.attemptTimeout);
		Integer ordered = ack.serverKeepAlive();
		int seconds = (ordered != null) ? ordered : this.keepAliveSeconds;
		if (seconds > 0) {
			this.keepAlive.start(seconds);
			Future<?> check = ProcessTimer.every(this.keepAlive.period(), this::checkKeepAlive);
			this.keepAliveCheck = check;
			if (this.end.isCut()) {
				// The thread that cut may have looked for it too early.
				check.cancel(false);
			}
		}
		this.up = true;
		this.queue.open();
		this.listener.connected(ack);
	}

	private void checkKeepAlive() {
		switch (this.keepAlive.check()) {
			case ALIVE -> {
			}
			case PING -> this.pings.send();
			case LOST -> this.end.cut(Disconnections.silent());
		}
	}

	/**
	 * The attempt failed before there was a stream.
	 * @param cause why
	 * @param tls whether it was during the TLS handshake
	 */
	void attemptFailed(Throwable cause, boolean tls) {
		this.end.cut(Disconnections.notOpened(cause, tls));
	}

	void violatedByServer(MalformedPacketException cause) {
		endWithDisconnect(Disconnections.violated(cause), cause.reasonCode(), LAST_WORDS);
	}

	/**
	 * Something of ours failed while a packet was being handled, and the packet is not
	 * handled.
	 * @param cause what was thrown
	 */
	void failedInside(Throwable cause) {
		logger.error("A packet could not be processed. The connection is closed, and the broker sends it again", cause);
		endWithDisconnect(Disconnections.failedInside(cause), ReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR, LAST_WORDS);
	}

	/**
	 * The socket has ended, or broke.
	 * @param cause how
	 */
	void lost(IOException cause) {
		this.end.cut(Disconnections.lost(cause, this.up, this.proxy));
	}

	/**
	 * Makes the writer send what the transport itself has to say.
	 */
	void nudgeWriter() {
		this.queue.nudge();
	}

	private void endWithDisconnect(Disconnection reason, int reasonCode, Duration bound) {
		if (this.end.decide(reason) && !this.queue.sendLast((out) -> this.encoder.disconnect(out, reasonCode))) {
			this.end.cut();
			return;
		}
		ProcessTimer.after(bound, this.end::cut);
	}

	private void cleanUp() {
		if (this.pings.isSilent()) {
			this.addresses.wentSilent(this.peer);
		}
		this.queue.close();
		cancel(this.attemptTimeout);
		cancel(this.keepAliveCheck);
		this.subscriptions.close();
		this.pings.close();
		this.identification.end();
	}

	static void cancel(@Nullable Future<?> future) {
		if (future != null) {
			future.cancel(false);
		}
	}

	/**
	 * Sends a CONNECT or an AUTH, which may come before the CONNACK.
	 * @param bytes whole packets
	 * @return whether they are on their way
	 */
	boolean sendForeign(byte[] bytes) {
		return (this.up || this.listener.mayConnect()) && this.queue.sendForeign(bytes);
	}

	@Override
	public CompletableFuture<Void> ping() {
		return this.pings.roundTrip();
	}

	@Override
	public long lastRead() {
		return this.keepAlive.lastReceived();
	}

	@Override
	public long lastWriteAheadOfPing() {
		return this.keepAlive.lastSentAheadOfPing();
	}

	@Override
	public boolean isOver() {
		return this.end.isCut();
	}

	@Override
	public @Nullable AnnouncedLimits announcedLimits() {
		return this.announcedLimits;
	}

	@Override
	public boolean pubAck(int packetId, int reasonCode) {
		// Without a lambda, which would cost an object for every acknowledgement.
		OutboundBuffer out = this.queue.begin();
		if (out == null) {
			return false;
		}
		try {
			this.encoder.pubAck(out, packetId, reasonCode);
		}
		finally {
			this.queue.commit();
		}
		return true;
	}

	@Override
	public boolean pubRec(int packetId, int reasonCode) {
		return this.queue.send((out) -> this.encoder.pubRec(out, packetId, reasonCode));
	}

	@Override
	public void pubComp(int packetId, int reasonCode) {
		this.queue.send((out) -> this.encoder.pubComp(out, packetId, reasonCode));
	}

	@Override
	public void pubRel(int packetId) {
		this.queue.send((out) -> this.encoder.pubRel(out, packetId));
	}

	@Override
	public CompletableFuture<SubscriptionAck> subscribe(List<SubscriptionRequest> filters, int subscriptionIdentifier) {
		return this.subscriptions.send(PacketType.SUBACK, (identifier) -> this.queue
			.send((out) -> this.encoder.subscribe(out, identifier, filters, subscriptionIdentifier)));
	}

	@Override
	public CompletableFuture<SubscriptionAck> unsubscribe(List<String> filters) {
		return this.subscriptions
			.send(PacketType.UNSUBACK,
					(identifier) -> this.queue.send((out) -> this.encoder.unsubscribe(out, identifier, filters)))
			.thenApply((ack) -> (this.encoder == PacketEncoder.MQTT_5) ? ack : SubscriptionAck.bare(filters.size()));
	}

	@Override
	public boolean publish(OutboundPublish publish, int packetId, boolean duplicate) {
		OutboundBuffer out = this.queue.beginPublish();
		if (out == null) {
			return false;
		}
		try {
			this.encoder.publish(out, publish, packetId, duplicate);
		}
		finally {
			this.queue.commit();
		}
		return true;
	}

	@Override
	public int sizeOf(OutboundPublish publish) {
		return this.encoder.sizeOf(publish);
	}

	@Override
	public void close(Duration bound, int reasonCode) {
		Disconnection closed = Disconnections.closed();
		if (bound.isZero() || bound.isNegative()) {
			this.end.cut(closed);
		}
		else {
			endWithDisconnect(closed, reasonCode, bound);
		}
	}

	@Override
	public void written() {
		this.keepAlive.sent();
		if (this.pings.isWritingAhead()) {
			this.keepAlive.sentAheadOfPing();
		}
	}

	@Override
	public void writable() {
		this.end.tellWritable();
	}

	@Override
	public void finished() {
		// Closing it now could reset it, and take the last packets from the broker.
		ProcessTimer.after(SLOW_PEER, this.end::cut);
	}

	@Override
	public void failed(Throwable cause) {
		if (!(cause instanceof IOException)) {
			logger.error("Packets could not be written. The connection is closed", cause);
		}
		this.queue.close();
		if (this.end.isDecided()) {
			this.end.cut();
			return;
		}
		IOException exception = (cause instanceof IOException ex) ? ex : new IOException(cause);
		ProcessTimer.after(BROKEN_PIPE, () -> lost(exception));
	}

}
