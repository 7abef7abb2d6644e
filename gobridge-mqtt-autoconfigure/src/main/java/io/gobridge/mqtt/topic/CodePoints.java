package io.gobridge.mqtt.topic;

/** Checks the characters of MQTT strings. Internal. */
public final class CodePoints {

	private CodePoints() {
	}

	/**
	 * Whether a broker may refuse a string for a character (MQTT 5, section 1.5.4).
	 * @param codePoint the character
	 * @return whether it is a control character or a non-character
	 */
	public static boolean isDisallowed(int codePoint) {
		return Character.isISOControl(codePoint) || (codePoint >= 0xFDD0 && codePoint <= 0xFDEF)
				|| (codePoint & 0xFFFE) == 0xFFFE;
	}

}
