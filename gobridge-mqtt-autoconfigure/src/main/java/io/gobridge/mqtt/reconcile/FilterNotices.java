package io.gobridge.mqtt.reconcile;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.reconcile.Answer.Grant;
import io.gobridge.mqtt.reconcile.Answer.Refusal;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTrie;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells operators what a change to a filter means.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class FilterNotices {

	private static final Logger logger = LoggerFactory.getLogger(FilterReconciler.class);

	private final ReconcilePorts ports;

	private boolean warnedOfGroups;

	private int refused;

	private int downgraded;

	/** Built when needed, since thousands of filters may be removed together. */
	private @Nullable TopicTrie<TopicFilter> wantedFilters;

	FilterNotices(ReconcilePorts ports) {
		this.ports = ports;
	}

	void changed(ManagedFilter before, ManagedFilter after, Collection<ManagedFilter> all) {
		WantedSubscription wanted = after.wanted();
		if ((wanted == null) != (before.wanted() == null)) {
			this.wantedFilters = null;
		}
		if (wanted != null) {
			if (wanted.filter().isShared()) {
				shared(before.wanted(), wanted);
			}
			answer(wanted, before.broker(), after);
			refusal(wanted, before, after);
			downgrade(wanted, before, after);
		}
		else {
			leaving(before, after, all);
		}
	}

	/** Warns about what is legal but rarely intended. */
	private void shared(@Nullable WantedSubscription before, WantedSubscription wanted) {
		if (this.ports.settings().durable() && !this.warnedOfGroups) {
			this.warnedOfGroups = true;
			logger.info("Session '{}' is durable and has the shared subscription '{}'. Each instance needs a "
					+ "client identifier of its own, and one that is gone for good keeps its share of the "
					+ "messages until its session expires", this.ports.session(), shown(wanted.filter()));
		}
		if (wanted.retained() != RetainHandling.DEFAULT
				&& (before == null || before.retained() == RetainHandling.DEFAULT)) {
			logger.warn(
					"Session '{}': '{}', wanted by {}, is a shared subscription: retain handling has no "
							+ "meaning for it, as a broker sends no retained messages to a group",
					this.ports.session(), shown(wanted.filter()), wanted.owners());
		}
	}

	private void answer(WantedSubscription wanted, BrokerState before, ManagedFilter after) {
		if (before.isAsked() && before.isInFlight() && before != after.broker()) {
			this.ports.listener().answered(wanted, after.isGrantedAsWanted(), before != BrokerState.ASKED);
		}
	}

	private static boolean isRefusedAnew(ManagedFilter before, ManagedFilter after) {
		Refusal was = before.refusal();
		Refusal now = after.refusal();
		return now != null && (was == null || was.code() != now.code());
	}

	private void refusal(WantedSubscription wanted, ManagedFilter before, ManagedFilter after) {
		if (isRefusedAnew(before, after)) {
			this.refused++;
			logger.error(
					"Session '{}': the broker refuses '{}' with {}. It is wanted by {}, and is asked "
							+ "for again. Check what the broker allows this client to subscribe to",
					this.ports.session(), shown(wanted.filter()), after.refusal(), wanted.owners());
			this.ports.listener().refused(SubscriptionStatus.of(after, wanted, false));
		}
		else if (before.refusal() != null && after.refusal() == null && after.broker() == BrokerState.GRANTED) {
			logger.info("Session '{}': the broker now grants '{}'", this.ports.session(), shown(wanted.filter()));
		}
	}

	private void downgrade(WantedSubscription wanted, ManagedFilter before, ManagedFilter after) {
		Grant was = lower(wanted, before);
		Grant now = lower(wanted, after);
		if (now == null) {
			if (was != null && was.isAccepted() && after.isGrantedAsWanted()) {
				logger.info("Session '{}': the broker grants '{}' at QoS {} again", this.ports.session(),
						shown(wanted.filter()), wanted.qos());
			}
		}
		else if (now.isAccepted() && (was == null || was.qos() != now.qos() || !was.isAccepted())) {
			this.downgraded += (was == null || was.qos() != now.qos()) ? 1 : 0;
			logger.error(
					"Session '{}': the broker grants '{}' at QoS {} only, where QoS {} is wanted by "
							+ "{}. Messages arrive with less than the wanted guarantee until the configuration "
							+ "of the broker, or what it allows this client, is changed",
					this.ports.session(), shown(wanted.filter()), now.qos(), wanted.qos(), wanted.owners());
		}
		else if (was == null || was.qos() != now.qos()) {
			this.downgraded++;
			logger.info(
					"Session '{}': the broker grants '{}' at QoS {} where QoS {} is wanted by {}. "
							+ "Asking again, in case that passes",
					this.ports.session(), shown(wanted.filter()), now.qos(), wanted.qos(), wanted.owners());
		}
		else if (now.failures() == 1 && was.failures() == 0) {
			logger.warn("Session '{}': the broker was asked again for '{}' at QoS {} and did not grant it. It is "
					+ "asked again later", this.ports.session(), shown(wanted.filter()), wanted.qos());
		}
	}

	private static @Nullable Grant lower(WantedSubscription wanted, ManagedFilter filter) {
		Grant grant = filter.grant();
		return (grant != null && grant.isLower() && grant.asked() == wanted.qos()) ? grant : null;
	}

	private void leaving(ManagedFilter before, ManagedFilter after, Collection<ManagedFilter> all) {
		Refusal refusal = after.refusal();
		if (refusal != null && isRefusedAnew(before, after)) {
			logger.warn("Session '{}': the broker does not unsubscribe '{}': {}. It is asked again{}",
					this.ports.session(), shown(after.filter()), refusal,
					(refusal.due() != null) ? "" : " on the next connection");
		}
		else if (after.broker() == BrokerState.DRAINING && before.broker() != BrokerState.DRAINING) {
			logger.info("Session '{}': no route has the filter '{}' any more, so it is being unsubscribed. {}",
					this.ports.session(), shown(after.filter()), remainingMessages(after.filter(), all));
		}
		else if (before.broker() == BrokerState.EVICTING && after.broker() == BrokerState.UNPROVEN) {
			logger.info(
					"Session '{}': the former filter '{}' is unsubscribed. It is forgotten when "
							+ "nothing has come for it for {}{}",
					this.ports.session(), shown(after.filter()),
					LogText.duration(this.ports.settings().unmatchedGrace()),
					(after.due() == null) ? " on a new connection" : "");
		}
	}

	private String remainingMessages(TopicFilter removed, Collection<ManagedFilter> all) {
		List<TopicFilter> heirs = new ArrayList<>();
		return wantedAmong(all).anyIntersecting(removed, (other) -> other.covers(removed) && heirs.add(other))
				? "Its messages are still handled, since '" + shown(heirs.get(0)) + "' covers it"
				: "Its remaining messages become dead letters, unless another route matches their topic";
	}

	private TopicTrie<TopicFilter> wantedAmong(Collection<ManagedFilter> all) {
		if (this.wantedFilters == null) {
			TopicTrie.Builder<TopicFilter> trie = TopicTrie.builder();
			all.stream()
				.filter((each) -> each.wanted() != null)
				.forEach((each) -> trie.add(each.filter(), each.filter()));
			this.wantedFilters = trie.build();
		}
		return this.wantedFilters;
	}

	int refused() {
		return this.refused;
	}

	int downgraded() {
		return this.downgraded;
	}

	/** The broker may have chosen the reply topic. */
	private static String shown(Object filter) {
		return LogText.escaped(filter.toString());
	}

}
