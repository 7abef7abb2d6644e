/*
 * Decides when figures count as stale. Behind a load balancer, one failed answer says little about the next.
 */

import { serverTime } from "./http.js";

/** Failures in a row after which the figures are stale. */
const MOST_FAILURES = 3;

/** Figures of this age are stale after any failure. */
export const OLDEST = 10_000;

export class Freshness {

	/** When the figures arrived, or null. */
	updatedAt = null;

	isStale = false;

	#failures = 0;

	/** Whether the last answer has failed, and another should be asked for at once. */
	get isInDoubt() {
		return this.#failures > 0 && !this.isStale;
	}

	succeed() {
		this.updatedAt = serverTime();
		this.isStale = false;
		this.#failures = 0;
	}

	/** A failure that is not transient makes the figures stale at once. */
	fail(isTransient = true) {
		this.#failures++;
		this.isStale ||= !isTransient || !this.updatedAt || this.#failures >= MOST_FAILURES || serverTime() - this.updatedAt >= OLDEST;
	}

}
