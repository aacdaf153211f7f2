import { quoteForShell } from '@holdfast/text';
import type { Outcome } from '../import-result.ts';
import { BlockReader, durationOf, numberIn } from './block-reader.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import { cloneOnHosts, type Parameters } from './node-parameters.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import type { ParsedHost } from './parsed-host.ts';
import { commandLine, commandWords, INVALID_COMMAND, userOf } from './script-command.ts';
import { consequenceOf, inspectScript, RETURNS_BY_ITSELF } from './script-inspection.ts';
import { keywordOf } from './statement-outcomes.ts';

/** The kinds of checks that have a top-level definition. */
export type CheckKind = keyof typeof KEYWORDS;

/** The parameters of `ocf:holdfast:track-script`, and its timeout in seconds. */
interface CheckParameters {
  readonly [name: string]: string | number | undefined;
  readonly timeoutS: number;
}

const KEYWORDS = { script: 'vrrp_script', process: 'track_process', file: 'track_file' } as const;
const APPLIED: Outcome = ['kept', 'applied to the check on this node'];
const POLLED: Outcome = ['changed', 'pgrep counts the processes once a second, and zombies count too'];
const INTERCEPTED: Outcome = [
  'changed',
  'the script ends where it would stop keepalived, and the node gives up the virtual IPs that track it. ' +
    RETURNS_BY_ITSELF,
];
/** The kernel truncates process names to this length. */
const MAX_PROCESS_NAME_LENGTH = 15;
const MAX_SETTING = 999_999;

/** Translates the checks that are tracked. The definitions of one name become one clone, with parameters per node. */
export class HealthChecks {
  readonly #clones = new Map<string, { id: string; byHost: Map<string, Parameters>; longestS: number }>();
  readonly #report: ReportOutcome;
  readonly #newId: (name: string) => string;

  constructor(report: ReportOutcome, newId: (name: string) => string) {
    this.#report = report;
    this.#newId = newId;
  }

  /**
   * Translates a host's own definition of a check.
   * @returns the id of its resource or the path of its file, or undefined if the host has no usable definition
   */
  use(host: ParsedHost, kind: CheckKind, name: string): string | undefined {
    const report = this.#report;
    const [definition, ...repeated] = definitionsOf(host, kind, name);
    if (definition === undefined) return undefined;
    for (const each of repeated) report(each, ['dropped', 'only the first definition of a name counts']);
    const settings = new BlockReader(definition.block, report);
    settings.take('weight', APPLIED);
    if (kind === 'file') {
      const [path = ''] = settings.take('file', APPLIED) ?? [];
      settings.take('init_file', [
        'dropped',
        'a missing file counts as 0: create the file at boot if it needs a value',
      ]);
      const isValid = /^\/[^\s;]+$/.test(path);
      report(
        definition,
        isValid ? APPLIED : ['dropped', 'needs an absolute path without spaces and semicolons'],
      );
      return isValid ? path : undefined;
    }
    const parameters =
      kind === 'script' ? scriptParameters(settings, host) : processParameters(settings, name);
    if (parameters === undefined) return void report(definition, INVALID_COMMAND);
    const id = this.add(host, `${kind === 'process' ? 'process-' : ''}${name}`, parameters, kind);
    report(definition, ['kept', `converted to ${id}`]);
    return id;
  }

  /** Adds a host's parameters to the clone of a check. @returns the id of its resource */
  add(
    host: ParsedHost,
    name: string,
    parameters: CheckParameters,
    kind: CheckKind | 'server' = 'server',
  ): string {
    const clone = this.#clones.get(`${kind} ${name}`) ?? {
      id: this.#newId(`check-${name}`),
      byHost: new Map(),
      longestS: 0,
    };
    this.#clones.set(`${kind} ${name}`, clone);
    const { timeoutS, ...values } = parameters;
    clone.byHost.set(host.name, { name: clone.id, ...values });
    clone.longestS = Math.max(clone.longestS, Math.ceil(timeoutS));
    return clone.id;
  }

  /** Returns the clones of all checks that were found. A start waits for the first run of the script. */
  statements(meta: string): string[] {
    return [...this.#clones.values()].flatMap(({ id, byHost, longestS }) =>
      cloneOnHosts(id, 'track-script', byHost, meta, longestS + 60),
    );
  }
}

/** Returns the weight that applies to a check unless the tracking line has its own. */
export function defaultWeight(
  host: ParsedHost,
  kind: CheckKind,
  name: string,
): { weight: number; isReverse: boolean } {
  const [definition] = definitionsOf(host, kind, name);
  const [, weight, reverse] = definition?.block?.findLast(({ words }) => words[0] === 'weight')?.words ?? [];
  return {
    weight: numberIn(weight, -254, 254) ?? (kind === 'script' ? 0 : 1),
    isReverse: reverse === 'reverse',
  };
}

function definitionsOf({ statements }: ParsedHost, kind: CheckKind, name: string): KeepalivedStatement[] {
  return statements.filter(({ words }) => words[1] === name && keywordOf(words[0] ?? '') === KEYWORDS[kind]);
}

function scriptParameters(settings: BlockReader, host: ParsedHost) {
  const { defaults } = host;
  const line = settings.one('script');
  const words = line && commandWords(line);
  if (line === undefined || words === undefined) return undefined;
  settings.take(
    'script',
    /^[<>]/.test(words[0] ?? '') ? ['changed', 'the redirection is left to /bin/sh'] : APPLIED,
  );
  const inspection = inspectScript(words, host);
  if (inspection.doubt !== undefined) host.reportFirst(line, ['changed', consequenceOf(inspection) ?? '']);
  else if (inspection.canIntercept) host.reportFirst(line, INTERCEPTED);
  const number = (keyword: string, min: number) =>
    numberIn(settings.take(keyword, APPLIED)?.[0], min, MAX_SETTING);
  const intervalS = number('interval', 0.001) ?? 1;
  const timeoutS = number('timeout', 0.001) ?? intervalS;
  return {
    command: commandLine(words),
    user: userOf(settings.take('user', APPLIED)) ?? defaults.user,
    secure: defaults.secure,
    interval: durationOf(intervalS),
    timeout: durationOf(timeoutS),
    rise: number('rise', 1)?.toFixed(0),
    fall: number('fall', 1)?.toFixed(0),
    init_fail: settings.take('init_fail', APPLIED) && 'true',
    stops_keepalived: inspection.canIntercept ? 'true' : undefined,
    timeoutS,
  };
}

/** Returns a check that succeeds while the number of matching processes is within the quorum. */
function processParameters(settings: BlockReader, name: string) {
  const [program = name, ...args] = settings.take('process', POLLED) ?? [];
  const match = settings.take('param_match', POLLED);
  const isFull =
    settings.take('full_command', POLLED) !== undefined || match !== undefined || args.length > 0;
  const literal = (text: string) => text.replace(/[.+*?^$()|[\]{}\\]/g, '\\$&');
  const isPrefix = match?.[0] === 'partial' || (match === undefined && args.length === 0);
  const end = match?.[0] === 'initial' ? '' : isPrefix ? '( |$)' : '$';
  // The pattern is anchored, so it does not match the shell that runs pgrep.
  const pattern = isFull
    ? `-f ${quoteForShell(`^${literal([program, ...args].join(' '))}${end}`)}`
    : `-x ${quoteForShell(literal(program.replace(/^.*\//, '').slice(0, MAX_PROCESS_NAME_LENGTH)))}`;
  const count = (keyword: string) =>
    numberIn(settings.take(keyword, POLLED)?.[0], 0, MAX_SETTING)?.toFixed(0);
  const max = count('quorum_max');
  const min = count('quorum') ?? (max === '0' ? '0' : '1');
  const test = `n=$(pgrep -c ${pattern}); test $n -ge ${min}${max === undefined ? '' : ` && test $n -le ${max}`}`;
  for (const keyword of ['delay', 'fork_delay', 'terminate_delay'])
    settings.take(keyword, ['dropped', 'set the parameters "rise" and "fall" of the check instead']);
  return { command: commandLine(['/bin/sh', '-c', test]), user: 'root', timeout: '10s', timeoutS: 10 };
}
