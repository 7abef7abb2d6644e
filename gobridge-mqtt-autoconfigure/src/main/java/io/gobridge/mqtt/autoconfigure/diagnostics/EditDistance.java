package io.gobridge.mqtt.autoconfigure.diagnostics;

/**
 * Measures how close a mistyped name is to a known one.
 */
public final class EditDistance {

	private EditDistance() {
	}

	/**
	 * Returns the Levenshtein distance: how many characters have to be added, removed or
	 * changed to turn one text into the other.
	 */
	public static int between(String one, String other) {
		int[] row = new int[other.length() + 1];
		for (int j = 0; j < row.length; j++) {
			row[j] = j;
		}
		for (int i = 1; i <= one.length(); i++) {
			int diagonal = row[0];
			row[0] = i;
			for (int j = 1; j < row.length; j++) {
				int above = row[j];
				int changed = diagonal + ((one.charAt(i - 1) == other.charAt(j - 1)) ? 0 : 1);
				row[j] = Math.min(changed, Math.min(above, row[j - 1]) + 1);
				diagonal = above;
			}
		}
		return row[other.length()];
	}

}
