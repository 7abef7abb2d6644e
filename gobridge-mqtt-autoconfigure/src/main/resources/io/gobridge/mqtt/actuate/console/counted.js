/*
 * A dialog for an action on a route's messages. The endpoint counts first, and its token confirms exactly that selection.
 */

import { routePath } from "./access.js";
import { Dialog } from "./dialog.js";
import { element } from "./dom.js";
import { count, plural } from "./format.js";
import { send } from "./http.js";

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

	#confirm;

	/** The selection that is being counted, or was; then with the endpoint's answer. */
	#offer = null;

	/**
	 * Options: label, which in lower case is the endpoint's action; className of its button; fields; selection(), which
	 * gives the request's fields; question(offer) for an offer with messages; and onOffer(offer), with null if there is none.
	 */
	constructor(route, options) {
		super(`${options.label} messages?`, `${route.session} / ${route.id}`);
		this.#options = options;
		this.#path = routePath(route, options.label.toLowerCase());
		const fields = element("div", "fields", ...options.fields);
		this.body.append(fields, this.#question);
		this.addCancel();
		const recount = this.addButton("Count", () => this.#count());
		this.#confirm = this.addButton(options.label, () => this.#act(), options.className);
		fields.addEventListener("input", () => this.#withdraw("Count the selected messages first."));
		fields.addEventListener("keydown", (event) => event.key === "Enter" && recount.click());
		this.attempt(() => this.#count());
	}

	#withdraw(text) {
		this.#offer = null;
		this.#question.textContent = text;
		this.#confirm.textContent = this.#options.label;
		this.#confirm.ariaDisabled = "true";
		this.#options.onOffer(null);
	}

	async #count() {
		// A number or time that is invalid reads as empty, which would select more.
		if (![...this.body.querySelectorAll("input")].every((input) => input.reportValidity())) {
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
			this.#confirm.textContent = `${this.#options.label} ${count(offer.count)}`;
			this.#confirm.ariaDisabled = "false";
		}
		this.#options.onOffer(offer);
	}

	async #act() {
		const offer = this.#offer;
		let answer;
		try {
			answer = await send("POST", this.#path, { ...offer.selection, confirm: offer.confirm });
		}
		catch (failure) {
			this.#withdraw("Count again to continue.");
			throw failure;
		}
		this.finish(`Started to ${this.#options.label.toLowerCase()} ${plural(answer.count, "message")}.`);
	}

}
