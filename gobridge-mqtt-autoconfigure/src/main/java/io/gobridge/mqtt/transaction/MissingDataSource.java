package io.gobridge.mqtt.transaction;

import javax.sql.DataSource;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Explains why an application with the JDBC starter may have no {@code DataSource}. */
public final class MissingDataSource {

	/** The explanation, as a clause. */
	public static final String BESIDE_R2DBC = "Spring Boot creates no DataSource beside R2DBC's ConnectionFactory";

	private static final String FACTORY = "io.r2dbc.spi.ConnectionFactory";

	private MissingDataSource() {
	}

	/**
	 * Whether the application has a {@code ConnectionFactory} bean, and no
	 * {@code DataSource}.
	 */
	public static boolean isDueToR2dbc(ListableBeanFactory beans) {
		ClassLoader loader = MissingDataSource.class.getClassLoader();
		return ClassUtils.isPresent(FACTORY, loader)
				&& beans.getBeanNamesForType(DataSource.class, true, false).length == 0
				&& beans.getBeanNamesForType(ClassUtils.resolveClassName(FACTORY, loader), true, false).length > 0;
	}

}
