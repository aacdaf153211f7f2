import { readFileSync, statSync } from 'node:fs';
import { explainAgentFailure } from '@holdfast/formats';
import { OCF, stateOfExitCode } from '@holdfast/model';
import type { AgentResult, AgentRun } from '@holdfast/ports';
import { isExecutable } from '../host/is-executable.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { invocationFor } from './build-invocation.ts';
import type { InvocationHost } from './invocation.ts';
import type { MetadataCache } from './metadata-cache.ts';

/** The fields of a result that show that the agent itself is at fault. */
export type AgentFault = Pick<AgentResult, 'agentFault' | 'exitReason' | 'notExecuted'>;

/** The file of an agent, and its version when a run began. */
export interface AgentFile {
  readonly path: string;
  readonly version: string;
}

/** A failure waits for the metadata for this long. A slow agent is not a broken one. */
const LIMITS = { timeoutMs: 5000, graceMs: 500, killWaitMs: 1000, maxOutputBytes: 65_536 } as const;
/** The errors of execve(2) that concern the file or its interpreter, as opposed to the host. */
const FILE_ERRORS: readonly string[] = ['ENOENT', 'EACCES', 'ENOEXEC', 'ETXTBSY'];
/** The version of a file without content, which a shell runs as a script that succeeds. */
const EMPTY = 'empty';
/** The actions whose result is taken as the state of a service. */
const JUDGED = /^(monitor|start|stop|promote|demote|migrate_to|migrate_from|reload|reload-agent)$/;

/**
 * Distinguishes an agent that cannot run from a service that has failed. A failing `meta-data` alone proves nothing,
 * because some working agents lack it. But an agent that ends `meta-data` exactly as it ended the operation has not
 * looked at the action, and so has neither examined nor changed the service.
 */
export class BrokenAgents {
  readonly #spawner: SpawnerClient;
  readonly #host: InvocationHost;
  readonly #metadata: MetadataCache;
  /** Per file, the newest version whose results were trusted. */
  readonly #trusted = new Map<string, string>();

  constructor(parts: { spawner: SpawnerClient; host: InvocationHost; metadata: MetadataCache }) {
    this.#spawner = parts.spawner;
    this.#host = parts.host;
    this.#metadata = parts.metadata;
  }

  /** Returns the agent's file, to be passed to `check` after the run. Undefined if the run has no such file. */
  fileOf({ class: standard, provider = 'heartbeat', type, operation }: AgentRun): AgentFile | undefined {
    if (!JUDGED.test(operation) || standard === 'systemd') return undefined;
    const { locator } = this.#host;
    const path = standard === 'ocf' ? locator.ocf(provider, type) : locator.lsb(type);
    return path === undefined ? undefined : { path, version: versionOf(path) };
  }

  /** Returns the fault for a run that found no executable agent. */
  missing({ class: standard, operation }: AgentRun): AgentFault | undefined {
    const isJudged = JUDGED.test(operation) && (standard === 'ocf' || standard === 'lsb');
    return isJudged && canRunPrograms() ? { agentFault: 'missing' } : undefined;
  }

  /** Returns the fault if the report of a run says nothing about the service. */
  async check(run: AgentRun, file: AgentFile, report: SpawnReport): Promise<AgentFault | undefined> {
    if (report.timedOut || report.cancelled) return undefined;
    if (FILE_ERRORS.includes(report.error ?? '')) return faultOf(file, report, true);
    // An agent that gives an exit reason has run, and its verdict stands.
    if (report.code === undefined || report.exitReason !== undefined) return undefined;
    if (await this.#ignoresAction(run, file, report))
      // The version that ran may not be the one that was examined.
      return faultOf(file, report, versionOf(file.path) === file.version);
    // A shell reads as it goes, so it may have carried out the action before it met the error.
    if (hasSyntaxError(file, report)) return faultOf(file, report, false);
    this.#trusted.set(file.path, file.version);
    return undefined;
  }

  async #ignoresAction(run: AgentRun, file: AgentFile, { code, stderr }: SpawnReport): Promise<boolean> {
    if (run.class !== 'ocf') return false;
    const complains = code !== OCF.ok && stateOfExitCode(code ?? 0) === undefined && lastLine(stderr) !== '';
    // A truncated file succeeds at everything, in silence.
    const hasChanged = (this.#trusted.get(file.path) ?? file.version) !== file.version;
    const mayBeTruncated = file.version === EMPTY || (hasChanged && this.#metadata.of(run) !== undefined);
    if (!complains && !mayBeTruncated) return false;
    const call = invocationFor({ ...run, operation: 'meta-data', intervalMs: 0 }, this.#host);
    if (!('file' in call)) return false;
    const other = await new Promise<SpawnReport>((resolve) => {
      this.#spawner.run({ file: call.file, args: call.args, env: call.env, ...LIMITS }, resolve);
    });
    return other.code === code && other.stdout.trim() === '' && lastLine(other.stderr) === lastLine(stderr);
  }
}

function faultOf({ path }: AgentFile, report: SpawnReport, notExecuted: boolean): AgentFault | undefined {
  if (!canRunPrograms()) return undefined;
  const exitReason =
    report.code === OCF.ok
      ? `${path} does nothing and prints no metadata; it may be truncated`
      : explainAgentFailure({ ...report, file: path, program: firstLineOf(path) });
  return { agentFault: 'broken', exitReason, notExecuted };
}

/** A host that has lost its root file system is itself at fault, and its failed stops must get it fenced. */
function canRunPrograms(): boolean {
  return isExecutable('/bin/sh');
}

/** Recognizes the message of dash and bash about the script's own text. */
function hasSyntaxError({ path }: AgentFile, { code, stderr }: SpawnReport): boolean {
  const isAbout = (line: string) =>
    line.startsWith(`${path}: `) && /^(line )?\d+: syntax error/i.test(line.slice(path.length + 2));
  return code === 2 && stderr.split('\n').some(isAbout);
}

function lastLine(text: string): string {
  return text.trimEnd().split('\n').at(-1) ?? '';
}

function versionOf(path: string): string {
  try {
    const { ino, size, mtimeMs } = statSync(path);
    return size === 0 ? EMPTY : `${ino} ${size} ${mtimeMs}`;
  } catch {
    return 'unreadable';
  }
}

/** Returns the `#!` line with its line end, which only improves a message. */
function firstLineOf(path: string): string {
  try {
    return /^#!.*\r?\n/.exec(readFileSync(path, 'latin1'))?.[0] ?? '';
  } catch {
    return '';
  }
}
