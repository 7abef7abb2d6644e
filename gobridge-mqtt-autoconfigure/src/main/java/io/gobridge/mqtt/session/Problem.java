package io.gobridge.mqtt.session;

import java.time.Instant;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * One occurrence of a {@link ProblemKind}. Its texts are separate fields, joined only for
 * display: "summary: detail. Remedy. Runbook". A check completes it before reporting it,
 * and must not change it afterwards. Internal.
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
	 * @param subject which of several, such as a route; empty if there is only one, or if
	 * the problem stands for many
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
	 * Lets the customer read the subject, the summary and the remedy, together with this
	 * detail, whatever the kind allows. {@code null} allows nothing more.
	 */
	public Problem withCustomerDetail(@Nullable String detail) {
		this.customerDetail = detail;
		return this;
	}

	/**
	 * Adds the message of an exception, which may quote values. It is logged, and shown
	 * only to those who may see values.
	 */
	public Problem withExceptionText(@Nullable String text) {
		this.exceptionText = (text != null) ? StringUtils.truncate(text, MAX_EXCEPTION_TEXT) : null;
		return this;
	}

	/** Replaces the runbook of the kind. */
	public Problem withRunbook(@Nullable Runbook runbook) {
		this.runbook = runbook;
		return this;
	}

	/**
	 * Names what is broken, if that causes several problems. Operators see only the first
	 * of those with an equal value.
	 */
	public Problem withFault(Object fault) {
		this.fault = fault;
		return this;
	}

	/**
	 * Sets when the problem began. Only a {@link ProblemList#poll polled} check has to
	 * call this.
	 */
	public Problem since(Instant since) {
		this.since = since;
		return this;
	}

	/** Returns its entry in the catalogue. */
	public ProblemKind kind() {
		return this.kind;
	}

	/** Returns which of several it concerns, such as a route, or an empty text. */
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
	 * Like {@link #show()}, but a problem that stops all acknowledgements also says how
	 * full the window is, which tells how much time is left.
	 * @param windowUse returns {@code null} without a connection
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
