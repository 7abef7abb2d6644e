/*
 * Remembers each route's backlog and rate, for as long as the plots reach back.
 */

export const SPAN = 120_000;

/** Bounds the samples while an operation speeds up the polls. */
const SHORTEST_STEP = 1_500;

/** A route counts as failing for so long after a failure. */
const FAILING_FOR = 15_000;

let histories = new Map();

let lastSampleAt = -Infinity;

function append(history, route, now) {
	const handled = route.handled - history.handled;
	// A counter that went back belongs to a restarted application.
	const rate = (handled >= 0) ? 1000 * handled / (now - lastSampleAt) : null;
	if (route.failed > history.failed) {
		history.failedAt = now;
	}
	history.handled = route.handled;
	history.failed = route.failed;
	history.samples.push({ at: now, rate, backlog: route.backlog });
	history.samples.splice(0, history.samples.findIndex(({ at }) => at >= now - SPAN));
}

/** Adds a sample to each route's history, and gives the route its samples, its rate and whether it is failing. */
export function recordSamples(routes) {
	const now = performance.now();
	if (now - lastSampleAt >= SHORTEST_STEP) {
		histories = new Map(routes.map((route) => {
			const history = histories.get(route.key) ?? { samples: [] };
			append(history, route, now);
			return [route.key, history];
		}));
		lastSampleAt = now;
	}
	for (const route of routes) {
		const history = histories.get(route.key);
		route.samples = history?.samples ?? [];
		route.failing = now - history?.failedAt < FAILING_FOR;
		route.rate = route.samples.at(-1)?.rate;
	}
}
