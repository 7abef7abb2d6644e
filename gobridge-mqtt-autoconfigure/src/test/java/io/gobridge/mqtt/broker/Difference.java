package io.gobridge.mqtt.broker;

import org.jspecify.annotations.Nullable;

/**
 * What brokers do each in their own way. The tests expect of a {@link BrokerKind} just
 * what it declares, and {@code docs/appendix/broker-differences.md} has a row for each.
 */
public enum Difference {

	// MQTT leaves these open.

	COPY_FOR_EACH_FILTER("3.3.4", "sends a message once for each filter that matches it",
			"each copy goes to the routes of its filter; over MQTT 3.1.1, each goes to all matching routes",
			"application.routes.OverlappingFiltersTests#aCopyForEachIdentifierIsHandledOnceForEach"),

	GRANTS_QOS_1("3.9.3", "has QoS 0 and 1 only", "the session is `DEGRADED` where a route asks for QoS 2",
			"reconcile.DowngradedSubscriptionTests#aLowerQosIsConfirmedTwiceBeforeItIsAccepted"),

	CONFIRMS_BEFORE_IT_WRITES("4.1.1",
			"confirms messages before they are on the disk, and loses them when it is killed",
			"nothing helps: they are gone", null),

	CONFIRMS_WHILE_IT_STOPS("4.1.1", "confirms messages during an orderly shutdown, and loses them",
			"nothing helps: stop the publishers first", null, true),

	NO_SHARED_SUBSCRIPTIONS("3.2.2.3.13", "has no shared subscriptions",
			"a route with a `group` is `REFUSED`, and the session `DEGRADED`",
			"application.delivery.BrokerContractTests#aMessageOfAGroupIsHandledByOneInstance"),

	// These break a rule.

	REWRITES_DOTS("MQTT-3.3.2-3", "delivers `spBv1.0/g` as `spBv1/0/g`",
			"the dots that the filter spells out are restored",
			"application.delivery.BrokerContractTests#aTopicWithDotsReachesItsRoute"),

	REFUSES_DOTS("4.7.3", "refuses a topic or filter with a dot or a space",
			"the route is `REFUSED`; a publish fails as `UNCERTAIN` after five lost connections",
			"application.delivery.BrokerContractTests#whatTheBrokerRefusesStopsNothingElse"),

	CLOSES_ON_QOS_2("4.3.3", "closes the connection on a publish at QoS 2",
			"the publish fails as `UNCERTAIN` after five lost connections",
			"application.delivery.BrokerContractTests#whatTheBrokerRefusesStopsNothingElse"),

	RESENDS_ON_A_TIMER("MQTT-4.4.0-1",
			"sends an unacknowledged message again every 30 s, instead of when the session resumes",
			"a copy on the same connection is ignored; after a reconnect it is handled behind newer messages",
			"application.delivery.BrokerContractTests#caseB01AndB03WhatWasQueuedWhileTheApplicationWasAwayArrives"),

	LEAKS_DOLLAR_TOPICS("MQTT-4.7.2-1", "delivers its own `$` topics for the filter `#`",
			"they are dropped as orphans, and reach no handler",
			"application.delivery.BrokerContractTests#aRouteForEverythingGetsNoTopicsOfTheBroker"),

	HIDES_THE_SESSION("MQTT-3.2.2-2", "never says that it has kept a session (Session Present)",
			"the session is reported as lost and subscribes again; queued messages still arrive",
			"application.sessions.LostWhileDownTests#theNextProcessKnowsByItsLedgerThatMessagesAreGone"),

	HANGS_ON_A_REPEATED_PUBLISH("MQTT-4.3.2-4",
			"does not answer a publish that is sent again, and then stops answering some clients",
			"the publish fails after `publish.timeout`",
			"publish.TimeoutTests#anUnansweredMessageTimesOutButItsIdentifierStaysTaken"),

	NO_RETAINED_FOR_WILDCARDS("MQTT-3.3.1-9", "sends no retained message for a topic filter with wildcards",
			"nothing: give topics with a retained message a route of their own", null),

	HIDES_RETAIN("3.3.1.3", "sends retained messages without the RETAIN flag at QoS 1 and 2",
			"nothing: `MqttDelivery.retained()` is `false`", null),

	WITHHOLDS_RETAINED("3.3.1.3",
			"does not send a message with the RETAIN flag to an existing subscription with a wildcard",
			"nothing: the session does not get it", null),

	EXCEEDS_RECEIVE_MAXIMUM("MQTT-3.3.4-9", "sends more unacknowledged messages than it may",
			"the further messages wait [in memory, or at the broker](../delivery.md#bounds)",
			"router.inbound.RouterTests#aResumedSessionIsAdmittedBeyondTheReceiveMaximum"),

	ALL_IDENTIFIERS_ON_EACH_COPY("MQTT-3.3.4-5", "sends a copy for each filter, and names all filters in each",
			"every copy is handled by the routes of all those filters: avoid overlapping filters",
			"application.routes.OverlappingFiltersTests#copiesThatNameAllFiltersAreForTheRoutesOfAll"),

	OUT_OF_ORDER("MQTT-4.6.0-5", "at times sends messages of one topic out of order",
			"nothing: they are handled in the order in which they come", null, true),

	CONFIRMS_ANY_UNSUBSCRIBE("3.11.3", "confirms UNSUBSCRIBE for a filter that it does not have",
			"the filter counts as removed once a grace window has passed without its messages",
			"reconcile.OrphanRemovalsTests#aDeliveryAfterAConfirmedRemovalShowsThatNothingWasRemoved"),

	SILENT_TAKE_OVER("3.1.4", "closes a connection whose session another client takes over without saying so (0x8E)",
			"it counts as a lost connection", "transport.ConnectionEndTests#socketEnds"),

	WILL_WAITS_FOR_THE_SESSION("MQTT-3.1.2-8",
			"publishes the will of a durable session when the session ends, and not when the connection does",
			"nothing: set `session.will.delay=1s` to get the will in time", null);

	private final String rule;

	private final String what;

	private final String answer;

	private final @Nullable String test;

	private final boolean sometimes;

	Difference(String rule, String what, String answer, @Nullable String test) {
		this(rule, what, answer, test, false);
	}

	Difference(String rule, String what, String answer, @Nullable String test, boolean sometimes) {
		this.rule = rule;
		this.what = what;
		this.answer = answer;
		this.test = test;
		this.sometimes = sometimes;
	}

	/**
	 * Where MQTT 5 says what a broker has to do.
	 * @return a section, or the number of a statement that is broken
	 */
	public String rule() {
		return this.rule;
	}

	public String what() {
		return this.what;
	}

	/**
	 * What the engine makes of it.
	 * @return the answer
	 */
	public String answer() {
		return this.answer;
	}

	/**
	 * The test of the answer, with a broker that does just this.
	 * @return class and method, or {@code null} where there is no answer
	 */
	public @Nullable String test() {
		return this.test;
	}

	/** Whether it cannot be provoked. */
	public boolean sometimes() {
		return this.sometimes;
	}

}
