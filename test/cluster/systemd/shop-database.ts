import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { GuideReader } from '../../harness/containers/guide-reader.ts';
import { buildUpgradeRoot, OLD_SERIES, UPGRADE_ROOT } from '../../harness/containers/postgres-root.ts';
import { installedMachinesSkipReason, SystemdCluster } from '../../harness/containers/systemd-cluster.ts';
import { until } from '../../harness/timing.ts';

export const REPOSITORY = '/mnt/shared/backup';

/**
 * Commits one row after another, each on a new connection. It prints `failed`, or the row's number and whether the
 * database then had a mistake that a restore may take back. Without keepalives, it would wait for hours for the answer
 * of a host that has lost power.
 */
const WRITER = `n=0
while n=$((n + 1)); sleep 0.3; do
  psql "$0?connect_timeout=2&tcp_user_timeout=5000&keepalives_idle=2&keepalives_interval=1" -XAtqc \\
    "insert into orders values ($n) returning id, exists (select from mistakes)" > $1 2> /dev/null &&
    cat $1 || echo failed
done`;

interface Commit {
  readonly id: string;
  readonly followsMistake: boolean;
  readonly atMs: number;
}

export function shopSkipReason(): string | undefined {
  return (
    installedMachinesSkipReason() ??
    (existsSync('/usr/bin/mmdebstrap') ? undefined : 'mmdebstrap is not installed')
  );
}

/** Hosts with Debian's packages of two major versions of PostgreSQL at hand, and a client that keeps writing. */
export class ShopDatabase {
  readonly cluster: SystemdCluster;
  readonly reader: GuideReader;
  /** The client's acknowledged commits, and the number of its failed attempts. */
  commits: Commit[] = [];
  failures = 0;
  url = '';
  #writer: ChildProcess | undefined;

  constructor(nodes?: readonly string[]) {
    this.cluster = new SystemdCluster(nodes, UPGRADE_ROOT);
    this.reader = new GuideReader(this.cluster, OLD_SERIES);
  }

  async open(): Promise<void> {
    buildUpgradeRoot();
    await this.cluster.open({ gigabytes: 12 });
    await this.reader.formCluster();
    await this.cluster.machine('m1').type(`install -d -o postgres ${REPOSITORY}; chmod 755 /mnt/shared`);
  }

  /** Starts the client on the database whose connection string a command has printed. */
  async startClient(printed: string): Promise<void> {
    this.#writer?.kill();
    this.url = /^postgresql:\S+/m.exec(printed)?.[0] ?? '';
    this.commits = [];
    await this.sql('create table orders (id int); create table mistakes (id int)');
    this.#writer = this.cluster.spawnClient(
      'sh',
      '-c',
      WRITER,
      this.url,
      join(this.cluster.directory, `row-${randomUUID()}`),
    );
    const { commits } = this;
    this.#writer.stdout?.on('data', (lines) => {
      for (const [id = '', flag] of String(lines)
        .trim()
        .split('\n')
        .map((each) => each.split('|')))
        if (id === 'failed') this.failures++;
        else commits.push({ id, followsMistake: flag === 't', atMs: performance.now() });
    });
    await this.expectCommits();
  }

  holdfast(line: string, node = 'm1'): Promise<string> {
    return this.cluster.machine(node).type(`holdfast ${line} 2>&1`);
  }

  async sql(statement: string, url = this.url): Promise<string> {
    return (await this.cluster.network.run('psql', `${url}?connect_timeout=3`, '-XAtqc', statement)).trim();
  }

  async primary(id = 'pg'): Promise<string> {
    return /(m\d) +primary/.exec(await this.holdfast(`db status ${id}`))?.[1] ?? '';
  }

  shows(line: string, text: RegExp, node = 'm1'): Promise<string> {
    return until(`${text} in ${line}`, 180_000, async () => {
      const shown = await this.holdfast(line, node);
      if (!text.test(shown)) throw new Error(shown);
      return shown;
    });
  }

  /** Waits until every other node has a synchronous replica, and the status has no warning. */
  healthy(id = 'pg'): Promise<string> {
    const { length } = this.cluster.machines;
    const safe = length === 2 ? '' : '.*safe to lose: any one of m\\d, m\\d, m\\d';
    return this.shows(
      `db status ${id}`,
      new RegExp(`^(?!.*\\n {2}! )(.*; synchronous){${length - 1}}${safe}`, 's'),
    );
  }

  /** Commits a mistake with these statements, and returns a time between it and every earlier order. */
  makeMistake(statements = ''): Promise<string> {
    return this.sql(
      `begin; lock orders; insert into mistakes values (1); ${statements}; select clock_timestamp(); commit`,
    );
  }

  /** Waits for further commits, and checks that the database has all but those that a restore has taken back. */
  async expectCommits(): Promise<void> {
    const { length } = this.commits;
    await until('commits', 180_000, () => this.commits.length > length + 3);
    const acknowledged = [...this.commits];
    const rows = await until('the rows', 60_000, () =>
      this.sql("select id::text from orders union all select 'mistake' from mistakes"),
    );
    const stored = new Set(rows.split('\n'));
    const givenUp = stored.has('mistake') ? [] : acknowledged.filter(({ followsMistake }) => followsMistake);
    expect(givenUp.filter(({ id }) => stored.has(id))).toEqual([]);
    for (const each of givenUp) this.commits.splice(this.commits.indexOf(each), 1);
    expect(acknowledged.filter((each) => !givenUp.includes(each) && !stored.has(each.id))).toEqual([]);
  }

  async expectNoFailure(work: () => Promise<unknown>): Promise<void> {
    const { failures } = this;
    await work();
    await this.expectCommits();
    expect(this.failures).toBe(failures);
  }

  /** Prints what explains a failed test. */
  async explain(): Promise<void> {
    const line = 'db status; holdfast status; cat /mnt/shared/out; holdfast history --all | tail -n 60';
    console.error(await this.holdfast(line).catch(String));
  }
}
