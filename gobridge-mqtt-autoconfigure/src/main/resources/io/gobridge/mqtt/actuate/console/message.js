/*
 * Shows one message, a recent one, one of a backlog or a dead letter.
 */

import { element } from "./dom.js";
import { ago, bytes, shorten, time } from "./format.js";

/** A browser takes seconds to lay out megabytes of text. */
const LONGEST_SHOWN = 100_000;

export function moment(instant) {
	return instant && `${time(instant)} (${ago(instant)})`;
}

/** Lists the given facts, each [name, value], and then the message's own. Facts without a value are left out. */
export function factList(message, facts) {
	const all = [
		...facts,
		["Received", moment(message.receivedAt)],
		["QoS", `${message.qos}${message.retained ? ", retained" : ""}`],
		["Content type", message.contentType],
		["Response topic", message.responseTopic],
		["Correlation data", message.correlationData],
		["User properties", message.userProperties?.map(({ name, value }) => `${name}: ${value}`).join("\n")],
		["Id", message.id]
	];
	return element("dl", "message", ...all.filter(([, value]) => value)
		.flatMap(([name, value]) => [element("dt", "", name), element("dd", "", shorten(String(value), LONGEST_SHOWN))]));
}

export function payloadView(message, values) {
	const notes = [bytes(message.payloadSize), message.payloadEncoding === "base64" && "Base64", message.payloadCut && "truncated"];
	const content = (values.shown && message.payload != null)
		? Object.assign(element("pre", "", shorten(message.payload, LONGEST_SHOWN)), { tabIndex: 0 })
		: element("p", "notice", values.shown ? "The payload is not available." : `The payload is masked. ${values.remedy}`);
	return element("div", "payload", element("h3", "", "Payload ", element("span", "muted", notes.filter(Boolean).join(", "))),
		content);
}
