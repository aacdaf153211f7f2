import type { ProposedChange } from '@holdfast/admin';
import {
  type Configuration,
  HoldfastError,
  parseBoolean,
  parseDurationMs,
  primitivesOf,
  resourceIdOf,
} from '@holdfast/model';
import type { ShellHost } from './shell-host.ts';

/** The node states that can be injected, with the `simulate` flag for each. */
const NODE_STATES: Readonly<Record<string, string>> = {
  online: '--node-up',
  offline: '--node-down',
  unclean: '--node-fail',
};
/** OCF exit codes by their crmsh names. */
const CODES: Readonly<Record<string, number>> = {
  success: 0,
  generic: 1,
  args: 2,
  unimplemented: 3,
  perm: 4,
  installed: 5,
  configured: 6,
  not_running: 7,
  master: 8,
  failed_master: 9,
};
/** Operation statuses that count as a failure regardless of the exit code. */
const FAILED = ['timeout', 'error', 'notsupported'];
const SHOWN = ['scores', 'utilization'];

export const EVENT_COMMANDS = ['node', 'op', 'quorum', 'ticket', 'simulate', 'run', 'show', 'load', 'origin'];

/** Collects events to simulate, like crmsh's `cibstatus` level. The cluster is not affected. */
export class CibStatusLevel {
  readonly #host: ShellHost;
  #flags: readonly string[] = [];

  constructor(host: ShellHost) {
    this.#host = host;
  }

  /** Simulates the collected events together with the pending changes. */
  simulate(words: readonly string[], pending: ProposedChange | undefined): Promise<void> {
    const shown = words.filter((each) => SHOWN.includes(each)).map((each) => `--${each}`);
    return this.#host.run('simulate', [...this.#flags, ...shown], pending);
  }

  /** Executes a `cibstatus` subcommand. @throws HoldfastError USAGE, NO_SUCH_OBJECT */
  async execute([command = 'show', ...words]: readonly string[], pending?: ProposedChange): Promise<void> {
    const [first = '', second = ''] = words;
    switch (command) {
      case 'node':
        return this.#add(first, NODE_STATES[second], 'node NODE online|offline|unclean');
      case 'quorum': {
        const value = parseBoolean(first);
        return this.#add(value === undefined ? '' : String(value), '--quorum', 'quorum true|false');
      }
      case 'ticket': {
        const isKnown = ['grant', 'revoke', 'activate', 'standby'].includes(second);
        const flag = isKnown ? `--ticket-${second}` : undefined;
        return this.#add(first, flag, 'ticket TICKET grant|revoke|activate|standby');
      }
      case 'op':
        return this.#add(await this.#operation(words), '--op', 'op OPERATION RESOURCE CODE [STATUS] NODE');
      case 'run':
      case 'simulate':
        return this.simulate(words, pending);
      case 'show':
        if (first !== 'changed')
          throw usageError('to show the live status, run "cibadmin --query --scope status"');
        return this.#host.print(this.#flags.join(' ').replaceAll(' --', '\n--'));
      case 'origin':
        return this.#host.print('live');
      case 'load':
        if (first === 'live') {
          this.#flags = [];
          return;
        }
        throw usageError(
          'only the live status can be loaded; to start from a file, run "holdfast simulate FILE"',
        );
      default:
        throw usageError(
          `unknown cibstatus command "${command}": expected one of ${EVENT_COMMANDS.join(', ')}`,
        );
    }
  }

  #add(value: string, flag: string | undefined, usage: string): void {
    if (flag === undefined || value === '') throw usageError(`usage: ${usage}`);
    this.#flags = [...this.#flags, flag, value];
  }

  /** Converts `OPERATION RESOURCE CODE [STATUS] NODE` to the value of `simulate --op`. */
  async #operation(words: readonly string[]): Promise<string> {
    const [operation = '', resource = '', code = '', ...rest] = words;
    const [status, node] = rest.length > 1 ? rest : ['done', rest[0]];
    const rc = FAILED.includes(status ?? '') ? 1 : (CODES[code] ?? Number(code || Number.NaN));
    if (node === undefined || Number.isNaN(rc)) return '';
    const { configuration } = await this.#host.fetch();
    return `${resource}_${taskOf(operation, resource, configuration)}@${node}=${rc}`;
  }
}

function usageError(problem: string): HoldfastError {
  return new HoldfastError('USAGE', { problem });
}

/** Returns `TASK_INTERVAL`. A monitor's interval defaults to that of the resource's first recurring monitor. */
function taskOf(operation: string, resource: string, configuration: Configuration): string {
  const [name = '', seconds] = operation.split(':');
  if (name === 'probe') return 'monitor_0';
  if (name !== 'monitor') return `${name}_0`;
  if (seconds !== undefined) return `monitor_${parseDurationMs(seconds) ?? 0}`;
  const plain = resourceIdOf(resource);
  const found = configuration.resources.flatMap(primitivesOf).find(({ id }) => id === plain);
  if (!found) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'resource', id: resource });
  const times = found.operations.map((each) =>
    each.name === 'monitor' ? (parseDurationMs(each.attributes['interval'] ?? '') ?? 0) : 0,
  );
  return `monitor_${times.find((each) => each > 0) ?? 0}`;
}
