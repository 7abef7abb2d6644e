package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Finds the branches of the topic tree in which calls fail slowly, as when one tenant's
 * connection pool times out. Trying every device of that tenant would block a handler
 * thread for one timeout each, so the remaining keys (normally topics) of the branch are
 * delayed. A wrong guess lasts only until the first success in the branch. Not
 * thread-safe.
 */
final class SlowBranchTracker {

	/**
	 * How long the failed calls of a branch may take in total before the branch's keys
	 * have to wait.
	 */
	static final Duration BUDGET = Duration.ofSeconds(1);

	static final int MAX_BRANCHES = 4096;

	private static final int MAX_PREFIX_LENGTH = 128;

	/**
	 * The branches that have had a failure and no success since, by their topic prefix.
	 */
	private final Map<String, Branch> branches = new HashMap<>();

	/**
	 * Adds a failed call's duration to all branches of its key. Called when a first
	 * attempt has met an outage or failed slowly.
	 */
	void failed(String key, Duration call) {
		List<String> prefixes = prefixes(key);
		for (int i = 0; i < prefixes.size(); i++) {
			int child = ((i + 1 < prefixes.size()) ? prefixes.get(i + 1) : key).hashCode();
			Branch branch = (this.branches.size() < MAX_BRANCHES)
					? this.branches.computeIfAbsent(prefixes.get(i), (prefix) -> new Branch(child))
					: this.branches.get(prefixes.get(i));
			if (branch != null) {
				branch.forks |= child != branch.firstChild;
				branch.spent = branch.spent.plus(call);
			}
		}
	}

	/**
	 * Clears the branches of a key that has succeeded, and returns whether they were
	 * delaying keys.
	 * @param calm whether no failure holds up the route. If so, all branches are cleared
	 * and the result is {@code false}
	 */
	boolean succeeded(String key, BooleanSupplier calm) {
		if (this.branches.isEmpty() || calm.getAsBoolean()) {
			clear();
			return false;
		}
		boolean delayed = delays(key);
		prefixes(key).forEach(this.branches::remove);
		return delayed;
	}

	boolean delays(String key) {
		return !this.branches.isEmpty() && prefixes(key).stream()
			.map(this.branches::get)
			.anyMatch((branch) -> branch != null && branch.forks && branch.spent.compareTo(BUDGET) >= 0);
	}

	void clear() {
		this.branches.clear();
	}

	/**
	 * The prefixes of a key that end before a slash, shortest first. Each prefix names a
	 * branch.
	 */
	static List<String> prefixes(String key) {
		List<String> prefixes = new ArrayList<>();
		for (int end = key.indexOf('/'); end >= 0 && end <= MAX_PREFIX_LENGTH; end = key.indexOf('/', end + 1)) {
			prefixes.add(key.substring(0, end));
		}
		return prefixes;
	}

	private static final class Branch {

		private final int firstChild;

		/**
		 * Whether two children of the branch have failed. A single failing child says
		 * nothing about its siblings.
		 */
		private boolean forks;

		private Duration spent = Duration.ZERO;

		Branch(int firstChild) {
			this.firstChild = firstChild;
		}

	}

}
