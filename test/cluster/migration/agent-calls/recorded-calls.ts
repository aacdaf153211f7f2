// Reads what `ocf:test:recorder` and `fence_recorder` have recorded.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../../harness/namespaces/machine.ts';

export interface Call {
  /** Such as `start web@m1`, `pre-promote db@m2` or `probe web@m3`. An action that has failed ends in `=CODE`. */
  readonly label: string;
  /** A probe or monitor that has found nothing wrong. When these run is compared only where a scenario asks. */
  readonly isRoutine: boolean;
  /** Epoch milliseconds. */
  readonly beganMs: number;
  /** Undefined while the agent runs, and after it was killed. */
  readonly endedMs: number | undefined;
  readonly environment: Readonly<Record<string, string>>;
}

const NOT_RUNNING = 7;
const PROMOTED = 8;

/** Returns the calls on all hosts that began since a time, in the order of their beginning. */
export function readCalls(machines: readonly Machine[], sinceMs: number): Call[] {
  return machines
    .flatMap(callsOn)
    .filter(({ beganMs }) => beganMs >= sinceMs)
    .sort((a, b) => a.beganMs - b.beganMs);
}

function callsOn({ disk, name }: Machine): Call[] {
  const file = join(disk, 'calls');
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  const records = lines.map((line) => {
    const [head = '', ...variables] = line.split('\t').filter((field) => field !== '');
    const [kind, id = '', ...words] = head.split(' ');
    return { kind, id, words, variables };
  });
  const ends = new Map(
    records.flatMap(({ kind, id, words }) => (kind === 'end' ? [[id, words.map(Number)]] : [])),
  );
  return records
    .filter(({ kind }) => kind === 'begin')
    .map(({ id, words: [action = ''], variables }) => {
      const environment = Object.fromEntries(variables.map((each) => each.split(/=(.*)/, 2)));
      const [code = 0, endedMs] = ends.get(id) ?? [];
      const verb = verbOf(action, environment);
      const isFine = code === 0 || code === PROMOTED || (verb === 'probe' && code === NOT_RUNNING);
      const resource = environment.OCF_RESOURCE_INSTANCE?.replace(/:\d+$/, '');
      return {
        label: `${verb} ${resource}@${name}${isFine ? '' : `=${code}`}`,
        isRoutine: action === 'monitor' && isFine,
        beganMs: Number.parseInt(id, 10),
        endedMs,
        environment,
      };
    });
}

function verbOf(action: string, environment: Call['environment']): string {
  const meta = (name: string) => environment[`OCF_RESKEY_CRM_meta_${name}`];
  if (action === 'notify') return `${meta('notify_type')}-${meta('notify_operation')}`;
  if (action !== 'monitor') return action;
  const seconds = Number(meta('interval') ?? 0) / 1000;
  return seconds === 0 ? 'probe' : `monitor/${seconds}s`;
}
