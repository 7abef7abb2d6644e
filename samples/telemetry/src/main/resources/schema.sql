create table if not exists reading (
	seq bigint generated always as identity primary key,
	id varchar not null,
	site varchar not null,
	celsius double precision not null,
	received_at timestamp(6) with time zone not null
);
