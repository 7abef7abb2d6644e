package io.gobridge.mqtt.comparison;

import io.gobridge.mqtt.comparison.RouteSettings.Annotation;
import io.gobridge.mqtt.comparison.RouteSettings.Grouping;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.UnexpectedRollbackException;

/**
 * Where the manual says that a route differs from plain Spring. Each entry hides faults,
 * so add one only for a sentence of the manual, and keep it as narrow as that sentence.
 */
final class DocumentedDifferences {

	private DocumentedDifferences() {
	}

	/**
	 * failures.md, "Retries": a live message that fails is retried, and each retry
	 * repeats what the handler did. dead-letters.md, "Redrive": a redrive has no retries.
	 */
	static int attempts(RouteSettings route, Outcome outcome, boolean redrive) {
		return (outcome.fails() && !outcome.failsAtOnce() && !redrive) ? route.retries() + 1 : 1;
	}

	/**
	 * shared-transactions.md, "Shared transactions", "Failed batches" and "Redrives":
	 * after a failure, the messages are handled again, and their effects outside the
	 * transaction repeat. A redrive has batches only if every failure undoes them.
	 */
	static boolean repeatsTheOthers(RouteSettings route, boolean redrive) {
		return !redrive || route.beginsTransaction() || route.annotation() == Annotation.ROLLBACK_FOR_EXCEPTION;
	}

	/**
	 * The same sections: a failed shared transaction or batch uses up no attempt. The
	 * handler cannot see that it was in one, if its message came first in a shared
	 * transaction, or if the other messages of the batch were duplicates.
	 */
	static int hiddenGroups(Case subject) {
		RouteSettings route = subject.route();
		return route.isShared() ? 1 : route.isBatch()
				? subject.messages().size() - (int) subject.messages().stream().distinct().count() : 0;
	}

	/**
	 * shared-transactions.md, "Failed batches" and "Rollbacks": a batch without a
	 * transaction keeps its rows when it is repeated. {@code MqttBatchException} prevents
	 * that repeat, unless a Spring transaction has rolled back.
	 */
	static boolean keepsRowsOfFailedBatch(RouteSettings route, Outcome member) {
		return !route.hasTransaction() && ((route.grouping() == Grouping.NAMING_THE_INDEX)
				? member.rolledBack() || member.silentlyLost() : member.fails());
	}

	/**
	 * databases.md, "Transactions": without {@code rollbackFor}, Spring commits on a
	 * checked exception, and so keeps the rows of a batch that is then repeated.
	 */
	static boolean commitsFailedBatch(RouteSettings route, Outcome member) {
		return route.annotation() == Annotation.TRANSACTIONAL && !route.beginsTransaction() && member.thrown() != null
				&& !(member.thrown() instanceof RuntimeException);
	}

	/**
	 * shared-transactions.md, "When sharing stops": if the route's transaction spoils
	 * even a single message, the handler is called once more outside it.
	 */
	static boolean isCalledOutsideTransaction(RouteSettings route, Outcome inside) {
		if (!route.isShared() || route.deduplicates() || inside.thrown() == null) {
			return false;
		}
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(inside.thrown());
		return (cause instanceof IllegalTransactionStateException && cause.getMessage().contains("'never'"))
				|| cause instanceof NestedTransactionNotSupportedException
				|| (cause instanceof UnexpectedRollbackException && route.annotation() == Annotation.NONE);
	}

	/**
	 * databases.md, "Caught SQL errors": each row is a write. The starter cannot count
	 * the rows of a {@code COPY}, so it is never the only write.
	 */
	static int writesOf(Write.Form form) {
		return (form == Write.Form.COPY) ? 2 : 1;
	}

	/**
	 * shared-transactions.md, "Limits" and "Failed batches", and deduplication.md,
	 * "Limits": if a callback throws after the commit, a shared transaction only logs
	 * that, a batch is repeated with its rows, and a retry is a duplicate. In such cases,
	 * only event listeners throw, whose exceptions Spring itself only logs.
	 */
	static boolean differsIfCallbackThrows(RouteSettings route) {
		return route.beginsTransaction() || route.isBatch();
	}

	/**
	 * shared-transactions.md, "When sharing stops", and deduplication.md, "Limits": DDL
	 * commits early on MariaDB, so the committed work can repeat. Such cases have no DDL.
	 */
	static boolean ddlMayDoubleRows(Platform platform, RouteSettings route) {
		return !platform.isPostgreSql() && (route.beginsTransaction() || route.isBatch());
	}

}
