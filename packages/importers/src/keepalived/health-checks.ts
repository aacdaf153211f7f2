import { assignments } from '@holdfast/formats';
import { quoteForShell } from '@holdfast/model';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import type { ParsedHost } from './shared-instances.ts';
import { keywordOf } from './statement-outcomes.ts';
import type { VrrpTrack } from './vrrp-instance.ts';

/** A keepalived check, translated to a clone that runs on every node. */
export interface HealthCheck {
  /** Id of the clone. */
  readonly id: string;
  readonly statements: readonly string[];
  /** The default weight for VRRP instances that track the check. */
  readonly weight: number;
  /** Whether the result is inverted by default (`reverse`). A tracking instance may override this. */
  readonly isReverse: boolean;
}

interface Command {
  readonly command: string;
  readonly intervalS: number;
  readonly timeoutS: number;
  /** Number of consecutive failures after which the check fails. */
  readonly fall: number;
  readonly user: string | undefined;
}

/** Translates a tracked script, process or interface to a health check. Undefined if no host defines it. */
export function healthCheck(track: VrrpTrack, hosts: readonly ParsedHost[]): HealthCheck | undefined {
  const { kind, name } = track;
  const id = `check-${KINDS[kind]}${name.replace(/[^\w.-]+/g, '-')}`;
  if (kind === 'interface') {
    const command = `test "$(cat ${quoteForShell(`/sys/class/net/${name}/carrier`)})" = 1`;
    return checkClone(id, { ...EVERY_SECOND, command }, { weight: 0, isReverse: false });
  }
  const keyword = kind === 'script' ? 'vrrp_script' : 'track_process';
  const definition = hosts
    .flatMap(({ statements }) => statements)
    .find(({ words }) => keywordOf(words[0] ?? '') === keyword && words[1] === name);
  if (!definition) return undefined;
  const value = (word: string): string | undefined => argumentsOf(definition, word)?.[0];
  const weighting = {
    weight: Number(value('weight') ?? (kind === 'process' ? 1 : 0)) || 0,
    isReverse: argumentsOf(definition, 'weight')?.[1] === 'reverse',
  };
  if (kind === 'process') {
    const command = processCommand(value('process') ?? name, value('quorum'), value('quorum_max'));
    return checkClone(id, { ...EVERY_SECOND, command }, weighting);
  }
  const intervalS = Number(value('interval') ?? 1) || 1;
  const own = value('user') ?? hosts.flatMap(({ statements }) => scriptUser(statements) ?? [])[0];
  const check: Command = {
    command: value('script') ?? '',
    intervalS,
    timeoutS: Number(value('timeout') ?? intervalS) || intervalS,
    fall: Math.max(1, Math.floor(Number(value('fall') ?? 1)) || 1),
    user: own,
  };
  return checkClone(id, check, weighting);
}

/** Id prefixes by kind, because a script and an interface may have the same name. */
const KINDS = { script: '', process: 'process-', interface: 'link-' } as const;

const EVERY_SECOND = { intervalS: 1, timeoutS: 1, fall: 1, user: undefined };
/** The kernel truncates process names to this length. */
const MAX_PROCESS_NAME_LENGTH = 15;

/** Returns a command that succeeds while the number of processes of a program is within the given range. */
function processCommand(program: string, quorum: string | undefined, most: string | undefined): string {
  const name = program.replace(/^.*\//, '').slice(0, MAX_PROCESS_NAME_LENGTH);
  const count = `$(pgrep -c -x ${quoteForShell(name.replace(/[.+*?^$()|[\]{}\\]/g, '\\$&'))})`;
  const least = Number(quorum ?? (most === '0' ? 0 : 1)) || 0;
  const atLeast = `test "${count}" -ge ${least}`;
  return most === undefined ? atLeast : `${atLeast} && test "${count}" -le ${Number(most) || 0}`;
}

/** Returns the `script_user` of `global_defs`. */
export function scriptUser(statements: readonly KeepalivedStatement[]): string | undefined {
  return statements
    .filter(({ words }) => words[0] === 'global_defs')
    .flatMap((globals) => argumentsOf(globals, 'script_user')?.[0] ?? [])[0];
}

function argumentsOf({ block = [] }: KeepalivedStatement, keyword: string): readonly string[] | undefined {
  return block
    .filter(({ words }) => words[0] === keyword)
    .at(-1)
    ?.words.slice(1);
}

/**
 * Builds a clone of an idle process whose readiness command is the check. A failing instance is stopped and retried
 * after ten seconds, and resources colocated with the clone move accordingly.
 */
function checkClone(
  id: string,
  { command, intervalS, timeoutS, fall, user }: Command,
  weighting: Pick<HealthCheck, 'weight' | 'isReverse'>,
): HealthCheck {
  const wholeS = Math.ceil(fall * timeoutS + (fall - 1) * intervalS);
  const repeated =
    fall > 1
      ? `for try in ${Array.from({ length: fall }, (_, at) => at + 1).join(' ')}; do ${command} && exit 0; ` +
        `test $try = ${fall} || sleep ${intervalS}; done; exit 1`
      : command;
  const params = assignments({
    command: 'exec sleep infinity',
    ready_command: repeated,
    ready_timeout: `${wholeS}s`,
    user,
  });
  const name = id.replace(/^check-/, 'run-');
  return {
    id,
    ...weighting,
    statements: [
      `primitive ${name} ocf:holdfast:service params ${params} meta migration-threshold=1 failure-timeout=10s ` +
        `op monitor interval=${Math.max(1, Math.ceil(intervalS))}s timeout=${wholeS + 5}s op start interval=0 timeout=${wholeS + 10}s`,
      `clone ${id} ${name} meta interleave=true`,
    ],
  };
}
