// Measures the time from the death of a service's process until three real daemons start its recovery. Needs neither
// root nor Pacemaker. Usage:
//   node --conditions=source test/bench/killed-service/measure-killed-service.ts [--kills N]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { startDevCluster } from '../../../packages/programs/lab/src/dev-cluster.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import { killService } from '../../cluster/agents/kill-service.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url)).replace(/\/$/, '');
/** The monitor interval. Only a few exits per interval are detected at once, so kills are an interval apart. */
const INTERVAL_S = 5;
const CONFIGURATION = `
property fencing-enabled=false
primitive sleeper ocf:holdfast:service params command="exec sleep 1000" \\
  op monitor interval=${INTERVAL_S}s timeout=30s
`;

const { values: flags } = parseArgs({ options: { kills: { type: 'string', default: '20' } } });
const directory = mkdtempSync(join(tmpdir(), 'holdfast-killed-service-'));
const cluster = await startDevCluster({ root: ROOT, directory, httpPort: 18_580 });
try {
  await loadConfiguration(clientOf(cluster.record.members[0]!), CONFIGURATION, 'killed-service.crm');
  const known: number[] = [];
  const planned: number[] = [];
  const running: number[] = [];
  for (let kill = 0; kill < Number(flags.kills); kill++) {
    // Kill at a random point between two monitors.
    await sleep(INTERVAL_S * 1000 + Math.random() * 2000);
    const recovery = await killService(cluster, 'sleeper');
    // Otherwise the kills would count as a crash loop, and the restarts would be delayed.
    await clientOf(cluster.record.members[0]!).cleanup({ resource: 'sleeper' });
    known.push(recovery.knownMs);
    planned.push(recovery.plannedMs);
    running.push(recovery.runningMs);
  }
  console.log(`killed -> known as failed:  ${summary(known)}`);
  console.log(`killed -> recovery begins: ${summary(planned)}`);
  console.log(`killed -> the next process: ${summary(running)}`);
} finally {
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
}

function summary(values: readonly number[]): string {
  const sorted = [...values].sort((a, b) => a - b);
  const median = sorted[Math.floor(sorted.length / 2)];
  return `median ${median} ms, from ${sorted[0]} to ${sorted.at(-1)} ms (${sorted.length} times)`;
}
