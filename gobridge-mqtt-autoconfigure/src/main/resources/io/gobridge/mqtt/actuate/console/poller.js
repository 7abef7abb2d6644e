/*
 * Repeats tasks: never two runs of one task at a time, and none in a hidden tab.
 */

/** A slow task waits this many times its duration, so that it takes a bounded share of the server. */
const IDLE_FACTOR = 3;

const LONGEST_WAIT = 30_000;

const pollers = new Set();

async function run(poller) {
	clearTimeout(poller.timer);
	if (poller.running) {
		poller.again = true;
		return;
	}
	if (document.hidden || !pollers.has(poller)) {
		return;
	}
	Object.assign(poller, { running: true, again: false });
	const started = performance.now();
	let wait = LONGEST_WAIT;
	try {
		const interval = await poller.task();
		wait = interval.exactly ?? Math.min(LONGEST_WAIT, Math.max(interval, IDLE_FACTOR * (performance.now() - started)));
	}
	finally {
		poller.running = false;
		poller.timer = setTimeout(run, poller.again ? 0 : wait, poller);
	}
}

/**
 * The task returns the milliseconds until its next run, or { exactly } that many if its time was no work for the server.
 * Returns a function that ends the repetition.
 */
export function poll(task) {
	const poller = { task };
	pollers.add(poller);
	run(poller);
	return () => pollers.delete(poller);
}

export function refresh() {
	pollers.forEach((poller) => run(poller));
}

document.addEventListener("visibilitychange", refresh);
