/*
 * Remembers each route's backlog and rate, for as long as the plots reach back.
 */

export const SPAN = 120_000;

/** Bounds the samples while an operation speeds up the polls. */
const SHORTEST_STEP = 1_500;

/** A route counts as failing for so long after a failure. */
const FAILING_FOR = 15_000;

let histories = new Map();

function append(history, route, now) {
	// Counters belong to a process: they cannot be compared across leaders, and go back in a restart.
	const isNewLeader = history.samples.length > 0 && route.leaderName !== history.leaderName;
	const isComparable = !isNewLeader && !history.hasGap;
	const elapsed = now - (history.samples.at(-1)?.at ?? -Infinity);
	if (isComparable && elapsed < SHORTEST_STEP) {
		return;
	}
	const handled = route.handled - history.handled;
	const rate = (isComparable && handled >= 0) ? 1000 * handled / elapsed : null;
	if (isComparable && route.failed > history.failed) {
		history.failedAt = now;
	}
	history.samples.push({ at: now, rate, backlog: route.backlog, isNewLeader, followsGap: history.hasGap });
	history.samples.splice(0, history.samples.findIndex(({ at }) => at >= now - SPAN));
	Object.assign(history, { handled: route.handled, failed: route.failed, leaderName: route.leaderName, hasGap: false });
}

/** Adds a sample to each route's history, and gives the route its samples, its rate and whether it is failing. */
export function recordSamples(routes) {
	const now = performance.now();
	histories = new Map(routes.map(({ key }) => [key, histories.get(key) ?? { samples: [] }]));
	for (const route of routes) {
		const history = histories.get(route.key);
		history.hasGap ||= route.isStale;
		if (!route.isRepeated) {
			append(history, route, now);
		}
		route.samples = history.samples;
		route.failing = now - history.failedAt < FAILING_FOR;
		route.rate = history.hasGap ? null : history.samples.at(-1)?.rate;
	}
}

/** What happened without answers is unknown, so the next sample gets no rate. */
export function interruptHistories() {
	histories.forEach((history) => history.hasGap = true);
}

document.addEventListener("visibilitychange", interruptHistories);
