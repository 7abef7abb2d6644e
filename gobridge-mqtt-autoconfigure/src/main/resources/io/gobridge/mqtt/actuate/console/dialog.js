/*
 * Modal dialogs, and the fields in them. A dialog is removed when it closes.
 */

import { breakable, button, element, setNotice } from "./dom.js";
import { failureText, inPageTerms } from "./format.js";
import { RequestError } from "./http.js";
import { refresh } from "./poller.js";
import { announce, keepDoubt, placeToast } from "./toast.js";

export class Dialog {

	body = element("div", "body");

	footer = element("footer");

	#error = element("p", "notice");

	#element;

	#resolve;

	/** Resolves when the dialog has closed: to true if it has changed something. */
	closed = new Promise((resolve) => this.#resolve = resolve);

	constructor(title, subtitle, className) {
		const heading = Object.assign(element("h2", "", title), { tabIndex: -1 });
		const close = Object.assign(button("✕", () => this.close(), "close"), { ariaLabel: "Close" });
		Object.assign(this.#error, { hidden: true, role: "alert" }).dataset.tone = "bad";
		this.#element = element("dialog", className,
			element("div", "heading", element("div", "", heading, element("p", "muted", ...breakable(subtitle))), close),
			this.body, this.#error, this.footer);
		this.#element.ariaLabel = title;
		this.#element.addEventListener("close", () => this.#remove());
		this.opener = document.activeElement;
		this.openerHeading = this.opener.closest("dialog, section")?.querySelector("h2");
		document.body.append(this.#element);
		this.#element.showModal();
		// A second press of the key that opened it must not confirm it.
		heading.focus();
		placeToast();
	}

	#remove() {
		placeToast();
		this.#element.remove();
		if (!this.opener.isConnected) {
			this.openerHeading?.focus({ preventScroll: true });
		}
		this.#resolve(this.#element.returnValue === "changed");
	}

	close() {
		this.#element.close();
	}

	/** Closes after a change, and tells it. */
	finish(result) {
		this.#element.close("changed");
		announce(result);
		refresh();
	}

	showError(text) {
		setNotice(this.#error, text);
		if (text && !this.#element.open) {
			announce(text, "bad");
		}
	}

	/** Runs an action, and shows why it failed. */
	async attempt(action) {
		this.showError(null);
		try {
			await action();
		}
		catch (failure) {
			if (!(failure instanceof RequestError)) {
				throw failure;
			}
			this.showError(failureText({ ...failure.answer, message: inPageTerms(failure.message) }));
			keepDoubt(failure);
			refresh();
		}
	}

	addButton(label, action, className) {
		return this.footer.appendChild(button(label, () => this.attempt(action), className));
	}

	addCancel() {
		this.addButton("Cancel", () => this.close());
	}

	addExport(url, name) {
		return this.footer.appendChild(exportLink(url, name));
	}

}

/** A link that downloads an export. */
export function exportLink(url, name) {
	const download = `${name.replace(/[^\w.-]+/g, "-")}.jsonl`;
	return Object.assign(element("a", "button export", "Export"), { href: url, download });
}

/** The words with which a question names its topic filter, if it has one. */
export function matchingWords(topicFilter) {
	return topicFilter ? [" matching ", element("code", "", topicFilter)] : [];
}

export function field(label, ...controls) {
	return element("label", "field", element("span", "muted", label), element("span", "controls", ...controls));
}

export function input(properties) {
	return Object.assign(element("input"), { autocapitalize: "off", autocomplete: "off", spellcheck: false }, properties);
}

export function checkbox(label, control) {
	return element("label", "check", control, label);
}

/** Takes its options as [label, value]. */
export function select(options) {
	return element("select", "", ...options.map(([label, value]) => new Option(label, value)));
}

/** Asks before one request. The action returns what to tell; the result is whether it was done. */
export function confirmAction({ title, subtitle, content, label, className = "primary", action }) {
	const dialog = new Dialog(title, subtitle);
	dialog.body.append(...content.map((part) => (typeof part === "string") ? element("p", "", part) : part));
	dialog.addCancel();
	dialog.addButton(label, async () => dialog.finish(await action()), className);
	return dialog.closed;
}
