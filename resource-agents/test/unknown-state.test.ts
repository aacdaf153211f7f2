// @module-tag system

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentContext, type Parameters, parameter, SupervisedProcess } from '@holdfast/agent-sdk';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { MARIADB } from '../ocf/mariadb/flavor.ts';
import { PARAMETERS } from '../ocf/mariadb/parameters.ts';
import { scanWal } from '../ocf/postgres/data-files.ts';
import { PARAMETERS as POSTGRES } from '../ocf/postgres/parameters.ts';
import { timelineHistory } from '../ocf/postgres/wal-position.ts';
import { Addresses } from '../shared/mysql-family/addresses.ts';
import { withFlavor } from '../shared/mysql-family/flavor.ts';
import { readConfigOptions } from '../shared/mysql-family/server.ts';
import { closeClients } from '../shared/mysql-family/sessions.ts';
import { Sql } from '../shared/mysql-family/sql.ts';
import { removeStaleLocks } from '../shared/processes/server-processes.ts';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';

type Values = Record<string, string>;

const needs = {
  root: isRoot,
  nft: existsSync('/usr/sbin/nft'),
  PostgreSQL: existsSync('/usr/lib/postgresql'),
  'loop devices': existsSync('/dev/loop-control'),
};
/** A prefix with which root gets EACCES like any other user. */
const RESTRICTED = 'setpriv --bounding-set=-dac_override,-dac_read_search,-sys_ptrace';
/** These tests have no cluster, which an agent on a node would ask before it creates data. */
const BY_HAND = 'env -u OCF_RESKEY_CRM_meta_on_node';
const NO_PROGRAMS = 'env PATH=/nowhere';
const FAILURES = ['exit 127', 'kill -9 $$', 'echo Cannot allocate memory >&2; exit 1'];

const agents = new BuiltAgents();
let directory = '';
/** The process that holds the test's network and mount namespaces. */
let holder = 0;

const environment = () => ({
  ...process.env,
  PATH: `${directory}/bin:${process.env.PATH}`,
  HA_RSCTMP: directory,
  OCF_RESOURCE_INSTANCE: 'test',
  OCF_RESKEY_CRM_meta_on_node: 'n1',
});

function inside(command: string, more: Values = {}) {
  const env = { ...environment(), ...more };
  return spawnSync('nsenter', ['-t', `${holder}`, '-n', '-m', 'sh', '-c', command], {
    encoding: 'utf8',
    env,
  });
}

/** Returns a function that runs an action under an optional prefix, checks its exit code, and returns its stderr. */
function resource(agent: string, values: Values) {
  const env = Object.fromEntries(
    Object.entries(values).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
  );
  const program = `${process.execPath} ${agents.directory}/dist/lib/${agent}.mjs`;
  onTestFinished(() => void inside(`${program} stop`, env));
  return (action: string, code: number, prefix = '') => {
    const { status, stderr } = inside(`${prefix} ${program} ${action}`, env);
    expect(status, `${prefix} ${agent} ${action}: ${stderr}`).toBe(code);
    return stderr;
  };
}

/** Writes a stand-in for a program, and returns a prefix that puts it on PATH. Those in `bin` are always there. */
function standIn(name: string, script: string, place = 'failing'): string {
  mkdirSync(join(directory, place), { recursive: true });
  writeFileSync(join(directory, place, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return `env PATH="${directory}/${place}:$PATH"`;
}

/** Makes every read of a file fail with EIO. */
function breakFile(name: string): void {
  sh(`cd ${directory} && mkdir -p $(dirname ${name}) && ln -sf /proc/self/mem ${name}`);
}

function contextOf<P extends Parameters>(definitions: P, values: Values): AgentContext<P> {
  const parameters = parameter.readParameters(definitions, (name) => values[name]);
  return new AgentContext<P>({ parameters, operation: 'monitor', environment: environment(), log: () => {} });
}

afterAll(() => agents.stop());

describe.skipIf(isMissing(needs, 'unknown states'))('an error is no evidence of absence', () => {
  beforeAll(() => agents.start());

  beforeEach(async () => {
    directory = mkdtempSync(join(agents.directory, 'case-'));
    const child = spawn('unshare', ['-n', '-m', 'sh', '-c', 'echo; exec cat']);
    onTestFinished(() => void child.stdin.end());
    await once(child.stdout, 'data');
    holder = child.pid!;
    inside(`chmod 755 ${directory}; ip link set lo up`);
    for (const name of ['attrd_updater', 'crm_attribute', 'crm_node']) standIn(name, 'exit 102', 'bin');
  });

  test('service: an invalid stop signal does not keep the command running', () => {
    const run = resource('service', { command: 'exec sleep 60' });
    run('start', 0);
    run('stop', 0, 'env OCF_RESKEY_stop_signal=NONE');
    run('monitor', 7);
  });

  test('vip: the state of an address does not depend on any program', () => {
    const run = resource('vip', { ip: '192.0.2.9' });
    run('monitor', 7, NO_PROGRAMS);
    inside('ip address add 192.0.2.9/32 dev lo');
    run('monitor', 0, NO_PROGRAMS);
  });

  test("vip: an unreadable marker does not make the address the host's own", () => {
    inside('ip address add 192.0.2.9/32 dev lo valid_lft 600 preferred_lft 600');
    breakFile('vip-test-192.0.2.9.json');
    resource('vip', { ip: '192.0.2.9' })('stop', 0);
    expect(inside('ip address').stdout).not.toContain('192.0.2.9');
  });

  test('addresses: a stop fails if the kernel refuses, and succeeds if only its record cannot be removed', () => {
    const run = resource('addresses', { addresses: '192.0.2.8; 192.0.2.9', nic: 'lo' });
    inside('ip link set lo up');
    run('start', 0);
    expect(run('stop', 4, 'setpriv --bounding-set=-net_admin')).toContain('cannot remove 192.0.2.');
    run('monitor', 0);
    expect(inside(`mount --bind -o ro ${directory} ${directory}`).status).toBe(0);
    run('stop', 0);
    expect(inside('ip address').stdout).not.toContain('192.0.2.');
    run('monitor', 7);
  });

  test('routes: a stop fails if ip fails, and succeeds if the entries are gone', () => {
    inside('ip link add e0 up type veth; ip link set veth0 up; ip address add 192.0.2.1/24 dev e0');
    const routes =
      '10.1.0.0/16 dev e0; 10.2.0.0/16 via 192.0.2.2 table 9; fd00::/64 dev e0; blackhole fd01::/64';
    const run = resource('routes', { name: 'r', routes, rules: 'iif e0 table 9 pref 70' });
    run('start', 0);
    for (const script of FAILURES) run('stop', 1, standIn('ip', script));
    inside('ip link del e0; ip rule del pref 70; ip -6 route flush protocol 199');
    run('stop', 0);
  });

  test.each([
    ['blackhole 10.1.0.0/16 table 9', ''],
    ['blackhole fd01::/64', ''],
    ['', 'from 192.0.2.1 table 9 pref 70'],
  ])('routes: a lost marker does not hide "%s%s"', (routes, rules) => {
    const recurring = 'env OCF_RESKEY_CRM_meta_interval=10000';
    const listed = () => inside('ip route show table all; ip rule').stdout;
    const before = listed();
    const run = resource('routes', { name: 'r', routes, rules });
    run('start', 0);
    inside(`rm ${directory}/routes-r.started`);
    expect(run('monitor', 1, recurring)).toContain('may still exist');
    for (const script of FAILURES) run('stop', 1, standIn('ip', script));
    run('stop', 0);
    expect(listed()).toBe(before);
    run('monitor', 7, recurring);
  });

  test('routes: a resource that was never started stays stopped beside another, and leaves its routes', () => {
    resource('routes', { name: 'other', routes: 'blackhole 10.2.0.0/16' })('start', 0);
    const run = resource('routes', {
      name: 'r',
      routes: 'blackhole 10.1.0.0/16; nonsense; 10.3.0.1/16 dev lo',
    });
    run('monitor', 7);
    run('monitor', 7, 'env OCF_RESKEY_CRM_meta_interval=10000 OCF_RESKEY_CRM_meta_role=Stopped');
    run('stop', 0);
    expect(inside('ip route').stdout).toContain('10.2.0.0/16');
  });

  test('routes: the stop after a failed start succeeds', () => {
    const run = resource('routes', { name: 'r', routes: 'blackhole 10.1.0.0/16; nonsense; more nonsense' });
    for (const prefix of ['', NO_PROGRAMS]) {
      run('start', 1, prefix);
      run('stop', 0, prefix);
      expect(inside('ip route').stdout).toBe('');
    }
  });

  test('pool: a table that cannot be listed does not count as unchanged', async () => {
    const nft = 'exec /usr/sbin/nft "$@"';
    resource('pool', { ip: '192.0.2.9', port: '80' })('start', 0, standIn('nft', nft));
    standIn('nft', `case "$*" in *list*) exit 1;; esac; ${nft}`);
    for (let round = 0; round < 2; round++) {
      inside('/usr/sbin/nft flush ruleset');
      await expect
        .poll(() => inside('/usr/sbin/nft list tables').stdout, { timeout: 15_000 })
        .toContain('table');
    }
  });

  test('pool: a failing nft matters only if the pool may have a table', () => {
    const run = resource('pool', { ip: '192.0.2.9', port: '80' });
    run('monitor', 7, NO_PROGRAMS);
    run('start', 1, standIn('nft', 'exit 1'));
    run('stop', 0, standIn('nft', 'exit 1'));
    run('start', 0);
    for (const script of FAILURES)
      for (const action of ['stop', 'monitor']) run(action, 1, standIn('nft', script));
    run('stop', 0);
    expect(inside('nft list tables').stdout).toBe('');
  });

  test('data-directory: an unreadable claim fails the monitor of its holder, which can stop', () => {
    const run = resource('data-directory', { directory: `${directory}/data` });
    run('start', 0);
    breakFile('data/.holdfast-claim');
    run('monitor', 1);
    run('stop', 0);
    run('monitor', 7);
  });

  test.each(['addresses', 'routes', 'direct-server', 'tracker', 'dlm', 'pool'])(
    '%s: an unreadable run directory fails a probe',
    (agent) => {
      mkdirSync(`${directory}/run`, 0);
      const run = resource(agent, { name: 'r', ip: '192.0.2.9', port: '80' });
      expect(run('monitor', 1, `env HA_RSCTMP=${directory}/run ${RESTRICTED}`)).toContain('EACCES');
    },
  );

  test('fence_dev: an unreadable pid file confirms nothing', async () => {
    breakFile('n1/state/holdfastd.pid');
    const input = `action=off\nplug=n1\ndirectory=${directory}\nmarker=${directory}\n`;
    expect(spawnSync(`${agents.directory}/dist/fence/fence_dev`, { input }).status).toBe(1);
  });

  describe('filesystem', () => {
    function mountLabelled(): string {
      const label = `hf${holder}`;
      const image = `truncate -s 16M image && mkfs.ext4 -q -L ${label} image`;
      expect(inside(`cd ${directory} && ${image} && mkdir other && mount -o loop image other`).status).toBe(
        0,
      );
      return label;
    }

    test('a failing blkid does not hide a mount at another path', () => {
      const run = resource('filesystem', {
        device: `-L ${mountLabelled()}`,
        directory: `${directory}/mnt`,
        fstype: 'ext4',
      });
      inside('mount -t tmpfs none /dev/disk');
      for (const script of [...FAILURES, 'exit 0']) run('monitor', 1, standIn('blkid', script));
      inside('mount -t tmpfs none /dev && mknod /dev/null c 1 3 && mkdir -p /dev/disk/by-uuid');
      run('monitor', 7, NO_PROGRAMS);
    });

    test('a start leaves no mount that a stop would not recognize', () => {
      const run = resource('filesystem', { device: 'alias', directory: `${directory}/mnt`, fstype: 'tmpfs' });
      run('start', 1, standIn('mount', 'exec /bin/mount -t tmpfs canonical "$4"'));
      expect(inside('cat /proc/mounts').stdout).not.toContain(`${directory}/mnt`);
    });

    test('a mount point that cannot be examined is found through a symbolic link', () => {
      const run = resource('filesystem', { device: 'x', directory: `${directory}/link`, fstype: 'tmpfs' });
      inside(`cd ${directory}; mkdir -p up/mnt; ln -s up/mnt link; mount -t tmpfs x up/mnt; chmod 0 up`);
      run('monitor', 0, RESTRICTED);
    });
  });

  test('PostgreSQL: a running server is never reported as stopped or not installed', () => {
    const pgdata = `${directory}/data`;
    const run = resource('database', { pgdata, initdb: 'yes', CRM_meta_timeout: '80000' });
    run('start', 0, BY_HAND);
    const program = (agent: string) =>
      `${process.execPath} ${agents.directory}/dist/lib/${agent}.mjs monitor`;
    for (const agent of ['database', 'postgres'])
      for (const prefix of ['env OCF_RESKEY_bindir=/nowhere', RESTRICTED])
        expect
          .soft(inside(`${prefix} ${program(agent)}`, { OCF_RESKEY_pgdata: pgdata }).status, prefix)
          .toBe(1);
    const lock = readFileSync(`${pgdata}/postmaster.pid`, 'utf8');
    removeStaleLocks(pgdata, pgdata, 0);
    expect(readFileSync(`${pgdata}/postmaster.pid`, 'utf8')).toBe(lock);
    run('stop', 0);
    run('monitor', 7, `env OCF_RESKEY_bindir=/nowhere ${RESTRICTED}`);
  });

  test('PostgreSQL: unreadable data is not taken for an interrupted initdb', () => {
    sh(`cd ${directory}; mkdir -p data/base/16384; touch data/a; chmod 0 data/base`);
    resource('database', { pgdata: `${directory}/data`, initdb: 'yes' })(
      'start',
      1,
      `${BY_HAND} ${RESTRICTED}`,
    );
    expect(existsSync(`${directory}/data/a`)).toBe(true);
  });

  test('PostgreSQL: unread WAL is not taken for WAL without commits', async () => {
    breakFile('pg_wal/00000002.history');
    expect.soft(() => timelineHistory(directory, 2)).toThrow('EIO');
    standIn('pg_ctl', '');
    const context = contextOf(POSTGRES, { pgdata: directory, bindir: `${directory}/failing` });
    expect((await scanWal(context, { from: '0/1', timeline: 1, segment: '1' })).commits).toBeUndefined();
  });

  test('MariaDB: a server whose client is silent or missing is neither demoted nor "not installed"', async () => {
    const server = new SupervisedProcess({ pidFile: `${directory}/mariadb-test.pid` });
    await server.start({ command: 'sleep', args: ['60'], env: process.env, logFile: '/dev/null' });
    const run = resource('mariadb', {
      replication_password: 'x',
      datadir: directory,
      socket: `${directory}/sock`,
    });
    for (const script of ['exit 0', 'echo "one: 1"']) run('monitor', 1, standIn('mariadb', script));
    run('demote', 1, standIn('mariadb', 'exit 0'));
    inside('mount --bind /dev/null /usr/bin/mariadb');
    run('monitor', 1);
    run('stop', 0);
    run('monitor', 7);
  });

  test('MariaDB: a failed query does not mean that there are no clients, options or addresses', async () => {
    standIn('mariadb', 'exit 0', 'bin');
    standIn('my_print_defaults', 'kill -9 $$', 'bin');
    const context = withFlavor(
      contextOf(PARAMETERS, {
        replication_password: 'x',
        config: '/dev/null',
        socket: `${directory}/sock`,
      }),
      MARIADB,
    );
    const results = await Promise.allSettled([
      closeClients(context, new Sql(context)),
      readConfigOptions(context),
      new Addresses(context).of('n2'),
    ]);
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
  });
});
