import type { Engine } from './engines.ts';

/** One table of each kind that a database replicates. No change may be applied twice, or left out, unnoticed. */
export interface TableKinds {
  readonly create: string;
  readonly change: string;
  /** Prints the whole content, or its digest. */
  readonly read: string;
}

const POSTGRES_TABLES = ['plain', 'parted', 'child', 'summary'];

const postgres: TableKinds = {
  create: `
create table plain (id int generated always as identity primary key, n float8,
  twice float8 generated always as (n * 2) stored, body text);
create table parted (id int, n int) partition by hash (id);
create table parted_0 partition of parted for values with (modulus 2, remainder 0);
create table parted_1 partition of parted for values with (modulus 2, remainder 1);
create table parent (n int); create table child (at timestamptz default now()) inherits (parent);
create materialized view summary as select count(*), sum(n) from plain;
insert into parted select generate_series(1, 10), 0; select lo_from_bytea(4711, '')`,
  change: `
insert into plain (n, body) select random(), string_agg(md5(random()::text), '') from generate_series(1, 100);
update parted set n = n + 1; insert into child (n) values (1); refresh materialized view summary;
select lo_put(4711, length(lo_get(4711)), 'x')`,
  read: `select ${POSTGRES_TABLES.map((name) => `(select md5(string_agg(t::text, ',' order by t::text)) from ${name} t)`).join(', ')}, md5(lo_get(4711))`,
};

/** @param counters the options of tables with one counter each, by name */
function mysqlFamily(counters: Readonly<Record<string, string>>, more: Partial<TableKinds> = {}): TableKinds {
  const each = (statement: (name: string, options: string) => string) =>
    Object.entries(counters)
      .map(([name, options]) => `${statement(name, options)};`)
      .join('\n');
  return {
    create: `create database kinds; use kinds;
create table plain (id int auto_increment primary key, n float, twice double as (n * 2) stored,
  body blob, at timestamp(6) default current_timestamp(6), hidden int invisible);
create table logged (n float); create trigger logs after insert on plain for each row insert into logged values (new.n);
${each((name, options) => `create table ${name} (id int primary key, n int) ${options}; insert into ${name} values (1, 0), (2, 0)`)}
${more.create ?? ''}`,
    change: `use kinds; insert into plain (n, body, hidden) values (rand(), unhex(md5(rand())), 7);
${each((name) => `update ${name} set n = n + 1`)} ${more.change ?? ''}`,
    read: `use kinds; select id, n * 1e0, twice, hex(body), at, hidden from plain order by id; select n * 1e0 from logged order by n;
${each((name) => `select * from ${name} order by id`)} ${more.read ?? ''}`,
  };
}

const INNODB = { parted: 'partition by hash (id) partitions 2', packed: 'row_format=compressed' };

const KINDS: Readonly<Record<string, TableKinds>> = {
  PostgreSQL: postgres,
  MariaDB: mysqlFamily(
    { ...INNODB, of_myisam: 'engine=MyISAM', of_aria: 'engine=Aria', versioned: 'with system versioning' },
    {
      create: 'create sequence numbers nocache; create table numbered (n bigint);',
      change: 'insert into numbered values (nextval(numbers));',
      read: `select id, n, row_start, row_end from versioned for system_time all order by id, n;
select next_not_cached_value from numbers; select n from numbered order by n;`,
    },
  ),
  // MySQL copies only InnoDB tables, and the agent builds no replica of a server that has others.
  MySQL: mysqlFamily(INNODB),
};

/** Returns undefined for a database that has no tables. */
export function tableKindsOf({ name }: Engine): TableKinds | undefined {
  return KINDS[name];
}
