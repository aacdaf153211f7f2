/**
 * Measures the CPU time of a standby host with systemd: without resources, with units that it does not check, and with
 * the checks.
 *
 *   node --conditions=source test/bench/readiness/measure-checks.ts [--resources 100] [--seconds 240]
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { StatusReport } from '@holdfast/protocol';
import { cgroupOf } from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { UnitPair } from '../../cluster/systemd/unit-pair.ts';
import { pause, until } from '../../harness/timing.ts';

const { values } = parseArgs({
  options: { resources: { type: 'string', default: '100' }, seconds: { type: 'string', default: '240' } },
});
const ids = Array.from({ length: Number(values.resources) }, (_, at) => `unit${at}`);
const UNIT = '[Service]\\nUser=nobody\\nEnvironmentFile=/etc/os-release\\nExecStart=/bin/sleep infinity\\n';

/** Returns the share of a core that all processes of a host take, in percent. */
async function percentOf(group: string, seconds = Number(values.seconds)): Promise<number> {
  const usedUs = () => Number(/usage_usec (\d+)/.exec(readFileSync(join(group, 'cpu.stat'), 'utf8'))?.[1]);
  const [beforeUs, sinceMs] = [usedUs(), performance.now()];
  await pause(seconds * 1000);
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
  const empty = await percentOf(group, 60);
  const percentWith = async (operation: string, isSettled: (status: StatusReport) => boolean) => {
    const define = (id: string) =>
      `primitive ${id} systemd:${id} ${operation}\nlocation at-${id} ${id} 1000: ${active.name}`;
    await pair.load(ids.map(define).join('\n'));
    await until('the units to run', 1_200_000, async () => {
      const status = await pair.status();
      return status.resources.every(({ role }) => role === 'Started') && isSettled(status);
    });
    await pause(20_000);
    return percentOf(group);
  };
  const unchecked = await percentWith('op validate-all enabled=false', ({ forecast }) => !!forecast);
  const checked = await percentWith('', ({ forecast, readiness }) => !!forecast && !readiness);
  console.log(`Percent of one core, with ${ids.length} units`);
  for (const [name, percent] of Object.entries({ empty, unchecked, checked }))
    console.log(`${name}: ${percent.toFixed(2)}`);
} finally {
  await pair.close();
}
