drop table if exists message;
-- Without a key, so that a message that is handled twice shows as a second row.
create table message (
	topic varchar(100) not null,
	number bigint not null,
	replica varchar(100) not null
);
