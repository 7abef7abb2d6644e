/*
 * The sessions, each with its problems and their remedies.
 */

import { $, button, element, keep, setNotice, setPill, setText, setVisible } from "./dom.js";
import { ago, bytes, count, plural, secondsSince, sentence, some, time, words } from "./format.js";
import { NOTABLE_LAG } from "./model.js";
import { showProblems } from "./problems.js";

/** The tone of each state, most urgent first. */
const TONES = {
	DATABASE_UNAVAILABLE: "bad",
	LEADER_UNREACHABLE: "bad",
	FAILED: "bad",
	MIGRATION_REQUIRED: "bad",
	RECONNECTING: "bad",
	DEGRADED: "warn",
	CONNECTING: "warn",
	RECONCILING: "warn",
	STOPPED: "calm",
	ACTIVE: "ok",
	STANDBY: "calm"
};

const STATES = Object.keys(TONES);

/** Sessions that are listed before "Show all". */
const SESSION_LIMIT = 5;

/** Seconds for which a loss stands out, as long as the longest alert. It stays listed until the restart. */
const RECENT_LOSS = 3_600;

const CONNECTION_REMEDIES = {
	CONNECTING: "The session keeps trying. Check the broker, the network and the credentials.",
	RECONNECTING: "The session keeps trying. Check the broker, the network and the credentials.",
	FAILED: "The session does not try again. Remove the cause, and restart the application."
};

const STANDBY = {
	reason: "STANDBY",
	tone: "calm",
	problem: "Another instance has this session. This instance stands by, and knows nothing of the other's backlogs",
	remedy: "This instance takes over when the other instance stops. To act on messages, open the other instance's console."
};

let described = [];

let showsAll = false;

const toggle = $("sessions").appendChild(button("", () => {
	showsAll = !showsAll;
	render();
}, "more"));

toggle.hidden = true;

/** As in health, any problem degrades a session that otherwise works. */
export function stateOf({ state, degraded, isStale, lacksDatabase }) {
	if (isStale) {
		return lacksDatabase ? "DATABASE_UNAVAILABLE" : "LEADER_UNREACHABLE";
	}
	return (["ACTIVE", "STANDBY"].includes(state) && degraded.length > 0) ? "DEGRADED" : state;
}

export function toneOf(session) {
	return TONES[stateOf(session)] ?? "calm";
}

export function byUrgency(first, second) {
	return STATES.indexOf(stateOf(first)) - STATES.indexOf(stateOf(second))
		|| second.losses.some(isRecent) - first.losses.some(isRecent);
}

function stateProblem({ state, connection, reconcile: { migration } }) {
	if (migration) {
		return { reason: state, problem: migration.reason, tone: "bad", remedy: migration.waysOut.map(sentence).join("\n") };
	}
	if (state === "STANDBY") {
		return STANDBY;
	}
	return CONNECTION_REMEDIES[state] && connection.lastError && { reason: "NOT_CONNECTED", problem: connection.lastError,
		remedy: CONNECTION_REMEDIES[state], since: connection.lastErrors[0]?.since, tone: "bad" };
}

/** Messages that no running route takes, before the session counts as degraded for it. */
function waitingProblem({ degraded, router: { waiting } }) {
	const isReported = degraded.some(({ reason }) => reason === "MESSAGES_WAIT");
	return !isReported && waiting.length > 0 && secondsSince(waiting[0].since) >= NOTABLE_LAG && {
		reason: "MESSAGES_WAIT",
		problem: `No running route takes the messages on ${some(waiting.map(({ topic }) => topic))}`,
		remedy: "Resume their route, or add a route for these topics.",
		since: waiting[0].since
	};
}

function isRecent({ last }) {
	return secondsSince(last) < RECENT_LOSS;
}

/** The newest first. */
export function recentLosses(sessions) {
	return sessions.flatMap(({ losses }) => losses).filter(isRecent).sort(byNewest);
}

function byNewest(first, second) {
	return Date.parse(second.last) - Date.parse(first.last);
}

function lossProblem(loss) {
	const { kind, problem, remedy, first, last } = loss;
	const when = (time(first) === time(last)) ? `at ${time(last)}` : `from ${time(first)} to ${time(last)}`;
	return { reason: kind, problem, remedy, when, tone: isRecent(loss) ? "bad" : "calm" };
}

function changeProblem({ leaderChange: change }) {
	return change && { reason: "LEADER_CHANGED", tone: "calm", when: `at ${time(change.at)}`,
		problem: `The leader is now ${change.to}, after ${change.from}. `
			+ "Counts, recent messages and topics now come from the new leader alone" };
}

/** What the replicas say that cannot ask the leader. Each problem names its replica. */
function reportedProblems({ reports, isStale }) {
	const named = (replica, entry) => ({ ...entry, skip: null, giveUp: null, subject: [replica, entry.subject].filter(Boolean).join(" "),
		problem: `Replica ${replica}: ${entry.problem}` });
	return [
		// Where the database is missing, the leader may well be reachable, or be the one that answers.
		...reports.filter(({ hasLapsed }) => !(isStale && hasLapsed)).map(({ replica, problem, at }) => named(replica,
			isStale ? { reason: "LEADER_UNREACHABLE", tone: "bad", problem } : { reason: "REPLICA_CUT_OFF", when: `at ${time(at)}`, problem })),
		...reports.flatMap(({ replica, degraded }) => degraded.map((entry) => named(replica, entry)))
	];
}

/** The session's problems name only the first refused entries, so the whole list replaces them. */
function withRefusedEntries({ degraded, topology }) {
	const first = degraded.find(({ reason }) => reason === "TOPOLOGY_ENTRY");
	if (!first || !topology) {
		return degraded;
	}
	return [...degraded.filter(({ reason }) => reason !== first.reason),
		...topology.refused.map(({ route, reason, previousVersionRuns }) => ({
			reason: "REFUSED_ROUTE",
			subject: route,
			since: first.since,
			problem: `The provided route '${route}' is refused: ${reason}`,
			remedy: "Correct or remove the entry. " + (previousVersionRuns ? "Its previous version runs until then."
				: "It has no previous version, so no inherited run-time filter is removed until then.")
		}))];
}

function problemsOf(session) {
	const own = [stateProblem(session), ...withRefusedEntries(session), !session.isStale && waitingProblem(session),
		...[...session.losses].sort(byNewest).map(lossProblem), changeProblem(session)].filter(Boolean);
	const reported = reportedProblems(session);
	if (!session.isStale) {
		return [...own, ...reported];
	}
	// The leader's problems may have ended since.
	const asOf = `as of ${time(session.updatedAt)}`;
	return [...reported, ...own.filter(({ reason }) => !reported.some((entry) => entry.reason === reason))
		.map((entry) => ({ ...entry, tone: "calm", since: null, skip: null, giveUp: null, when: entry.when ?? asOf }))];
}

function factsOf({ state, leaderName, isStale, lacksDatabase, broker, clientId, connection, inbox, outbox, settlement, topology }) {
	if (state === "UNKNOWN") {
		return [["Broker", broker], ["Client", clientId]];
	}
	return [
		leaderName && [isStale ? "Last leader" : "Leader", leaderName],
		["Broker", broker],
		["Client", clientId],
		connection.protocol && ["MQTT", connection.protocol],
		["Reconnects", count(connection.reconnects)],
		!lacksDatabase && ["Unsettled", count(settlement.unsettled)],
		(inbox || state !== "STANDBY") && ["Inbox", inbox ? `${bytes(inbox.bytes)} of ${bytes(inbox.maxBytes)}` : "none"],
		inbox?.unrouted > 0 && ["Unrouted", count(inbox.unrouted)],
		outbox?.records > 0 && ["Outbox", count(outbox.records)],
		topology && ["Providers answered", topology.answeredAt ? ago(topology.answeredAt) : "not yet"]
	].filter(Boolean);
}

function describeSession(session) {
	return {
		key: session.name,
		name: session.name,
		state: words(stateOf(session)),
		tone: toneOf(session),
		facts: factsOf(session),
		isStale: session.isStale,
		problems: problemsOf(session)
	};
}

function describeRetired({ session, clientId, broker, state, problem, since }) {
	return {
		key: JSON.stringify([session, clientId, broker]),
		name: session,
		state: "Retiring",
		tone: "warn",
		facts: [["Broker", broker], ["Client", clientId]],
		problems: [{ reason: state, problem, since }]
	};
}

function createSession({ name }) {
	return element("li", "session",
		element("div", "summary", element("h3", "", name), element("span", "pill"), element("dl", "facts")), element("ul"));
}

function updateSession(item, session) {
	const [, state, facts] = item.firstChild.children;
	setPill(state, session.state, session.tone);
	facts.classList.toggle("stale", Boolean(session.isStale));
	keep(facts, session.facts, ([name]) => name, ([name]) => element("div", "", element("dt", "", name), element("dd")),
		(fact, [, value]) => setText(fact.lastChild, value));
	showProblems(item.lastChild, session.name, session.problems);
}

function render() {
	keep($("session-list"), showsAll ? described : described.slice(0, SESSION_LIMIT), ({ key }) => key, createSession,
		updateSession);
	setVisible(toggle, described.length > SESSION_LIMIT);
	setText(toggle, showsAll ? "Show fewer" : `Show all ${plural(described.length, "session")}`);
}

export function showSessions(sessions, retired) {
	described = [...[...sessions].sort(byUrgency).map(describeSession),
		...retired.filter(({ problem }) => problem).map(describeRetired)];
	render();
	setNotice($("sessions-empty"), (described.length === 0) ? "No sessions. Set gobridge.mqtt.url to connect to a broker." : null);
}

export function showSessionsUnavailable(text) {
	described = [];
	render();
	setNotice($("sessions-empty"), text);
}
