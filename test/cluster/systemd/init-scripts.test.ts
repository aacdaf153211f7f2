// @module-tag soak
// @module-tag exclusive

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { installedMachinesSkipReason } from '../../harness/containers/systemd-cluster.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';
import { UnitPair } from './unit-pair.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`units of init scripts: skipped, ${reason}`);

const script = (actions: string) => `#!/bin/sh
. /lib/lsb/init-functions
name=\${0##*/}
case $1 in
${actions}
*) echo "usage: $0 start|stop" >&2; exit 3 ;;
esac
`;
const DAEMON = `start) start-stop-daemon -Sobmp /run/$name.pid -x /bin/sleep infinity ;;
stop) start-stop-daemon -Kop /run/$name.pid; rm -f /run/$name.pid ;;`;
const RULES = 'start) touch /run/$name; sleep 1 & ;;\nstop) rm -f /run/$name ;;';
const SCRIPTS = {
  shop: script(`${DAEMON}\nstatus) status_of_proc -p /run/$name.pid /bin/sleep $name ;;`),
  terse: script(DAEMON),
  rules: script(`${RULES}\nstatus) [ -e /run/$name ] || exit 3 ;;`),
  mounts: script(RULES),
};
/** Longer than it takes for the process of a script without a status action to count as a daemon. */
const SETTLED_MS = 14_000;

describe.skipIf(reason)('the unit that systemd generates from an init script', () => {
  const pair = new UnitPair();
  const m1 = pair.machine('m1');

  async function run(...agents: readonly string[]): Promise<void> {
    const lines = agents.map((agent, at) => `primitive server${at} ${agent} op monitor interval=2s`);
    await pair.load(`${lines.join('\n')}
group service ${agents.map((_, at) => `server${at}`).join(' ')}\nlocation home service inf: m1`);
    await until('the starts', 30_000, async () =>
      (await pair.status()).resources.every(({ role }) => role === 'Started'),
    );
    await pause(SETTLED_MS);
    expect((await pair.status()).failures).toEqual([]);
  }

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    for (const [name, text] of Object.entries(SCRIPTS)) writeFileSync(join(pair.shared, name), text);
    await pair.onBoth(
      `cd /mnt/shared; install ${Object.keys(SCRIPTS).join(' ')} /etc/init.d/; systemctl daemon-reload`,
    );
  });

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
    await pair.unmanage();
  });

  test.each(['systemd:shop', 'lsb:shop', 'systemd:terse'])('is recovered as %s', async (agent) => {
    const unit = agent.split(':')[1]!;
    await run(agent);
    const [killed] = pair.processesOf(m1, unit);
    process.kill(killed!, 'SIGKILL');
    await until('a new daemon', 30_000, async () => {
      const { failures, resources } = await pair.status();
      const isBack = resources.every(({ role, failed }) => role === 'Started' && !failed);
      return failures.length > 0 && isBack && pair.processesOf(m1, unit).some((pid) => pid !== killed);
    });
    expect(JSON.stringify((await pair.status()).failures)).toContain('its init script have exited');
  });

  test('needs no process if the script has no daemon', async () => {
    await run('systemd:rules', 'systemd:mounts');
    expect([pair.hostsOf('rules'), pair.hostsOf('mounts')]).toEqual([[], []]);
    await m1.type('test -e /run/rules && test -e /run/mounts');
  });
});
