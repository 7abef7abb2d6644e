package io.gobridge.mqtt.inbox.log;

/**
 * A recipient that a frame names for a record, whether or not it has finished the record.
 *
 * @param number the number of a {@link RecordOwner}. No owner has a number below 1, so
 * the {@link OwnerTable} uses those for notes about earlier owners
 * @param encodedKey the recipient's identity
 */
public record Recipient(long number, byte[] encodedKey) {

	public boolean isNote() {
		return this.number < 1;
	}

}
