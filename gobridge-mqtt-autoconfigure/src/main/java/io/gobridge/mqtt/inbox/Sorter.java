package io.gobridge.mqtt.inbox;

import java.util.List;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of records that no reader takes, after the routes or the coverage
 * have changed. Called on the thread of the inbox, possibly more than once for a record.
 */
public interface Sorter {

	/** Whether the records of an address are worth looking at. */
	boolean concerns(Address address);

	/**
	 * Decides about one record.
	 * @return its addresses from now on, none to drop it, or {@code null} to leave it
	 */
	@Nullable List<Address> sort(Address address, MqttDelivery message);

	/** Called when a record is dropped. */
	void dropped(MqttDelivery message);

	/** Whether an address belongs to the routes that it decides for. */
	boolean knows(Address route);

	/** Whether records of an address may go to a route, now or later. */
	boolean mayGive(Address address, Address route);

}
