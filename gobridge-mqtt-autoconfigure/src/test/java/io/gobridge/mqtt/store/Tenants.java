package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

import javax.sql.DataSource;

import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;

import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** The ways in which applications choose between the default database and a tenant's. */
public final class Tenants {

	/** Inheritable, as in many applications, so that a new thread has it too. */
	private static final ThreadLocal<String> SELECTED = new InheritableThreadLocal<>();

	private Tenants() {
	}

	public static void selectNorth() {
		SELECTED.set("north");
	}

	public static void selectNone() {
		SELECTED.remove();
	}

	public static AbstractRoutingDataSource router(DataSource fallback, DataSource north) {
		AbstractRoutingDataSource router = new AbstractRoutingDataSource() {

			@Override
			protected Object determineCurrentLookupKey() {
				return SELECTED.get();
			}

		};
		router.setTargetDataSources(Map.of("north", north));
		router.setDefaultTargetDataSource(fallback);
		router.initialize();
		return router;
	}

	public static JpaTransactionManager jpa(DataSource source, Map<String, ?> settings, String... entities) {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(source);
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setManagedTypes(PersistenceManagedTypes.of(entities));
		factory.setJpaPropertyMap(settings);
		factory.afterPropertiesSet();
		return new JpaTransactionManager(factory.getObject());
	}

	/** Hibernate's schema for each tenant, whose every transaction is in this schema. */
	public static JpaTransactionManager inSchema(DataSource source, String schema) throws SQLException {
		return jpa(source, Map.of("hibernate.multi_tenant_connection_provider", new Schemas(source, schemaOf(source)),
				"hibernate.tenant_identifier_resolver", new Resolver(schema)));
	}

	public static String schemaOf(DataSource source) throws SQLException {
		try (Connection connection = source.getConnection()) {
			return (connection.getSchema() != null) ? connection.getSchema() : connection.getCatalog();
		}
	}

	public static Connection use(Connection connection, String schema) throws SQLException {
		if (connection.getMetaData().supportsSchemasInDataManipulation()) {
			connection.setSchema(schema);
		}
		else {
			connection.setCatalog(schema);
		}
		return connection;
	}

	private record Resolver(String resolveCurrentTenantIdentifier) implements CurrentTenantIdentifierResolver<String> {

		@Override
		public boolean validateExistingCurrentSessions() {
			return false;
		}

	}

	@SuppressWarnings("serial")
	private static final class Schemas extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String> {

		private final DataSource source;

		private final String fallback;

		Schemas(DataSource source, String fallback) {
			this.source = source;
			this.fallback = fallback;
		}

		@Override
		protected DataSource selectAnyDataSource() {
			return this.source;
		}

		@Override
		protected DataSource selectDataSource(String tenant) {
			return this.source;
		}

		@Override
		public Connection getConnection(String tenant) throws SQLException {
			return use(this.source.getConnection(), tenant);
		}

		@Override
		public void releaseConnection(String tenant, Connection connection) throws SQLException {
			use(connection, this.fallback).close();
		}

	}

}
