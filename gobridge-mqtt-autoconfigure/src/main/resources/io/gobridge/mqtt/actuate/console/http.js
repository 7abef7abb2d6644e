/*
 * Requests to the application, with its CSRF token and its clock.
 */

const READ_TIMEOUT = 30_000;

const SEARCH_TIMEOUT = 120_000;

/** Without the credentials that a bookmark may have, which fetch refuses. */
const PAGE = location.origin + location.pathname;

const CONTEXT = new URL("context", import.meta.url).pathname;

/** The statuses of a proxy whose server is gone or silent. */
const GATEWAY = [502, 503, 504];

export const TOKEN_REMEDY = "Replicas behind one address cannot keep the token in their HTTP sessions: use CookieCsrfTokenRepository "
	+ "(CookieServerCsrfTokenRepository on WebFlux), and let its cookie pass any proxy. docs/security.md#spring-security";

let csrf = null;

/** The request for the context that is under way, or null. */
let renewal = null;

/** How far the server's clock is ahead, to the second. */
let clockOffset = 0;

/** A request that failed. Its status is 0 without an answer, and 401 if the login has expired. */
export class RequestError extends Error {

	constructor(status, message, answer = {}) {
		super(message);
		this.status = status;
		this.answer = answer;
	}

	/** Whether the application has not answered, although a proxy may have. */
	get isUnanswered() {
		return this.status === 0 || (GATEWAY.includes(this.status) && !this.answer.message);
	}

	/** Whether another replica, or the next attempt, may do better. */
	get isTransient() {
		return this.status === 0 || this.status >= 500;
	}

}

/** A write that was refused for its CSRF token, whatever the user's role. */
export class TokenError extends RequestError {

	constructor() {
		super(403, `Nothing was changed, because the application refuses the page's CSRF token. ${TOKEN_REMEDY}`);
	}

}

export function serverTime() {
	return Date.now() + clockOffset;
}

export function urlOf(path, parameters = {}) {
	const url = new URL(path, PAGE);
	Object.entries(parameters).filter(([, value]) => value != null).forEach(([name, value]) => url.searchParams.set(name, value));
	return url.href;
}

/** The endpoint refuses it rather than write masked payloads. */
export function exportUrl(path, filter) {
	return urlOf(path, { ...filter, format: "lines", values: "required" });
}

function syncClock(response) {
	const date = Date.parse(response.headers.get("Date")) + 500;
	if (Math.abs(date - serverTime()) > 2_000) {
		clockOffset = date - Date.now();
	}
}

function parse(text) {
	try {
		return text ? JSON.parse(text) : {};
	}
	catch {
		return null;
	}
}

function explain(status, answer) {
	// Spring Boot's error page has a timestamp, and no message that helps.
	if (answer?.message && !answer.timestamp) {
		return answer.message;
	}
	return { 403: "The application's security rules refuse this request (403)", 404: "The requested item no longer exists (404)" }[status]
		?? (GATEWAY.includes(status) ? `The application is not available (${status})` : `The application answered with status ${status}`);
}

async function request(url, options) {
	let response;
	let text;
	try {
		// X-Requested-With keeps Spring Security from sending the user to this URL after a login.
		const headers = { "Accept": "application/json", "X-Requested-With": "XMLHttpRequest", ...options.headers };
		response = await fetch(url, { ...options, headers, cache: "no-store", redirect: "manual" });
		syncClock(response);
		text = await response.text();
	}
	catch (failure) {
		throw new RequestError(0, failure.name === "TimeoutError" ? "The application does not answer"
			: "No connection to the application");
	}
	const answer = parse(text);
	const isLoginPage = response.type === "opaqueredirect" || (response.ok && !answer);
	if (response.status === 401 || isLoginPage) {
		throw new RequestError(401, "Your login has expired");
	}
	if (!response.ok) {
		throw new RequestError(response.status, explain(response.status, answer), answer ?? {});
	}
	return answer;
}

function read(url, headers, timeout = READ_TIMEOUT) {
	return request(url, { headers, signal: AbortSignal.timeout(timeout) });
}

function tokenHeader() {
	return csrf ? { [csrf.header]: csrf.token } : {};
}

/** Any answer may set the token's cookie, so no request starts while the context is asked for. */
async function awaitRenewal() {
	while (renewal) {
		await renewal.catch(() => {});
	}
}

export async function get(path, parameters, timeout) {
	await awaitRenewal();
	return read(urlOf(path, parameters), undefined, timeout);
}

/** For a request that counts dead letters, which may be millions. Giving up would not end the database's work. */
export function getCounted(path, parameters) {
	return get(path, parameters, SEARCH_TIMEOUT);
}

/** Also takes the new token. Its csrf.sent tells what became of the earlier one. */
export function getContext() {
	renewal ??= read(urlOf(CONTEXT), tokenHeader())
		.then((context) => {
			csrf = context.csrf;
			return context;
		})
		.finally(() => renewal = null);
	return renewal;
}

async function write(method, path, fields) {
	// The endpoints take parameters only from a request with a JSON body.
	const body = fields ?? (path.includes("?") ? {} : undefined);
	await awaitRenewal();
	try {
		return await request(urlOf(path), {
			method,
			headers: { ...body && { "Content-Type": "application/json" }, ...tokenHeader() },
			body: body && JSON.stringify(body)
		});
	}
	catch (failure) {
		if (failure.isUnanswered) {
			failure.message += ". The request may have run. Check its effect before you repeat it";
		}
		const mayHaveRun = failure.isUnanswered || failure.answer.outcome === "UNKNOWN";
		throw Object.assign(failure, { mayHaveRun, request: `${method} ${path}${fields?.action ? ` (${fields.action})` : ""}` });
	}
}

/** Spring Security refuses a token with 401 if its error page needs a login. */
function isRefusal({ status }) {
	return status === 401 || status === 403;
}

/**
 * A wrong token and a missing role get the same answer, so this asks whether the application keeps its tokens. It asks
 * twice, since a load balancer may send one request back to the replica that made the token. An application that
 * replaces the token in every request does know it.
 */
async function losesTokens() {
	const first = (await getContext()).csrf?.sent;
	const second = (await getContext()).csrf?.sent;
	return second === "UNKNOWN" || (first === "UNKNOWN" && second === "CURRENT");
}

/**
 * Sends a write request. Only a refusal is repeated, once and with a new token: it has changed nothing. Any other
 * failure tells whether the request mayHaveRun.
 */
export async function send(method, path, body) {
	try {
		return await write(method, path, body);
	}
	catch (failure) {
		if (!isRefusal(failure) || !(await getContext()).csrf) {
			throw failure;
		}
	}
	try {
		return await write(method, path, body);
	}
	catch (failure) {
		throw (isRefusal(failure) && await losesTokens()) ? new TokenError() : failure;
	}
}
