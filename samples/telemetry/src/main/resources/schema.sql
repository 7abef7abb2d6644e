create table if not exists reading (
	seq bigint generated always as identity primary key,
	id varchar not null,
	site varchar not null,
	celsius double precision not null,
	received_at timestamp(6) with time zone not null
);

-- Apart from the table, so that the table of an earlier run gets it too.
alter table reading add constraint if not exists above_absolute_zero check (celsius >= -273.15) nocheck;

-- Has a row while spoiled readings wait for their repair.
create table if not exists repair (
	spoiled_from timestamp(6) with time zone not null,
	step varchar not null,
	pauses_route boolean not null
);

-- A real application would encrypt the password.
create table if not exists customer (
	id bigint generated always as identity primary key,
	name varchar not null,
	url varchar not null,
	username varchar,
	password varchar,
	deleted boolean default false not null,
	messages bigint default 0 not null,
	last_topic varchar
);
