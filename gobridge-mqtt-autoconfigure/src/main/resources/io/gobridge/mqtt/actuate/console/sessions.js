/*
 * The sessions, each with its problems and their remedies.
 */

import { $, button, element, keep, setNotice, setPill, setText, setVisible } from "./dom.js";
import { NAMES, ago, bytes, count, plural, secondsSince, sentence, some, time, words } from "./format.js";
import { NOTABLE_LAG } from "./model.js";
import { showProblems } from "./problems.js";

/** The tone of each state, most urgent first. */
const TONES = {
	DATABASE_UNAVAILABLE: "bad",
	LEADER_UNREACHABLE: "bad",
	FAILED: "bad",
	MIGRATION_REQUIRED: "bad",
	RECONNECTING: "bad",
	NOT_CONNECTED: "bad",
	NO_LEADER: "bad",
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

const APPLICATION = "@application";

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

const VACANT = {
	reason: "NOT_CONNECTED",
	tone: "bad",
	problem: "No replica leads this session, so it receives nothing",
	remedy: "A replica takes the lead once the broker accepts it. Check the broker, the network and the credentials."
};

let described = [];

let emptyText = null;

let showsAll = false;

const toggle = $("sessions").appendChild(button("", () => {
	showsAll = !showsAll;
	render();
}, "more"));

toggle.hidden = true;

$("session-search").addEventListener("input", render);

/** As in health, any problem degrades a session that otherwise works. */
export function stateOf({ state, connection, degraded, isStale, lacksDatabase, isVacant }) {
	if (isStale) {
		return lacksDatabase ? "DATABASE_UNAVAILABLE" : "LEADER_UNREACHABLE";
	}
	if ((state === "CONNECTING" || isVacant) && connection.lastError) {
		return "NOT_CONNECTED";
	}
	if (isVacant) {
		return "NO_LEADER";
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

function stateProblem({ state, isVacant, connection, reconcile: { migration } }) {
	if (migration) {
		return { reason: state, problem: migration.reason, tone: "bad", remedy: migration.waysOut.map(sentence).join("\n") };
	}
	if (state === "STANDBY" && !(isVacant && connection.lastError)) {
		return isVacant ? VACANT : STANDBY;
	}
	const remedy = isVacant ? VACANT.remedy : CONNECTION_REMEDIES[state];
	return remedy && connection.lastError && { reason: "NOT_CONNECTED", problem: errorOf(connection), remedy,
		since: connection.lastErrors[0]?.since, tone: "bad" };
}

/** The plain sentence that the user of a provided session reads comes first. */
function errorOf({ lastError, customerError }) {
	return (customerError && customerError !== lastError) ? `Its user reads “${sentence(customerError)}” Details: ${lastError}` : lastError;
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

function refusalProblem({ route, session, reason, previousVersionRuns }, since) {
	const [kind, subject, effect] = (route != null)
		? ["route", route, "It has no previous version, so no inherited run-time filter is removed until then."]
		: ["session", session, "Until then it does not connect, and its routes do not run."];
	return {
		reason: `REFUSED_${kind.toUpperCase()}`,
		subject,
		since,
		problem: `The provided ${kind} '${subject}' is refused: ${reason}`,
		remedy: `Correct or remove the entry. ${previousVersionRuns ? "Its previous version runs until then." : effect}`
	};
}

/** The problems name only the first refused entries, so the whole list replaces them. A session stands for its routes. */
function withRefusedEntries({ degraded, topology }) {
	const first = degraded.find(({ reason }) => reason === "TOPOLOGY_ENTRY");
	if (!first || !topology?.refused.length) {
		return degraded;
	}
	const sessions = new Set(topology.refused.filter(({ route }) => route == null).map(({ session }) => session));
	return [...degraded.filter(({ reason }) => reason !== first.reason), ...topology.refused
		.filter(({ route, session }) => route == null || !sessions.has(session))
		.map((entry) => refusalProblem(entry, first.since))];
}

function answerFact({ answeredAt }) {
	return ["Providers answered", answeredAt ? ago(answeredAt) : "not yet"];
}

function problemsOf(session) {
	const ofState = stateProblem(session);
	// If a customer's broker accepts no connection, the connection for publishing is no problem of its own.
	const isExplained = ({ reason }) => reason === "PUBLISH_CONNECTION" && session.provided && ofState?.reason === "NOT_CONNECTED"
		&& session.connection.lastError;
	const own = [ofState, ...withRefusedEntries(session).filter((entry) => !isExplained(entry)), !session.isStale && waitingProblem(session),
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

function factsOf({ state, leaderName, isStale, lacksDatabase, broker, clientId, connection, inbox, outbox, router, settlement, topology, provided }) {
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
		inbox?.retention && ["Replay", inbox.oldestKept ? `back to ${time(inbox.oldestKept)}` : "nothing kept"],
		inbox?.unrouted > 0 && ["Unrouted", count(inbox.unrouted)],
		router.retryLater > 0 && ["Stored retries", count(router.retryLater)],
		outbox?.records > 0 && ["Outbox", count(outbox.records)],
		topology && !provided && answerFact(topology)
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

/** The problems that belong to no session. */
function describeApplication(application) {
	return {
		key: APPLICATION,
		name: "Application",
		state: "Degraded",
		tone: "warn",
		facts: application.topology ? [answerFact(application.topology)] : [],
		problems: withRefusedEntries(application)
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

function textOf({ name, state, facts, problems }) {
	return [name, state, ...facts.map(([, value]) => value), ...problems.map(({ problem }) => problem)].join(" ").toLowerCase();
}

function render() {
	const query = $("session-search").value.trim().toLowerCase();
	const found = query ? described.filter((session) => textOf(session).includes(query)) : described;
	// The application stays in view, however many sessions come before it.
	const sessions = found.filter(({ key }) => key !== APPLICATION);
	const hidden = new Set(showsAll ? [] : sessions.slice(SESSION_LIMIT));
	keep($("session-list"), found.filter((entry) => !hidden.has(entry)), ({ key }) => key, createSession, updateSession);
	setVisible($("session-search"), described.length > SESSION_LIMIT || query !== "");
	setVisible(toggle, sessions.length > SESSION_LIMIT);
	setText(toggle, showsAll ? "Show fewer" : `Show all ${plural(sessions.length, "session")}`);
	setNotice($("sessions-empty"), emptyText ?? (found.length === 0 && "No sessions match the search."));
}

/** Counts the sessions of each state, where the list does not show them all. */
function showTally(sessions) {
	const isNeeded = sessions.length > SESSION_LIMIT;
	const states = new Map();
	sessions.forEach(({ state, tone }) => states.set(state, { tone, total: (states.get(state)?.total ?? 0) + 1 }));
	setNotice($("session-total"), isNeeded && count(sessions.length));
	setVisible($("session-tally"), isNeeded);
	keep($("session-tally"), isNeeded ? [...states] : [], ([state]) => state, () => element("li", "pill"),
		(item, [state, { tone, total }]) => setPill(item, `${count(total)} ${state.toLowerCase()}`, tone));
}

function explainNoSessions(application) {
	if (!application) {
		return "No sessions. Set gobridge.mqtt.url to connect to a broker.";
	}
	const answeredAt = application.topology?.answeredAt;
	return `No sessions. The providers ${answeredAt ? `answered ${ago(answeredAt)}` : "have not answered yet"}.`;
}

/** The application is described only if it has a provider. */
export function showSessions(sessions, retired, application) {
	const sorted = [...sessions].sort((first, second) => byUrgency(first, second) || NAMES.compare(first.name, second.name))
		.map(describeSession);
	const troubled = sorted.filter(({ tone }) => ["bad", "warn"].includes(tone));
	described = [
		...troubled,
		...(application?.degraded.length > 0) ? [describeApplication(application)] : [],
		...sorted.filter((session) => !troubled.includes(session)),
		...retired.filter(({ problem }) => problem).map(describeRetired)
	];
	emptyText = (sessions.length === 0) ? explainNoSessions(application) : null;
	showTally(sorted);
	render();
}

export function showSessionsUnavailable(text) {
	described = [];
	emptyText = text;
	showTally([]);
	render();
}
