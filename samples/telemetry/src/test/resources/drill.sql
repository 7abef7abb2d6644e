create table meter (id varchar(100) primary key);
create table meter_reading (id int not null, meter varchar(100) not null references meter, kwh double precision not null);
insert into meter values ('north'), ('south');
