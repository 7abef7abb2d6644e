package io.gobridge.mqtt.actuate;

import io.gobridge.mqtt.actuate.ExportStream.IncompleteExportException;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Keeps the endpoints' own exceptions from the application's exception handlers, on
 * Spring MVC and WebFlux.
 */
@ControllerAdvice
@Order(Ordered.HIGHEST_PRECEDENCE)
public final class EndpointExceptionAdvice {

	/**
	 * Lets the server break the transfer. Once the exception counts as handled, the
	 * response ends normally, and the client takes a part of the export for all of it.
	 */
	@ExceptionHandler
	void breakTransfer(IncompleteExportException failure) {
		throw failure;
	}

}
