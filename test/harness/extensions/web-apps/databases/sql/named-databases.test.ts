import { expect, test } from 'vitest';
import { databaseUrlsIn } from '../../../../../../harness/environments/local/known-databases.ts';
import {
  namedDatabases,
  onlyAdministers,
} from '../../../../../../harness/extensions/web-apps/databases/sql/named-databases.ts';

test.for([
  ['mysql', 'select 1; USE `Shop`', true],
  ['mysql', 'CREATE DATABASE /*!32312 IF NOT EXISTS*/ `shop`', true],
  ['mysql', '/*!40000 DROP SCHEMA IF EXISTS shop*/', true],
  ['mysql', 'insert into shop.orders (shop) values (1)', true],
  ['mysql', 'select * from a, shop . b', true],
  ['mysql', "set @q = 'delete from shop.orders'", true],
  ['mysql', 'select shop.id, extract(year from shop.opened) from stores shop', false],
  ['mysql', 'insert into shop values (1) on duplicate key update shop.id = 2', false],
  ['mysql', "select 'use shop', 'shop.example' from t use index (shop) -- shop.orders", false],
  ['postgres', 'drop database if exists "shop"', true],
  ['postgres', 'revoke connect on database shop from public', true],
  ['postgres', 'create schema shop; select * from shop.orders', false],
] as const)('in %s, `%s` names the database: %s', ([syntax, sql, isNamed]) => {
  expect(namedDatabases(sql, syntax)!.used.includes('shop')).toBe(isNamed);
});

test.for([
  ["set timezone = 'UTC'; select 1 from pg_database where datname = 'accounts'", true],
  ['create database a; grant all on database a to b', true],
  ['do $$ begin create role a; end $$', true],
  ['select * from public.accounts', false],
  ['select 1 into copied', false],
  ['create table t ()', false],
  ['do $$ begin drop table t; end $$', false],
] as const)('`%s` may run in the database postgres: %s', ([sql, isAllowed]) => {
  expect(onlyAdministers(sql, new Set(['accounts']))).toBe(isAllowed);
});

test('finds the URLs of databases, and no others', () => {
  expect(databaseUrlsIn('postgresql+psycopg://a:b@c@[::1]/d http://e:5432 jdbc:mysql://f:3307?g')).toMatchObject([
    { host: '::1', port: 5432 },
    { host: 'f', port: 3307 },
  ]);
});
