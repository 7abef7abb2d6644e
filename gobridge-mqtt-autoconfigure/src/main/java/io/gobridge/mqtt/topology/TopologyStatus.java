package io.gobridge.mqtt.topology;

import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.plan.ConflictingDemandsException;
import io.gobridge.mqtt.route.DuplicateRouteException;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.UnknownSessionException;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * The result of asking the topology providers for their sessions and routes. Internal.
 *
 * @param answeredAt when the last answer was applied; {@code null} before the first
 * @param failure why the latest attempt to ask the providers gave no answer, or
 * {@code null} if there was no such failure
 * @param refused the refused entries of the last answer, sessions first, and then by id
 */
public record TopologyStatus(@Nullable Instant answeredAt, @Nullable Cause failure, List<Refusal> refused) {

	static final TopologyStatus UNANSWERED = new TopologyStatus(null, null, List.of());

	TopologyStatus failed(Cause cause) {
		return new TopologyStatus(this.answeredAt, cause, this.refused);
	}

	/**
	 * A route or session that a provider has declared, and that was refused.
	 *
	 * @param kind whether the entry is a route or a session
	 * @param id the id of the route or the name of the session, or an empty text if it
	 * has none
	 * @param cause why it was refused
	 * @param runsIn the session in which the entry's previous version still runs, or
	 * {@code null} if there is no previous version
	 * @param named the session that the entry declares or names, if that is known
	 */
	public record Refusal(Kind kind, String id, Cause cause, @Nullable String runsIn, @Nullable String named) {
	}

	/** What an entry declares. */
	public enum Kind {

		/** From {@link MqttTopology#session}. */
		SESSION,

		/** From {@link MqttTopology#route}. */
		ROUTE

	}

	/**
	 * Why a provider or an entry has failed.
	 *
	 * @param summary a description without secrets, for anybody who may see health
	 * @param text the exception's message, which may quote sensitive values; or
	 * {@code null}
	 * @param forCustomer what the application may show to the customer whose entry it is.
	 * Names nothing of another session, and no path or database
	 */
	public record Cause(String summary, @Nullable String text, String forCustomer) {

		private static final int LONGEST_TEXT = 1000;

		/** Creates a cause that only operators get to read. */
		public Cause(String summary, @Nullable String text) {
			this(summary, text, "the application cannot run it. Its operator can see why");
		}

		/**
		 * Creates a cause from a text that concerns only the entry itself, and so may be
		 * shown to its customer.
		 */
		public static Cause own(String text) {
			String summary = open(text).summary();
			return new Cause(summary, null, summary);
		}

		/**
		 * Creates the cause for an exception. The starter's own exceptions for an invalid
		 * route contain no sensitive values, so their text goes into the summary.
		 */
		public static Cause of(String action, Throwable failure) {
			String message = failure.getMessage();
			if (failure instanceof InvalidRouteException invalid) {
				return own(invalid.reason() + ". " + invalid.remedy());
			}
			if (failure instanceof ConflictingDemandsException) {
				return own(String.valueOf(message));
			}
			if (failure instanceof DuplicateRouteException || failure instanceof UnknownSessionException) {
				return open(String.valueOf(message));
			}
			return thrown(action, failure);
		}

		static Cause thrown(String action, Throwable failure) {
			String summary = action + " " + failure.getClass().getName();
			String message = failure.getMessage();
			return ValueFreeText.isMarked(failure) ? open(summary + ": " + message)
					: new Cause(summary, (message != null) ? StringUtils.truncate(message, LONGEST_TEXT) : null);
		}

		/** Creates a cause for operators from a text that contains no secret. */
		public static Cause open(String text) {
			return new Cause(StringUtils.truncate(StringUtils.trimTrailingCharacter(text, '.'), LONGEST_TEXT), null);
		}

	}

}
