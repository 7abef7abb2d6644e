package io.gobridge.mqtt.engine;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.plan.DemandOrigin;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.ReplySubscription;
import io.gobridge.mqtt.publish.RequestFlow;
import io.gobridge.mqtt.reconcile.ReconcileSnapshot;
import io.gobridge.mqtt.reconcile.SubscriptionState;
import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.router.inbound.RoutePlanner;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a session's requests with subscribing and receiving.
 */
final class RequestReplies implements ReplySubscription, ReplyIntake {

	/**
	 * Stands in for the routes that want the subscription, in the endpoint and the log.
	 */
	static final String OWNER = "replies to requests";

	private static final Logger logger = LoggerFactory.getLogger(RequestReplies.class);

	private final RequestFlow requests;

	/** The requests of the sessions over which a route of this one may ask. */
	private RequestFlow[] allSessions;

	private final AtomicBoolean warned = new AtomicBoolean();

	private final SessionLoop loop;

	private volatile @Nullable RoutePlanner planner;

	/** Only used on the session's thread. */
	private @Nullable String wanted;

	RequestReplies(Function<ReplySubscription, RequestFlow> requests, SessionLoop loop) {
		this.requests = requests.apply(this);
		this.allSessions = new RequestFlow[] { this.requests };
		this.loop = loop;
	}

	/** Called at each start, which has a new planner. */
	void subscribeThrough(RoutePlanner planner) {
		this.planner = planner;
		// For requests that were sent while the session stood by.
		this.loop.execute(() -> {
			if (this.wanted != null) {
				want(this.wanted);
			}
		});
	}

	/** Lets sessions that have not started know the replies to the requests of others. */
	static void link(Stream<RequestReplies> sessions, Stream<RequestReplies> asked) {
		RequestFlow[] flows = asked.map(RequestReplies::requests).toArray(RequestFlow[]::new);
		sessions.forEach((session) -> session.allSessions = flows);
	}

	RequestFlow requests() {
		return this.requests;
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void want(@Nullable String topic) {
		RoutePlanner planner = this.planner;
		this.wanted = topic;
		if (planner == null) {
			return;
		}
		planner.replies((topic != null) ? demand(topic) : null).whenComplete((done, failure) -> {
			if (failure != null && topic != null) {
				// A route wants the topic with conflicting options.
				this.loop.execute(() -> this.requests.refused(topic, MqttPublishException.NO_REASON_CODE,
						Objects.requireNonNullElse(failure.getMessage(), failure.toString())));
			}
		});
	}

	private static Demand demand(String topic) {
		return new Demand(OWNER, TopicFilter.of(topic), 1, false, false, RetainHandling.DEFAULT, DemandOrigin.REPLY);
	}

	/**
	 * Checks the broker's answer for the reply topic.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void look(ReconcileSnapshot snapshot) {
		String topic = this.wanted;
		if (topic == null) {
			return;
		}
		for (SubscriptionStatus status : snapshot.subscriptions()) {
			if (status.filter().equals(topic)) {
				Integer code = status.reasonCode();
				if (status.grantedQos() != null) {
					this.requests.subscribed(topic);
				}
				else if (status.state() == SubscriptionState.REFUSED && code != null) {
					this.requests.refused(topic, code, status.reason());
				}
				return;
			}
		}
	}

	@Override
	public boolean take(MqttDelivery delivery) {
		return this.requests.take(delivery);
	}

	@Override
	public boolean isReply(MqttDelivery delivery) {
		for (RequestFlow flow : this.allSessions) {
			if (flow.isOnReplyTopic(delivery)) {
				return true;
			}
		}
		return false;
	}

	@Override
	public boolean isWithheld(MqttDelivery reply, String route) {
		for (RequestFlow flow : this.allSessions) {
			if (flow.isWithheld(reply, route)) {
				return true;
			}
		}
		if (this.warned.compareAndSet(false, true)) {
			logger.warn("Session '{}': route '{}' also receives the replies on {}. If it sends requests from another "
					+ "thread, each reply causes a new request. Set publish.reply-topic to a topic outside its filters, "
					+ "or give that executor a ContextPropagatingTaskDecorator", reply.session(), route,
					TopicNames.printable(reply.topic()));
		}
		return false;
	}

	@Override
	public boolean ignore(MqttDelivery delivery) {
		return this.requests.ignore(delivery);
	}

}
