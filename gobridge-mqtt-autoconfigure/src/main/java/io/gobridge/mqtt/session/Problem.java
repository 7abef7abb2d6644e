package io.gobridge.mqtt.session;

import java.time.Instant;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * One occurrence of a {@link ProblemKind}. Its texts are separate fields, joined only for
 * display: "summary: detail. Remedy. Runbook". The reporting code sets all fields first,
 * and must not change them after the report. Internal.
 */
public final class Problem {

	private static final int MAX_EXCEPTION_TEXT = 1000;

	private final ProblemKind kind;

	private final String subject;

	private final String summary;

	private final String remedy;

	private @Nullable Runbook runbook;

	private @Nullable String exceptionText;

	@Nullable String detail;

	@Nullable String customerDetail;

	@Nullable Object fault;

	Instant since = Instant.EPOCH;

	/**
	 * Creates a problem. Everybody who sees health may read its texts, so they must quote
	 * no secret and no payload.
	 * @param subject the affected item, such as a route; empty if only one item can have
	 * this problem, or if the problem covers many items
	 * @param summary what is wrong, without a full stop
	 * @param remedy what to do about it, as sentences
	 */
	public Problem(ProblemKind kind, String subject, String summary, String remedy) {
		this.kind = kind;
		this.subject = subject;
		this.summary = summary;
		this.remedy = remedy;
		this.runbook = kind.runbook;
	}

	/** Adds the error behind the summary. */
	public Problem withDetail(@Nullable String detail) {
		this.detail = detail;
		return this;
	}

	/**
	 * Sets the detail that the customer of a provided session sees. The customer then
	 * also sees the subject, summary and remedy, even if the kind would withhold them.
	 * With {@code null}, the {@link ProblemKind} decides what the customer sees.
	 */
	public Problem withCustomerDetail(@Nullable String detail) {
		this.customerDetail = detail;
		return this;
	}

	/**
	 * Adds the message of an exception, which may quote sensitive values such as a
	 * payload. The text is logged, but shown only to users who are allowed to see such
	 * values.
	 */
	public Problem withExceptionText(@Nullable String text) {
		this.exceptionText = (text != null) ? StringUtils.truncate(text, MAX_EXCEPTION_TEXT) : null;
		return this;
	}

	/** Sets a runbook in place of the default runbook of this problem's kind. */
	public Problem withRunbook(@Nullable Runbook runbook) {
		this.runbook = runbook;
		return this;
	}

	/**
	 * Identifies the underlying fault, if that fault causes several problems. Of the
	 * problems with an equal fault, operators see only the first.
	 */
	public Problem withFault(Object fault) {
		this.fault = fault;
		return this;
	}

	/**
	 * Sets when the problem began. Only a check that is registered with
	 * {@link ProblemList#poll} or {@link ProblemList#pollWhileDegraded} has to call this.
	 * For other problems, the list sets the time.
	 */
	public Problem since(Instant since) {
		this.since = since;
		return this;
	}

	/** Returns the entry of the catalogue that describes this problem. */
	public ProblemKind kind() {
		return this.kind;
	}

	/** Returns the affected item, such as a route, or an empty text. */
	public String subject() {
		return this.subject;
	}

	/** Returns the text of {@link #withExceptionText}. */
	public @Nullable String exceptionText() {
		return this.exceptionText;
	}

	/** Joins the texts into the form that applications get. */
	public Degradation show() {
		return showWithDetail(this.detail);
	}

	/**
	 * Like {@link #show()}, but for a problem that stops all acknowledgements, the text
	 * also says how full the window is. An operator can tell from this how soon the
	 * broker will stop sending.
	 * @param windowUse describes how full the window is, or returns {@code null} if there
	 * is no connection
	 */
	public Degradation showWithWindow(Supplier<@Nullable String> windowUse) {
		Reason reason = this.kind.reason();
		String use = (reason == Reason.LEASE_LAPSED || reason == Reason.INBOX_BLOCKED) ? windowUse.get() : null;
		return (use != null) ? showAs(join(this.summary, this.detail) + ". The window is " + use) : show();
	}

	Degradation showWithDetail(@Nullable String shownDetail) {
		return showAs(join(this.summary, shownDetail));
	}

	String logText() {
		return showAs(join(join(this.summary, this.detail), this.exceptionText)).text();
	}

	private Degradation showAs(String problem) {
		return new Degradation(this.kind.reason(), this.subject, problem,
				(this.runbook != null) ? this.remedy + " " + this.runbook : this.remedy, this.since);
	}

	private static String join(String text, @Nullable String cause) {
		return (cause != null) ? text + ": " + cause : text;
	}

}
