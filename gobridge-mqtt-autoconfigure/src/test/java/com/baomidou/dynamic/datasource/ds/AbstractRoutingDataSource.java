package com.baomidou.dynamic.datasource.ds;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Stands in for the router of dynamic-datasource, of which the engine uses only the name.
 */
public abstract class AbstractRoutingDataSource extends DriverManagerDataSource {

}
