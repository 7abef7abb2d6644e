package io.gobridge.mqtt.transaction;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/**
 * Lets {@link OutageTable} read the SQL state of R2DBC in a native image.
 */
final class R2dbcHints implements RuntimeHintsRegistrar {

	@Override
	public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		hints.reflection()
			.registerTypeIfPresent(classLoader, OutageTable.R2DBC_EXCEPTION, MemberCategory.INVOKE_PUBLIC_METHODS);
	}

}
