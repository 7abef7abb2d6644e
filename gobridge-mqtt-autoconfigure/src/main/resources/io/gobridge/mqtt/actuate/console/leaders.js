/*
 * Keeps each session as its leader last described it, and what the replicas say that cannot ask that leader.
 */

import { Freshness } from "./freshness.js";
import { SPAN } from "./history.js";
import { get, serverTime } from "./http.js";

/** A replica's report stays until it answers again, so the page is the same whichever is asked. It may never answer again. */
const REPORT_KEPT_FOR = 60_000;

/** For each session: its picture, the freshness of that, the last change of leader, and the reports by replica. */
let records = new Map();

/** If a leader cannot be asked, the status is 503 and the body is still complete. */
async function ask(path) {
	try {
		return await get(path, { view: "leader" });
	}
	catch (failure) {
		if (!failure.answer?.sessions) {
			throw failure;
		}
		return failure.answer;
	}
}

function problemOf({ leaderProblem, state, replicaName, leaderName, provided }) {
	// A new leader describes itself as a standby until it has taken over.
	if (!leaderProblem && state === "STANDBY" && replicaName && (leaderName || !provided)) {
		return "its leader is still taking over";
	}
	// The page names the session, and tries again by itself.
	return leaderProblem?.replace(/^Session '.*?': |\. Try again$/g, "");
}

/** What holds for every replica: the settings, without a state or a figure. */
function outline({ broker, clientId, deadLetterStore, routes }) {
	return {
		state: "UNKNOWN",
		broker,
		clientId,
		deadLetterStore,
		routes: routes.map(({ id, topics }) => ({ id, topics, state: "UNKNOWN" })),
		degraded: [],
		losses: [],
		connection: {},
		settlement: {},
		router: { waiting: [] },
		reconcile: { subscriptions: [], removing: [] }
	};
}

function accept(record, session, replica) {
	const [from, to] = [record.picture?.leaderName, session.leaderName];
	const hasChanged = from && to && from !== to;
	if (hasChanged) {
		record.change = { from, to, at: serverTime() };
	}
	if (hasChanged || record.freshness.isStale) {
		record.reports.clear();
	}
	record.reports.delete(replica);
	record.picture = session;
	record.freshness.succeed();
}

/** What a replica says of itself when it cannot give the leader's view. */
function reportOf({ degraded, leaderName, connection, settlement }, replica, problem) {
	return {
		replica,
		problem,
		degraded,
		leaderName,
		settlement,
		leads: leaderName === replica,
		isConnected: Boolean(connection.protocol),
		hasLapsed: degraded.some(({ reason }) => reason === "LEASE_LAPSED"),
		at: serverTime()
	};
}

function update(record, session, replica) {
	const problem = problemOf(session);
	if (problem) {
		record.reports.set(replica, reportOf(session, replica, problem));
		record.freshness.fail();
	}
	else {
		accept(record, session, replica);
	}
	record.reports.forEach(({ at }, name) => serverTime() - at > REPORT_KEPT_FOR && record.reports.delete(name));
	const { picture, freshness, change } = record;
	const reports = [...record.reports.values()]
		.sort((first, second) => second.leads - first.leads || first.replica.localeCompare(second.replica));
	return {
		...picture ?? outline(session),
		isRepeated: Boolean(problem),
		isVacant: Boolean(picture?.provided && picture.replicaName && picture.state === "STANDBY" && !picture.leaderName),
		isInDoubt: freshness.isInDoubt,
		isStale: freshness.isStale,
		lacksDatabase: freshness.isStale && reports.some(({ hasLapsed }) => hasLapsed),
		updatedAt: freshness.updatedAt,
		leaderChange: (serverTime() - change?.at < SPAN) ? change : null,
		reports
	};
}

/**
 * Gives the endpoint's answer with a list of sessions. One whose leader was not reached isRepeated from updatedAt, and
 * either isInDoubt or isStale. A stale one lacksDatabase if a replica says so. A provided one that no replica leads isVacant.
 */
export async function askLeaders(path) {
	const answer = await ask(path);
	records = new Map(Object.keys(answer.sessions)
		.map((name) => [name, records.get(name) ?? { freshness: new Freshness(), reports: new Map() }]));
	const sessions = Object.entries(answer.sessions)
		.map(([name, session]) => ({ name, ...update(records.get(name), session, answer.answeredBy ?? "A replica") }));
	return { ...answer, sessions };
}
