/*
 * A dialog for an action on a route's messages. The endpoint counts first, and its token confirms exactly that selection.
 */

import { routePath } from "./access.js";
import { Dialog } from "./dialog.js";
import { element } from "./dom.js";
import { count, plural } from "./format.js";
import { send } from "./http.js";

const COUNT_FIRST = "Count the selected messages first.";

/** The count comes as a refusal. */
async function countSelection(path, selection) {
	try {
		await send("POST", path, selection);
		return { count: 0 };
	}
	catch (failure) {
		if (failure.answer?.count === undefined) {
			// A count changes nothing.
			throw Object.assign(failure, { mayHaveRun: false });
		}
		return failure.answer;
	}
}

export class CountedDialog extends Dialog {

	#options;

	#path;

	#question = Object.assign(element("p"), { role: "status" });

	#recount;

	#confirm;

	/** The selection that is being counted, or was; then with the endpoint's answer. */
	#offer = null;

	/**
	 * Options: label, which in lower case is the endpoint's action; className of its button; fields; selection(), which
	 * gives the request's fields; question(offer) for an offer with messages; and onOffer(offer), with null if there is none.
	 * Optionally mayGrow(offer), if the action can take more messages than were counted.
	 */
	constructor(route, options) {
		super(`${options.label} messages?`, `${route.session} / ${route.id}`);
		this.#options = options;
		this.#path = routePath(route, options.label.toLowerCase());
		const fields = element("div", "fields", ...options.fields);
		this.body.append(fields, this.#question);
		this.addCancel();
		this.#recount = this.addButton("Count", () => this.#count());
		this.#confirm = this.addButton(options.label, () => this.#act(), options.className);
		fields.addEventListener("input", () => this.#checkFields() && this.#withdraw(COUNT_FIRST));
		// A time that is only partly typed causes no input event.
		["keyup", "focusout"].forEach((type) => fields.addEventListener(type, () => this.#checkFields()));
		fields.addEventListener("keydown", (event) => event.key === "Enter" && this.#recount.click());
		this.attempt(() => this.#count());
	}

	#withdraw(text) {
		this.#offer = null;
		this.#question.textContent = text;
		this.#confirm.textContent = this.#options.label;
		this.#confirm.ariaDisabled = "true";
		this.#options.onOffer(null);
	}

	/** Disables both buttons while a number or time is invalid. It would read as empty, and so select more. */
	#checkFields() {
		const invalid = this.body.querySelector("input:invalid");
		if (invalid) {
			this.#withdraw(`${invalid.labels[0].firstChild.textContent}: ${invalid.validationMessage}`);
		}
		else if (this.#recount.ariaDisabled === "true") {
			this.#withdraw(COUNT_FIRST);
		}
		this.#recount.ariaDisabled = String(Boolean(invalid));
		return !invalid;
	}

	async #count() {
		if (!this.#checkFields()) {
			return;
		}
		this.#withdraw("Counting…");
		const offer = this.#offer = { selection: this.#options.selection() };
		try {
			Object.assign(offer, await countSelection(this.#path, offer.selection));
		}
		finally {
			if (offer === this.#offer) {
				this.#show(offer);
			}
		}
	}

	#show(offer) {
		if (!offer.count) {
			this.#withdraw((offer.count === 0) ? "No message matches." : "");
		}
		else {
			this.#question.replaceChildren(...this.#options.question(offer));
			this.#confirm.textContent = `${this.#options.label} ${count(offer.count)}${this.#options.mayGrow?.(offer) ? " or more" : ""}`;
			this.#confirm.ariaDisabled = "false";
		}
		this.#options.onOffer(offer);
	}

	async #act() {
		if (!this.#checkFields()) {
			return;
		}
		const offer = this.#offer;
		let answer;
		try {
			answer = await send("POST", this.#path, { ...offer.selection, confirm: offer.confirm });
		}
		catch (failure) {
			this.#withdraw("Count again to continue.");
			if (failure.answer?.confirm) {
				// The endpoint's text tells a script how to send the new token.
				failure.message = "Nothing was done, since the count is from before a restart or takeover";
			}
			throw failure;
		}
		this.finish(`Started to ${this.#options.label.toLowerCase()} ${plural(answer.count, "message")}.`);
	}

}
