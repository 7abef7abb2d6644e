create table if not exists reading (
	seq bigint generated always as identity primary key,
	id varchar not null,
	site varchar not null,
	celsius double precision not null,
	received_at timestamp(6) with time zone not null
);

-- Apart from the table, so that the table of an earlier run gets it too.
alter table reading add constraint if not exists above_absolute_zero check (celsius >= -273.15) nocheck;
