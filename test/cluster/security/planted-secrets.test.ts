// @module-tag soak

import { chmodSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { LinkCapture } from '../../harness/namespaces/link-capture.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { RECOVERY_MS, TestedCluster } from '../databases/random/tested-cluster.ts';
import { managedPostgres } from './replication-suite.ts';

const PREFIX = 'Planted';
const PLANTED = /Planted[A-Z]\w*/g;
/** Only these files need the secrets, and only their owners may read them. */
const KEEPS_SECRETS = /\/store\/|\/versions-|\/\.pgpass$|\/parameters-pg$|\/backup\.crm$|\/planted\.crm$/;

/** `true` is built into the shell, so that no program of the user's has a secret among its own arguments. */
const CHECKS = [
  'true -u monitor -pPlantedOption1',
  'true -fu monitor:PlantedLogin2',
  "true -H 'Authorization: Bearer PlantedBearer3'",
  'true -a PlantedRedis4 --requirepass PlantedRequired5',
  'true http://app:PlantedUrl6@db/health?key=PlantedQuery7',
];
const CONFIGURATION = `
primitive app ocf:holdfast:service params command="exec sleep 1000" ready_command="${CHECKS.join('; ')}" \\
  environment="MODE=PlantedVariable8 DSN=app:PlantedDsn9@tcp(db)/shop" op monitor interval=2s
colocation app-with-address inf: app vip
# ask for PlantedComment15
primitive broken ocf:holdfast:service description="Shop, as admin / PlantedDescription16" params command="exec sleep 1000" ready_command="echo denied: PlantedEcho10 >&2; false" \\
  op start timeout=3s op_params passwd=PlantedOperation11
primitive spare stonith:fence_ipmilan params ip=127.0.0.1 username=admin password=PlantedFence12 pcmk_host_list=none \\
  meta target-role=Stopped
alert chat "/srv/alert" attributes header="Bearer PlantedHeader13" to "https://chat.invalid/PlantedHook14"
role watcher read xpath:"/cib"
acl_target games watcher
property enable-acl=true
`;
/** Passes on what the cluster says of an event, without the settings of the alert itself. */
const ALERT = `#!/bin/sh\nenv | grep ^CRM_alert_ | grep -v ^CRM_alert_recipient >> /srv/alerts\n`;
const LIST_PROCESSES = `while :; do ps -eo args; sleep 0.1; done | awk '!seen[$0]++ { print; fflush() }' > /srv/processes`;
const VIEWS = [
  'status --all',
  'status --json',
  'db status --json',
  'history --all',
  'audit',
  'resource why broken',
];
const READERS_VIEWS = [
  ...VIEWS,
  'configure show',
  'configure diff 1',
  'tool cibadmin -Q',
  'pcs config',
  'tool crm_mon -1 -A',
];

const reason =
  namespacesSkipReason() ?? (existsSync(managedPostgres.server) ? undefined : 'PostgreSQL is not installed');

describe.skipIf(reason)('secrets in every place, after a failure and a failover', () => {
  const databases = new TestedCluster(managedPostgres, {
    timeoutsMs: [5000],
    pauseMs: 200,
    isObserved: false,
  });
  const { cluster } = databases;
  const first = () => cluster.machine('m1');
  const read = (name: string) =>
    cluster.machines
      .map(({ disk }) => join(disk, name))
      .filter(existsSync)
      .map((each) => readFileSync(each, 'utf8'))
      .join('');
  let capture: LinkCapture;

  beforeAll(async () => {
    await databases.open({ logLevel: 'debug' });
    capture = await LinkCapture.start(cluster.machines, PREFIX);
    for (const machine of cluster.machines) {
      writeFileSync(join(machine.disk, 'alert'), ALERT, { mode: 0o755 });
      machine.spawnInteractive('sh', '-c', LIST_PROCESSES);
    }
    writeFileSync(
      join(first().disk, 'planted.crm'),
      `${CONFIGURATION}node m2 attributes login=admin:PlantedNode15\n`,
      { mode: 0o600 },
    );
    await first().holdfast('configure load update /srv/planted.crm --force');
    await until('the failure', 60_000, async () =>
      (await first().holdfast('status || true')).includes('denied'),
    );
    await first().holdfast('resource stop broken');
    const primary = await databases.ready();
    await databases.query(
      cluster.machine(primary),
      "create table cards as select 'Planted' || 'Row16' as number",
    );
    await databases.killServer(primary);
    await until('the failover', RECOVERY_MS, async () => (await databases.ready()) !== primary);
    await first().holdfast('configure show --out /srv/backup.crm');
    await first().holdfast('report /srv/report');
  });

  afterAll(() => {
    capture?.stop();
    databases.stopClients();
    return databases.close();
  });

  test('are all in a backup, which only root can read', () => {
    const backup = join(first().disk, 'backup.crm');
    expect(new Set(readFileSync(backup, 'utf8').match(PLANTED)).size).toBe(17);
    expect(statSync(backup).mode & 0o777).toBe(0o600);
  });

  test("are in no command's output, for root or for a role that reads everything", async () => {
    for (const path of [cluster.directory, first().options.directory]) chmodSync(path, 0o711);
    chmodSync(first().socket, 0o666);
    const program = join(first().options.root, 'packages/cli/dist/bundle/holdfast');
    const view = (user: string, words: string) =>
      first().script(
        `runuser -u ${user} -- env HOLDFAST_SOCKET=$0 $1 ${words} 2>&1 || true`,
        first().socket,
        program,
      );
    for (const [user, views] of [
      ['root', VIEWS],
      ['games', READERS_VIEWS],
    ] as const)
      for (const words of views) {
        const output = await view(user, words);
        expect(output, words).not.toMatch(/^error|permission denied/i);
        expect(output.match(PLANTED), words).toBeNull();
      }
  });

  test('are in no report, log, history, alert or other file', async () => {
    const report = await first().script(
      'tar -xzOf /srv/report.tar.gz | zcat -f | strings | grep -o "Planted[A-Z]\\w*\\|denied" | sort -u',
    );
    expect(report).toBe('denied\n');
    expect(read('alerts')).toContain('CRM_alert_rsc=broken');
    const leaks = cluster.machines.flatMap(({ options, pid }) =>
      [options.directory, `/proc/${pid}/root/run`].flatMap((root) =>
        readdirSync(root, { recursive: true, withFileTypes: true })
          .filter((each) => each.isFile())
          .map(({ parentPath, name }) => join(parentPath, name))
          .flatMap((path) => secretsIn(path).map((secret) => `${path}: ${secret}`)),
      ),
    );
    expect(leaks).toEqual([]);
  });

  test('are in no process list, and on no link between the nodes', async () => {
    expect(read('processes')).toContain('postgres: ');
    expect(read('processes').match(PLANTED)).toBeNull();
    expect(await capture.take()).toEqual([]);
  });
});

/** Returns the secrets that a file must not have. */
function secretsIn(path: string): string[] {
  const entry = statSync(path, { throwIfNoEntry: false });
  if (!entry) return [];
  const isPrivate = (entry.mode & 0o077) === 0 || path.includes('/store/');
  if (isPrivate && KEEPS_SECRETS.test(path)) return [];
  const bytes = readFileSync(path);
  const found = (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('latin1').match(PLANTED);
  return [...new Set(found)].filter((each) => !(each.startsWith('PlantedRow') && path.includes('/pg/data')));
}
