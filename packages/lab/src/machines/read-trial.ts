import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';

/** Facts by which a design is tried on this host: `dev.sh` in its folder. */
export interface Trial {
  readonly file: string;
  /** Values for the words in braces of the configuration. */
  readonly values: ReadonlyMap<string, string>;
  /** Programs without which it cannot be tried, `needs`. */
  readonly needs: readonly string[];
  /** A service whose machine is the active one, `active`. */
  readonly active: string;
  /** Command by which a client asks the service for something, `ask`. It succeeds when it has got that. */
  readonly question: string;
  /** `machines` @default three, or as many as the design allows */
  readonly machines?: number;
  /** Size of a disk that all machines have as /dev/shared-disk, `disk`. MiB. @default 0: none */
  readonly diskMib: number;
}

const FILE = 'dev.sh';
const FACTS = ['needs', 'active', 'ask', 'machines', 'disk'];
/** An assignment at the beginning of a line. */
const ASSIGNMENT = /^(\w+)=(?:'([^']*)'|"([^"]*)"|(\S*))$/gm;

/** Reads how a design is tried. @throws HoldfastError NO_MACHINES where its folder does not say that */
export function readTrial(folder: string): Trial {
  const file = join(folder, FILE);
  if (!existsSync(file))
    throw new HoldfastError('NO_MACHINES', {
      problem: `it needs what machines in namespaces have not (no ${file})`,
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
    values: new Map([...all].filter(([name]) => !FACTS.includes(name))),
    needs: (all.get('needs') ?? '').split(' ').filter((each) => each !== ''),
    active: all.get('active') ?? '',
    question: all.get('ask') ?? '',
    ...(machines === undefined ? {} : { machines: Number(machines) }),
    diskMib: Number(all.get('disk') ?? 0),
  };
}

/**
 * Command line that calls a function of the file, where it has that: `around` in the client's place, with the command of
 * a web server; `prepare` on each machine, with its number; `begin` on the active machine once the service runs there.
 */
export function trialCall(
  { file }: Trial,
  name: 'around' | 'prepare' | 'begin',
  ...words: readonly string[]
): string[] {
  const script = '. "$1"; shift; ! command -v "$1" > /dev/null || "$@"';
  return ['sh', '-ec', script, 'sh', file, name, ...words];
}
