// @module-tag soak

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-truthful-'));
let cluster: LoopbackCluster;
let [first, second] = ['', ''];

/** An agent that keeps its state in files. An action fails while the file `RESOURCE.ACTION` exists. */
const AGENT = `#!/bin/sh
name=\${OCF_RESOURCE_INSTANCE%%:*}; state=${directory}/$HOLDFAST_NODE.$name
case $1 in
meta-data) echo '<resource-agent name="flag"><parameters/><actions/></resource-agent>'; exit 0;;
monitor) [ -e "$state" ] && exit 0; exit 7;;
esac
[ -e "${directory}/$name.$1" ] && exit 1
case $1 in
start|migrate_from) touch "$state";;
stop|migrate_to) sleep 0.3; rm -f "$state";;
esac
echo "$1 $name" >> ${directory}/calls
`;

/** Runs a shell script in which `holdfast` connects to the first node. */
function shell(script: string): Promise<{ code: number; out: string }> {
  const PATH = `${join(ROOT, 'packages/cli/dist/bundle')}:${process.env.PATH}`;
  const env = {
    ...process.env,
    PATH,
    HOLDFAST_SOCKET: cluster.record.members[0]!.socket,
    CIB_shadow_dir: directory,
  };
  return new Promise((resolve) => {
    execFile('sh', ['-ec', script], { env, cwd: directory }, (error, stdout, stderr) =>
      resolve({ code: Number(error?.code ?? 0), out: stdout + stderr }),
    );
  });
}

async function succeed(script: string): Promise<string> {
  const { code, out } = await shell(script);
  expect(code, out).toBe(0);
  return out;
}

const calls = (): string[] => readFileSync(join(directory, 'calls'), 'utf8').trim().split('\n');

beforeAll(async () => {
  mkdirSync(join(directory, 'test'));
  writeFileSync(join(directory, 'test/flag'), AGENT, { mode: 0o755 });
  const settings = { agentDirs: [directory], detectionTimeoutMs: 8000, heartbeatIntervalMs: 500 };
  cluster = await startLoopbackCluster({ nodes: 2, settings });
  [first = '', second = ''] = cluster.record.members.map(({ name }) => name);
  const statements = [
    'primitive web ocf:test:flag',
    `location web-home web 100: ${first}`,
    'primitive vm ocf:test:flag meta allow-migrate=true resource-stickiness=1000',
    `location vm-home vm 100: ${first}`,
    'primitive db ocf:test:flag',
    'rsc_ticket needs main: db loss-policy=stop',
  ];
  writeFileSync(join(directory, 'cluster.crm'), statements.join('\n'));
  await succeed('holdfast configure load cluster.crm --force; holdfast status --wait well');
});

afterAll(async () => {
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

test('a move against a location preference keeps its constraint', async () => {
  const out = await succeed(`holdfast resource move web ${second}; holdfast status --wait idle >/dev/null`);
  expect(out).toContain(`would move web from ${second} to ${first}\nthe constraint remains`);
  expect(calls().filter((each) => each.endsWith('web'))).toEqual(['start web', 'stop web', 'start web']);
});

test('a live migration names one node and leaves no constraint; a failed one exits with status 1', async () => {
  expect(await succeed(`holdfast resource move vm ${second}`)).toContain(`vm is running on ${second}\n`);
  expect(await succeed('holdfast configure show')).not.toContain('cli-prefer-vm');
  const failed = await shell(`touch vm.migrate_to; holdfast resource move vm ${first}`);
  expect(failed).toEqual({ code: 1, out: expect.stringContaining('live migration of vm failed') });
  expect(failed.out).toContain(`vm keeps running on ${second}`);
  expect(await succeed('holdfast configure show')).not.toContain('cli-prefer-vm');
  expect(calls().filter((each) => each === 'start vm')).toHaveLength(1);
});

test('standby fails while a migration is refused, and a move that restarts a guest says so', async () => {
  const refused = await shell(`holdfast node standby ${second}`);
  expect(refused).toEqual({ code: 1, out: expect.stringContaining(`vm keeps running on ${second}`) });
  expect((await shell('holdfast status')).out).toContain(`could not migrate to ${first}`);
  await succeed(`holdfast node online ${second}; rm vm.migrate_to`);
  expect(await succeed(`holdfast node standby ${second}`)).toContain(`vm: migrated to ${first} (1 of 1)`);
  await succeed(`holdfast node online ${second}; holdfast resource cleanup vm`);
  await succeed(`holdfast configure primitive disk ocf:test:flag --force
    holdfast configure colocation vm-disk inf: vm disk; holdfast configure order disk-vm Mandatory: disk vm
    holdfast status --wait idle`);
  expect(await succeed(`holdfast resource move vm ${second}`)).toContain('was restarted instead of migrated');
});

test('ticket revoke returns after the stop, and fails while the resource still runs', async () => {
  await succeed('holdfast ticket grant main --force; holdfast status --wait db=running');
  expect((await shell('holdfast ticket revoke mian --force')).out).toContain('ticket mian not found');
  const held = await shell('holdfast resource unmanage db; holdfast ticket revoke main --force --wait 1');
  expect(held).toEqual({ code: 124, out: expect.stringContaining('db is running on') });
  await succeed('holdfast ticket grant main --force; holdfast resource manage db');
  expect(await succeed('holdfast ticket revoke main --force')).toContain('stopped: db');
  expect(calls().at(-1)).toBe('stop db');
  expect(await succeed('holdfast history')).toContain('ticket main revoked: holdfast ticket revoke');
});

test('a restart whose start fails does not exit with status 0', async () => {
  const { code, out } = await shell('touch web.start; holdfast resource restart web');
  expect(code).toBe(1);
  expect(out).not.toContain('web is running');
});

test('a runtime record survives undo and backups, and appears in no diff or version', async () => {
  const record = (revision: number) =>
    `holdfast tool crm_attribute --type crm_config --set-name replication-of-pg --name replication-of-pg --update revision=${revision}`;
  const out = await succeed(`${record(3)}
    holdfast configure property cluster-recheck-interval=3min
    version=$(holdfast configure versions --last 1 | awk 'NR==1 { print $1 }')
    holdfast configure show > backup.crm; holdfast tool cibadmin --query --scope configuration > backup.xml
    ${record(7)}
    holdfast configure property cluster-recheck-interval=7min
    holdfast configure restore $version
    holdfast configure load replace backup.crm >/dev/null
    holdfast tool cibadmin --replace --xml-pipe < backup.xml
    holdfast configure diff $version; holdfast configure versions`);
  expect(out).not.toContain('replication-of');
  expect(await succeed('holdfast configure show')).toMatch(/^(?=.*revision=7)(?=.*interval=3min)/s);
  await succeed('holdfast configure delete replication-of-pg');
  expect(await succeed('holdfast configure show')).not.toContain('replication-of');
});

test('a token and a key are read from a pipe whose input arrives late', async () => {
  const { out } = await shell(`(sleep 2; echo) | holdfast cluster join &
    (sleep 2; echo word) | holdfast cluster tiebreaker http://127.0.0.1:9/bucket/folder --key-file - & wait`);
  expect(out).toContain('no join token was given');
  expect(out).toContain('invalid access key: expected the key ID and the secret');
});

test('configure restore undoes the first attribute of a node', async () => {
  const out = await succeed(`holdfast configure property cluster-recheck-interval=4min
    version=$(holdfast configure versions --last 1 | awk 'NR==1 { print $1 }')
    # The next version changes only a runtime record, and is therefore not listed.
    holdfast configure property other_REPL_INFO=unlisted >/dev/null
    holdfast node attribute ${second} set rack a >/dev/null
    holdfast configure restore $((version + 1)) >/dev/null
    holdfast configure show`);
  expect(out).not.toContain('rack');
});
