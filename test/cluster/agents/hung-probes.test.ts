// @module-tag soak

import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

/** Differs from the `sleep` that the init process of every host runs. */
const HANG = 'sleep 987';
/** A web server agent whose monitor hangs if /srv/hangs exists. The PID file is lost on power-off. */
const AGENT = `#!/bin/sh
pid=/run/site-$OCF_RESOURCE_INSTANCE.pid
running() { [ -s $pid ] && kill -0 "$(cat $pid)" 2> /dev/null; }
case $1 in
  meta-data) cat << END
<?xml version="1.0"?>
<resource-agent name="site" version="1.0"><version>1.0</version>
<longdesc lang="en">A web server.</longdesc><shortdesc lang="en">Web server</shortdesc>
<parameters><parameter name="port" required="1"><longdesc lang="en">Port</longdesc><shortdesc lang="en">Port</shortdesc>
<content type="integer"/></parameter></parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
END
  ;;
  start) running || { cd /run; setsid python3 -m http.server "$OCF_RESKEY_port" > /dev/null 2>&1 < /dev/null & echo $! > $pid; }
    until python3 -c "import socket; socket.create_connection(('127.0.0.1', $OCF_RESKEY_port))" 2> /dev/null
    do sleep 0.1; done ;;
  stop) running && kill "$(cat $pid)"; rm -f $pid ;;
  monitor) [ -e /srv/hangs ] && ${HANG}; running || exit 7 ;;
  *) exit 3 ;;
esac
exit 0`;

const reason = namespacesSkipReason();
if (reason) console.warn(`a returning machine: skipped, ${reason}`);

describe.skipIf(reason)('a node that rejoins with a hanging agent', () => {
  const cluster = new NamespaceCluster();
  const back = () => cluster.machine('m3');

  beforeAll(async () => {
    const agents = join(cluster.directory, 'ocf');
    mkdirSync(join(agents, 'test'), { recursive: true });
    writeFileSync(join(agents, 'test/site'), AGENT);
    chmodSync(join(agents, 'test/site'), 0o755);
    await cluster.open(3, { agentDirs: [join(ROOT, 'resource-agents/dist/ocf'), agents] });
    const socket = cluster.powerSocket;
    const monitor = 'op monitor interval=1s timeout=20s';
    await cluster.configure(`
primitive fence stonith:fence_rack meta provides=power params socket="${socket}" pcmk_host_list="m1 m2 m3" pcmk_host_check=static-list
primitive web ocf:test:site params port=8080 ${monitor}
primitive news ocf:test:site params port=8081 ${monitor}
location web-here web 100: m1
location news-here news 100: m2`);
    await cluster.settled();
  });

  afterAll(() => cluster.close());

  const pidOn = (machine: Machine, service: string) =>
    machine.exec('cat', `/run/site-${service}.pid`).then(
      (text) => text.trim(),
      () => undefined,
    );

  test('neither blocks the recovery of services on other nodes nor stops any of them', async () => {
    expect(await cluster.holderOf('web')).toBe('m1');
    const m1 = cluster.machine('m1');
    const news = await pidOn(cluster.machine('m2'), 'news');
    await cluster.powerOff(back());
    writeFileSync(join(back().disk, 'hangs'), '');
    await until('its loss', 30_000, async () =>
      (await cluster.status()).nodes.some(({ state }) => state !== 'online'),
    );
    await cluster.boot(back());
    // The fence device may reset the node meanwhile, which this wait tolerates.
    await until('its probes', 60_000, async () =>
      (
        await back()
          .exec('ps', '-eo', 'args')
          .catch(() => '')
      ).includes(`${HANG}\n`),
    );
    await pause(1000);
    const before = await pidOn(m1, 'web');
    const killedMs = Date.now();
    await m1.exec('kill', '-KILL', before ?? '');
    const again = await until('the web server again', 60_000, async () => {
      const pid = await pidOn(m1, 'web');
      return pid !== before && pid;
    });
    const awayMs = Date.now() - killedMs;
    console.log(`the web server was away for ${(awayMs / 1000).toFixed(1)} s`);
    expect(awayMs).toBeLessThan(15_000);
    // The probes time out after 20 s.
    await until('the end of the probes', 60_000, async () =>
      (await cluster.status()).failures?.some(({ node }) => node === 'm3'),
    );
    await pause(3000);
    expect([await pidOn(m1, 'web'), await pidOn(cluster.machine('m2'), 'news')]).toEqual([again, news]);
  });
});
