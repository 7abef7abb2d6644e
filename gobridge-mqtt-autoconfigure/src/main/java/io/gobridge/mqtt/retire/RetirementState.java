package io.gobridge.mqtt.retire;

/**
 * How far the end of a session has come.
 */
public enum RetirementState {

	/** It has not begun, or is tried again after a while. */
	WAITING,

	/** Its filters are removed, and what waits in it becomes dead letters. */
	EMPTYING,

	/** The broker is told to end it, and asked whether it has. */
	ENDING,

	/** The broker does not have it any more. */
	ENDED,

	/** Another client uses it. Nothing more is done unless an operator asks for it. */
	IN_USE,

	/** An operator has to say what it has subscribed, or that nothing in it counts. */
	UNDECIDED

}
