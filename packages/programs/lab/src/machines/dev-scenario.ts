import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';

/** How to run and test an example on this host, as declared in the `dev.sh` in its directory. */
export interface DevScenario {
  readonly file: string;
  /** Values for the placeholders of the example's configuration. */
  readonly values: ReadonlyMap<string, string>;
  /** The programs that the example requires (`needs`). */
  readonly needs: readonly string[];
  /** The resource whose node counts as the active node (`active`). */
  readonly active: string;
  /** The client command that probes the service (`ask`). It exits with 0 if the service responded. */
  readonly probeCommand: string;
  /** The number of nodes (`machines`). @default three, or fewer if the example allows no more */
  readonly machines?: number;
  /** Size in MiB of the disk that all nodes have as /dev/shared-disk (`disk`). @default 0, for no disk */
  readonly diskMib: number;
}

const FILE = 'dev.sh';
const RESERVED_VARIABLES = ['needs', 'active', 'ask', 'machines', 'disk'];
const ASSIGNMENT = /^(\w+)=(?:'([^']*)'|"([^"]*)"|(\S*))$/gm;

/** Reads an example's `dev.sh`. @throws HoldfastError NO_MACHINES if the example has none */
export function readDevScenario(directory: string): DevScenario {
  const file = join(directory, FILE);
  if (!existsSync(file))
    throw new HoldfastError('NO_MACHINES', {
      problem: `it requires features that containers lack (${file} does not exist)`,
    });
  const text = readFileSync(file, 'utf8');
  const all = new Map(
    [...text.matchAll(ASSIGNMENT)].map(([, name = '', ...quoted]) => [
      name,
      quoted.find((value) => value !== undefined) ?? '',
    ]),
  );
  const machines = all.get('machines');
  return {
    file,
    values: new Map([...all].filter(([name]) => !RESERVED_VARIABLES.includes(name))),
    needs: (all.get('needs') ?? '').split(' ').filter((each) => each !== ''),
    active: all.get('active') ?? '',
    probeCommand: all.get('ask') ?? '',
    ...(machines === undefined ? {} : { machines: Number(machines) }),
    diskMib: Number(all.get('disk') ?? 0),
  };
}

/**
 * Returns the command line that calls a hook in `dev.sh`, if the hook is defined. `around` runs in the client's
 * namespace and is passed the web server's command. `prepare` runs on each node and is passed the node's number.
 * `begin` runs on the active node once the service has started.
 */
export function hookCommand(
  { file }: DevScenario,
  name: 'around' | 'prepare' | 'begin',
  ...args: readonly string[]
): string[] {
  const script = '. "$1"; shift; ! command -v "$1" > /dev/null || "$@"';
  return ['sh', '-ec', script, 'sh', file, name, ...args];
}
