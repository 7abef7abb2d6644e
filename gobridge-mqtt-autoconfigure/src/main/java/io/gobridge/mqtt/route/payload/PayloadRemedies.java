package io.gobridge.mqtt.route.payload;

import org.jspecify.annotations.Nullable;

/**
 * Builds the advice in an error message about an unreadable payload, which says what
 * setting would make the payload readable.
 *
 * @param route the id of the route, or {@code null} if the payload belongs to no route
 * and so has no settings, like the reply to a request
 */
public record PayloadRemedies(@Nullable String route) {

	/** The remedies for payloads that belong to no route. */
	public static final PayloadRemedies NONE = new PayloadRemedies(null);

	static final String CBOR_MODULE = "tools.jackson.dataformat:jackson-dataformat-cbor";

	String key(String name) {
		return "gobridge.mqtt.routes[" + this.route + "]." + name;
	}

	/**
	 * The remedies for a content type that nothing reads.
	 * @param labelled whether it is the message's own
	 */
	String noConverter(@Nullable String contentType, boolean labelled) {
		if (ContentTypes.isCbor(contentType)) {
			return "Add " + CBOR_MODULE;
		}
		String encoding = ContentTypes.encodingOf(contentType);
		if (encoding != null) {
			return compressed(encoding) + (labelled ? "" : ", and let " + key("content-type") + " name what is inside");
		}
		return "Add a MessageConverter bean for it, or take byte[] or String"
				+ ((labelled || contentType == null) ? "" : ", or correct " + key("content-type"));
	}

	String compressed(String encoding) {
		return (this.route != null) ? "Set " + key("content-encoding=" + encoding) : "Take byte[] and inflate it";
	}

	String notCompressed() {
		return "With " + key("content-encoding=deflate") + ", every payload must be compressed, even a corrected one";
	}

	String tooLarge() {
		return "If it is meant to, raise " + key("max-inflated-size");
	}

	/**
	 * The remedies for bytes that are not text.
	 * @param labelled whether the message has its own content type. The route's
	 * {@code content-type} setting cannot override it
	 * @param converted whether a {@code MessageConverter} could read the target type, and
	 * so is worth suggesting
	 */
	String notText(boolean labelled, boolean converted) {
		String label = (this.route != null && !labelled) ? "set " + key("content-type")
				: "have the publisher set the content type";
		return "For another charset or CBOR, " + label + ", as in 'text/plain;charset=ISO-8859-1' or 'application/cbor'"
				+ ((this.route != null)
						? "; if it is compressed, set " + key("content-encoding") + " to gzip or deflate" : "")
				+ ". Otherwise take byte[]" + (converted ? " or add a MessageConverter" : "");
	}

}
