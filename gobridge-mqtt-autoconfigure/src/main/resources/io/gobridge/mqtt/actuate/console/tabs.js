/*
 * A dialog with several lists, of which it shows one.
 */

import { Dialog } from "./dialog.js";
import { button, element } from "./dom.js";

export class TabbedDialog extends Dialog {

	#bar = element("nav", "tabs");

	#tabs = new Map();

	constructor(title, subtitle) {
		super(title, subtitle, "wide");
		this.body.before(this.#bar);
	}

	add(...listings) {
		for (const listing of listings) {
			this.#tabs.set(listing, this.#bar.appendChild(button(listing.label, () => this.show(listing))));
		}
		this.#bar.hidden = this.#tabs.size < 2;
	}

	/** Without a topic, the list keeps its filter and its page. */
	show(listing, topic) {
		this.#tabs.forEach((tab, other) => tab.ariaCurrent = String(other === listing));
		if (this.body.contains(document.activeElement)) {
			this.#tabs.get(listing).focus();
		}
		this.body.replaceChildren(...listing.body);
		this.footer.replaceChildren(...listing.footer);
		return topic ? listing.narrowTo(topic) : listing.reload();
	}

}
