// @module-tag system

import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';

/** The service is a process that sleeps. It dies at once on a host that has the file /srv/broken-RESOURCE. */
const AGENT = `#!/bin/sh
pid=/run/$OCF_RESOURCE_INSTANCE.pid
running() { [ -s $pid ] && kill -0 "$(cat $pid)" 2> /dev/null; }
case $1 in
  meta-data) echo '<resource-agent name="sleeper"><parameters/><actions/></resource-agent>' ;;
  start) setsid sh -c '[ -e /srv/broken-$OCF_RESOURCE_INSTANCE ] || exec sleep 1000' > /dev/null 2>&1 & echo $! > $pid ;;
  stop) running && kill "$(cat $pid)"; rm -f $pid ;;
  monitor) running || exit 7 ;;
  *) exit 3 ;;
esac
`;

const reason = namespacesSkipReason();
if (reason) console.warn(`a bad update: skipped, ${reason}`);

describe.skipIf(reason)('a bad update', () => {
  const cluster = new NamespaceCluster();
  const agents = join(cluster.directory, 'ocf');
  const install = (type: string, program: string) => {
    writeFileSync(join(agents, 'new'), program, { mode: 0o755 });
    renameSync(join(agents, 'new'), join(agents, 'test', type));
  };
  const pidOf = (resource: string, node: string) => cluster.machine(node).exec('cat', `/run/${resource}.pid`);
  /** Returns the output of a command without its line breaks. */
  const holdfast = async (command: string) =>
    (await cluster.machine('m1').holdfast(command)).replace(/\s+/g, ' ');
  const fenced = async () => (await cluster.status()).fencing.history.map(({ target }) => target);

  beforeAll(async () => {
    mkdirSync(join(agents, 'test'), { recursive: true });
    for (const type of ['site', 'app']) install(type, AGENT);
    await cluster.open(3, { agentDirs: [agents] });
    await cluster.configure(`
primitive fence stonith:fence_rack meta provides=power params socket="${cluster.powerSocket}" pcmk_host_list="m1 m2 m3"
primitive site ocf:test:site op monitor interval=1s timeout=20s
primitive app ocf:test:app op monitor interval=1s timeout=20s
location site-here site 100: m1
location app-here app 100: m3
location app-next app 50: m2
property incident-delay=1s`);
    await cluster.settled();
  });

  afterAll(() => cluster.close());

  test('with a typo in the agent leaves the service running, opens an incident, and ends with the repair', async () => {
    const pid = await pidOf('app', 'm3');
    install('app', AGENT.replace('\n', '\nif true; then\n'));
    const incident = await until('an incident', 30_000, async () =>
      (await cluster.status()).incidents?.find(({ code }) => code === 'AGENT_BROKEN'),
    );
    expect(JSON.stringify(incident)).toMatch(/The agent of app cannot run on m3: .*Syntax error/);
    await expect(holdfast('status --wait well --within 1s')).rejects.toThrow('app is in an unknown state');
    await expect(holdfast('node standby m3')).rejects.toThrow(/until\s+its\s+agent\s+is\s+repaired/);
    await holdfast('node online m3');
    install('app', AGENT);
    await until('the end of the failure', 20_000, async () => (await cluster.status()).failures.length === 0);
    await holdfast('status --wait app=running');
    expect([await pidOf('app', 'm3'), await fenced()]).toEqual([pid, []]);
  });

  test('of the configuration on one node moves the service to the next', async () => {
    await cluster.machine('m3').exec('sh', '-c', 'touch /srv/broken-app; kill $(cat /run/app.pid)');
    await holdfast('status --wait app@m2');
    expect(await holdfast('status')).toContain('m3 is used again only if no other node can run it');
    await cluster.machine('m3').exec('rm', '/srv/broken-app');
    await holdfast('resource cleanup app');
    await holdfast('status --wait app@m3');
  });

  test('with which the monitor and the stop fail costs one node, and no other service', async () => {
    const pid = await pidOf('site', 'm1');
    install(
      'app',
      AGENT.replace('monitor)', 'monitor) running && exit 1;').replace('stop)', 'stop) exit 1;'),
    );
    await until('app to be blocked on m2', 60_000, async () =>
      (await cluster.status()).resources.some(({ blocked, nodes }) => blocked && nodes.includes('m2')),
    );
    expect(await holdfast('status')).toContain('A failed stop of app has caused the fencing of m3.');
    install('app', AGENT);
    await holdfast('resource cleanup app');
    const { warnings } = await cluster.settled();
    expect(warnings.join()).not.toContain('A failed stop');
    expect([await pidOf('site', 'm1'), await fenced()]).toEqual([pid, ['m3']]);
  });
});
