/**
 * Measures the CPU time of a standby host with systemd, before and after it has resources to check.
 *
 *   node --conditions=source test/bench/readiness/measure-checks.ts [--resources 100] [--seconds 120]
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { cgroupOf } from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { UnitPair } from '../../cluster/systemd/unit-pair.ts';
import { pause, until } from '../../harness/timing.ts';

const { values } = parseArgs({
  options: { resources: { type: 'string', default: '100' }, seconds: { type: 'string', default: '120' } },
});
const ids = Array.from({ length: Number(values.resources) }, (_, at) => `unit${at}`);
const UNIT = '[Service]\\nUser=nobody\\nEnvironmentFile=/etc/os-release\\nExecStart=/bin/sleep infinity\\n';

/** Returns the share of a core that all processes of a host take, in percent. */
async function percentOf(group: string): Promise<number> {
  const usedUs = () => Number(/usage_usec (\d+)/.exec(readFileSync(join(group, 'cpu.stat'), 'utf8'))?.[1]);
  const [beforeUs, sinceMs] = [usedUs(), performance.now()];
  await pause(Number(values.seconds) * 1000);
  return (usedUs() - beforeUs) / 10 / (performance.now() - sinceMs);
}

const pair = new UnitPair();
try {
  await pair.form();
  const { leader } = await pair.status();
  const active = pair.machine(leader ?? 'm1');
  const group = cgroupOf(pair.disks, pair.otherThan(active).name);
  await pair.onBoth(
    `for id in ${ids.join(' ')}; do printf '${UNIT}' > /etc/systemd/system/$id.service; done`,
  );
  await pause(20_000);
  const empty = await percentOf(group);
  await pair.load(
    ids.map((id) => `primitive ${id} systemd:${id}\nlocation at-${id} ${id} 1000: ${active.name}`).join('\n'),
  );
  await until('all checks to pass', 600_000, async () => {
    const { resources, readiness, forecast } = await pair.status();
    return (
      resources.every(({ role }) => role === 'Started') && forecast !== undefined && readiness === undefined
    );
  });
  await pause(20_000);
  const busy = await percentOf(group);
  console.log(`no resources: ${empty.toFixed(2)} % of a core; ${ids.length} units: ${busy.toFixed(2)} %`);
} finally {
  await pair.close();
}
