/*
 * Requests to the application, with its CSRF token and its clock.
 */

const READ_TIMEOUT = 30_000;

/** Without the credentials that a bookmark may have, which fetch refuses. */
const PAGE = location.origin + location.pathname;

const CONTEXT = new URL("context", import.meta.url).pathname;

let csrf = null;

/** How far the server's clock is ahead, to the second. */
let clockOffset = 0;

/** A request that failed. Its status is 0 without an answer, and 401 if the login has expired. */
export class RequestError extends Error {

	constructor(status, message, answer = {}) {
		super(message);
		this.status = status;
		this.answer = answer;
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
	return { 403: "The application's security rules refuse this request (403)", 404: "It no longer exists (404)" }[status]
		?? `The application answered with status ${status}`;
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

export function get(path, parameters) {
	return request(urlOf(path, parameters), { signal: AbortSignal.timeout(READ_TIMEOUT) });
}

export async function getContext() {
	const context = await get(CONTEXT);
	csrf = context.csrf;
	return context;
}

function write(method, path, fields) {
	// The endpoints take parameters only from a request with a JSON body.
	const body = fields ?? (path.includes("?") ? {} : undefined);
	return request(urlOf(path), {
		method,
		headers: { ...body && { "Content-Type": "application/json" }, ...csrf && { [csrf.header]: csrf.token } },
		body: body && JSON.stringify(body)
	});
}

/** Sends a write request. A 403 has changed nothing and may mean an expired token, so it is repeated with a new one. */
export async function send(method, path, body) {
	try {
		return await write(method, path, body);
	}
	catch (failure) {
		if (failure.status !== 403 || !(await getContext()).csrf) {
			throw failure;
		}
		return write(method, path, body);
	}
}
