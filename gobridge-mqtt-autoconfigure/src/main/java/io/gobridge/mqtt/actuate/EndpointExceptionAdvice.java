package io.gobridge.mqtt.actuate;

import io.gobridge.mqtt.actuate.ExportStream.IncompleteExportException;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Prevents the application's exception handlers from handling the failure of an export,
 * on Spring MVC and WebFlux.
 */
@ControllerAdvice
@Order(Ordered.HIGHEST_PRECEDENCE)
public final class EndpointExceptionAdvice {

	/**
	 * Rethrows the failure, so that the web server aborts the transfer. If the exception
	 * counted as handled, the response would end normally, and the client would take a
	 * partial export for a complete one.
	 */
	@ExceptionHandler
	void breakTransfer(IncompleteExportException failure) {
		throw failure;
	}

}
