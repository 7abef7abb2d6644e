package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.engine.OnLocked;
import org.jspecify.annotations.Nullable;

/**
 * The embedded store.
 */
public final class StoreProperties {

	/**
	 * Directory of the embedded store. Only one process may use it at a time.
	 */
	private String path = "./.gobridge";

	private boolean pathIsSet;

	/**
	 * What to do if another process of this application uses the directory. With 'wait',
	 * this one starts as a standby, and takes over when the other one ends.
	 */
	private @Nullable OnLocked onLocked;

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
		this.pathIsSet = true;
	}

	public boolean pathIsSet() {
		return this.pathIsSet;
	}

	public @Nullable OnLocked getOnLocked() {
		return this.onLocked;
	}

	public void setOnLocked(@Nullable OnLocked onLocked) {
		this.onLocked = onLocked;
	}

}
