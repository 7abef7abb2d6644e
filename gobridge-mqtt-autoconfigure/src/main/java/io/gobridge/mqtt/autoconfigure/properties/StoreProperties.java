package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

/**
 * The embedded store.
 */
public final class StoreProperties {

	/**
	 * Directory of the embedded store. Only one process may use it at a time.
	 */
	private String path = "./.gobridge";

	/**
	 * Names whose stored records this session takes over at startup, after a rename or a
	 * change of store. A warning at startup gives the name, such as "orders/default".
	 */
	private List<String> importFrom = new ArrayList<>();

	public List<String> getImportFrom() {
		return this.importFrom;
	}

	public void setImportFrom(List<String> importFrom) {
		this.importFrom = importFrom;
	}

	public String getPath() {
		return this.path;
	}

	public void setPath(String path) {
		this.path = path;
	}

}
