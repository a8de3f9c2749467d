\set password `cat /run/secrets/postgres_shop`
create user shop password :'password';
create database shop owner shop;
