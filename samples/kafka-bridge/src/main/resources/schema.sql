create table if not exists reading (
    -- The order in which the rows were stored.
    id bigint generated always as identity primary key,
    -- The MQTT topic.
    device varchar(200) not null,
    number bigint not null,
    celsius double precision not null check (celsius between -273.15 and 1000),
    worker varchar(200) not null,
    unique (device, number)
);
