package io.gobridge.mqtt.harness;

import java.time.Duration;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.support.DeadLetterListener;
import io.gobridge.mqtt.router.support.ErrorReplies;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.OrphanListener;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterPorts;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.RecoveryRequests;
import io.gobridge.mqtt.transaction.ApplicationPools;

/**
 * Builds a router, which needs a {@link #loop}, a {@link #clock} and {@link #lanes}. By
 * default its session is durable, it has no inbox, and it drops a message at the first
 * failure. Most tests get their builder from {@code RouterFixture}.
 */
public final class TestRouter {

	private String session = "test";

	private boolean durable = true;

	private int receiveMaximum = 8;

	private long maxHeldBytes = Long.MAX_VALUE;

	private AckOrder ackOrder = AckOrder.RECEIVED;

	private OnFailure onFailure = OnFailure.DROP;

	private Duration grace = Duration.ofSeconds(30);

	private RouterSettings.Retry retry = new RouterSettings.Retry(0, Duration.ofMillis(1), 1, Duration.ofMillis(1));

	private int maxRedeliveries = Integer.MAX_VALUE;

	private Duration stuckAfter = Duration.ofMinutes(1);

	private InboundMemory memory = new InboundMemory(1);

	private RouterSettings.Inbox inbox = RouterSettings.Inbox.OFF;

	private Duration retention;

	private RouterSettings.Outages outages = RouterSettings.Outages.DEFAULT;

	private Integer hourlyLimit;

	private RecoveryRequests recovery = (epoch, spacing) -> {
	};

	private OrphanListener orphans = (topic, identifiers) -> {
	};

	private ReceiveObservations observations = ReceiveObservations.NONE;

	private DeadLetterStore deadLetters;

	private DeadLetterStore reserve;

	private DeadLetterListener onDeadLetter = (letter) -> {
	};

	private Degradations degradations;

	private Executor callers = Runnable::run;

	private ReplyIntake replies = new ReplyIntake() {

		@Override
		public boolean take(MqttDelivery delivery) {
			return false;
		}

		@Override
		public boolean ignore(MqttDelivery delivery) {
			return false;
		}

	};

	private RetryLater retryLater;

	private Losses losses = Losses.unobserved();

	private boolean countsBrokerDrops;

	private SessionLoop loop;

	private SessionClock clock;

	private LaneSettings lanes;

	public TestRouter session(String session) {
		this.session = session;
		return this;
	}

	public TestRouter durable(boolean durable) {
		this.durable = durable;
		return this;
	}

	public TestRouter receiveMaximum(int receiveMaximum) {
		this.receiveMaximum = receiveMaximum;
		return this;
	}

	public TestRouter maxHeldBytes(long maxHeldBytes) {
		this.maxHeldBytes = maxHeldBytes;
		return this;
	}

	public TestRouter ackOrder(AckOrder ackOrder) {
		this.ackOrder = ackOrder;
		return this;
	}

	public TestRouter onFailure(OnFailure onFailure) {
		this.onFailure = onFailure;
		return this;
	}

	public TestRouter grace(Duration grace) {
		this.grace = grace;
		return this;
	}

	public TestRouter retry(RouterSettings.Retry retry) {
		this.retry = retry;
		return this;
	}

	public TestRouter maxRedeliveries(int maxRedeliveries) {
		this.maxRedeliveries = maxRedeliveries;
		return this;
	}

	public TestRouter stuckAfter(Duration stuckAfter) {
		this.stuckAfter = stuckAfter;
		return this;
	}

	public TestRouter memory(InboundMemory memory) {
		this.memory = memory;
		return this;
	}

	public TestRouter inbox(RouterSettings.Inbox inbox) {
		this.inbox = inbox;
		return this;
	}

	/** Overrides the retention of the {@link #inbox}. */
	public TestRouter retention(Duration retention) {
		this.retention = retention;
		return this;
	}

	public TestRouter outages(RouterSettings.Outages outages) {
		this.outages = outages;
		return this;
	}

	public TestRouter hourlyLimit(Integer hourlyLimit) {
		this.hourlyLimit = hourlyLimit;
		return this;
	}

	public TestRouter recovery(RecoveryRequests recovery) {
		this.recovery = recovery;
		return this;
	}

	public TestRouter orphans(OrphanListener orphans) {
		this.orphans = orphans;
		return this;
	}

	public TestRouter observations(ReceiveObservations observations) {
		this.observations = observations;
		return this;
	}

	public TestRouter deadLetters(DeadLetterStore deadLetters) {
		this.deadLetters = deadLetters;
		return this;
	}

	public TestRouter reserve(DeadLetterStore reserve) {
		this.reserve = reserve;
		return this;
	}

	public TestRouter onDeadLetter(DeadLetterListener onDeadLetter) {
		this.onDeadLetter = onDeadLetter;
		return this;
	}

	public TestRouter degradations(Degradations degradations) {
		this.degradations = degradations;
		return this;
	}

	public TestRouter callers(Executor callers) {
		this.callers = callers;
		return this;
	}

	public TestRouter replies(ReplyIntake replies) {
		this.replies = replies;
		return this;
	}

	public TestRouter retryLater(RetryLater retryLater) {
		this.retryLater = retryLater;
		return this;
	}

	public TestRouter losses(Losses losses) {
		this.losses = losses;
		return this;
	}

	public TestRouter countsBrokerDrops(boolean countsBrokerDrops) {
		this.countsBrokerDrops = countsBrokerDrops;
		return this;
	}

	public TestRouter loop(SessionLoop loop) {
		this.loop = loop;
		return this;
	}

	public TestRouter clock(SessionClock clock) {
		this.clock = clock;
		return this;
	}

	public TestRouter lanes(LaneSettings lanes) {
		this.lanes = lanes;
		return this;
	}

	/** Gives each route one lane, with room for the window and four messages at QoS 0. */
	public TestRouter lanes(Executor executor, int window) {
		return lanes(new LaneSettings(executor, window, 4, 1));
	}

	public RouterSettings settings() {
		return new RouterSettings(this.session, this.durable, this.receiveMaximum, this.maxHeldBytes, this.ackOrder,
				this.onFailure, this.grace, this.retry, this.maxRedeliveries, this.stuckAfter, false, null, this.memory,
				(this.retention != null) ? this.inbox.withRetention(this.retention) : this.inbox, this.outages,
				this.hourlyLimit);
	}

	/** For a test of one of the router's parts. */
	public RouterContext context() {
		return new RouterContext(settings(), ports(), new RouterStatistics(this.losses), this.loop, this.clock);
	}

	public Router build() {
		return new Router(settings(), this.lanes, this.loop, this.clock, ports(), this.losses, this.countsBrokerDrops);
	}

	private RouterPorts ports() {
		Degradations problems = (this.degradations != null) ? this.degradations
				: new Degradations(this.session, this.clock);
		return new RouterPorts(this.recovery, this.orphans, this.observations, this.deadLetters, this.reserve,
				this.onDeadLetter, problems, this.callers, this.replies, ErrorReplies.NONE, this.retryLater, () -> true,
				ApplicationPools.NONE);
	}

}
