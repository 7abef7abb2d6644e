/*
 * What the user may do on each endpoint.
 */

import { TokenError, getContext, send } from "./http.js";

/** Write requests that change nothing: the endpoint answers 400 or 404, and Spring Security 403. */
const PROBES = {
	mqtt: (path) => send("POST", `${path}/-/routes/-/check-access`),
	mqttdeadletters: (path) => send("POST", path, { action: "check-access" })
};

/**
 * For each endpoint: path, writable and remedy from the context, whether writes are refused for the "role" or the
 * "token", and the values of its last answer.
 */
export const access = { mqtt: {}, mqttdeadletters: {} };

let loading = null;

async function refusalOf(endpoint, path) {
	try {
		await PROBES[endpoint](path);
		return null;
	}
	catch (failure) {
		if (failure.isUnanswered) {
			throw failure;
		}
		if (failure instanceof TokenError) {
			return "token";
		}
		// Where anybody may read, a write is answered with the login.
		return [401, 403, 405].includes(failure.status) ? "role" : null;
	}
}

async function load() {
	const context = await getContext();
	for (const endpoint of Object.keys(access)) {
		const { path, writable, remedy } = context[endpoint];
		const refused = (path && writable) ? await refusalOf(endpoint, path) : null;
		Object.assign(access[endpoint], { path, writable, remedy, refused });
	}
}

export function loadAccess() {
	loading ??= load().catch((failure) => {
		loading = null;
		throw failure;
	});
	return loading;
}

/** After a restart or another login, settings and roles may differ. */
export function forgetAccess() {
	loading = null;
}

export function mayWrite(endpoint) {
	const { path, writable, refused } = access[endpoint];
	return Boolean(path) && writable && !refused;
}

export function sessionPath(session) {
	return `${access.mqtt.path}/${encodeURIComponent(session)}`;
}

/** Servers refuse some characters in a path, so an unusual id goes in a parameter. */
export function routePath({ session, id }, action) {
	const routes = `${sessionPath(session)}/routes`;
	return /^\w[\w.-]*$/.test(id) ? `${routes}/${id}/${action}` : `${routes}/-/${action}?route=${encodeURIComponent(id)}`;
}
