import { spawn } from 'node:child_process';
import {
  accessSync,
  closeSync,
  constants,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import {
  type AgentMetadataResult,
  baseEnvironment,
  metadataFailure,
  ocfEnvironment,
  parseAgentMetadata,
} from '@holdfast/formats';

/** The result of one invocation of an agent. */
export interface AgentCall {
  /** The exit code; undefined if the agent could not start, timed out or was killed by a signal. */
  readonly code: number | undefined;
  /** The error code of a failed spawn, such as ENOENT. */
  readonly error?: string | undefined;
  readonly timedOut: boolean;
  readonly output: string;
  readonly errorOutput: string;
  readonly tookMs: number;
}

export interface AgentProgramOptions {
  readonly file: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** The Pacemaker commands that agents call to talk to the cluster. */
const CLUSTER_COMMANDS = [
  'attrd_updater',
  'cibadmin',
  'crm_attribute',
  'crm_failcount',
  'crm_master',
  'crm_mon',
  'crm_node',
  'crm_resource',
  'crm_standby',
  'crmadmin',
  'stonith_admin',
];
/** Stub script for the cluster commands, so that a test cannot affect a real cluster on this host. */
const COMMAND_STUB = '#!/bin/sh\ncase "${0##*/} $*" in "crm_node -n"*) uname -n ;; esac\n';

const REASON = /(?<=^|\n)ocf-exit-reason:([^\n]*)/g;

/** Runs an agent in the environment that a cluster would provide, but without a cluster. */
export class AgentProgram {
  readonly file: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-agent-'));

  constructor({ file, parameters }: AgentProgramOptions) {
    this.file = resolve(file);
    this.parameters = parameters;
    mkdirSync(join(this.#directory, 'commands'));
    for (const name of CLUSTER_COMMANDS)
      writeFileSync(join(this.#directory, 'commands', name), COMMAND_STUB, { mode: 0o755 });
  }

  /** Returns why the file cannot be executed, or undefined if it can. */
  fileProblem(): string | undefined {
    try {
      accessSync(this.file, constants.X_OK);
      return statSync(this.file).isFile() ? undefined : `${this.file} is not a regular file`;
    } catch {
      return `${this.file} does not exist or is not executable (chmod +x)`;
    }
  }

  /** Returns the agent's metadata with `$HA_RSCTMP` for the temporary state directory, or why it cannot be read. */
  async metadata(): Promise<AgentMetadataResult> {
    // Resource managers request metadata before anything is configured, so no parameters are passed.
    const { code, error, timedOut, tookMs, output, errorOutput } = await this.call('meta-data', {
      parameters: {},
    });
    const { file } = this;
    const timedOutAfterMs = timedOut ? tookMs : undefined;
    const run = {
      file,
      program: readFileSync(file, 'latin1'),
      code,
      error,
      timedOutAfterMs,
      stderr: errorOutput,
    };
    const failure = metadataFailure(run, output);
    if (failure) return { ok: false, problem: failure.problem };
    return parseAgentMetadata(output.replaceAll(this.#directory, '$HA_RSCTMP'));
  }

  /** Invokes one action of the agent. */
  async call(
    action: string,
    { timeoutMs = 20_000, intervalMs = 0, parameters = this.parameters } = {},
  ): Promise<AgentCall> {
    const outputs = ['out', 'err'].map((name) => join(this.#directory, name));
    // Output goes to files because a service started by the agent could keep pipes open indefinitely.
    const descriptors = outputs.map((path) => openSync(path, 'w'));
    const startMs = performance.now();
    try {
      const child = spawn(this.file, [action], {
        cwd: '/',
        detached: true,
        stdio: ['ignore', ...descriptors],
        env: this.#environment(action, { timeoutMs, intervalMs, parameters }),
      });
      let timedOut = false;
      const timer = setTimeout(() => {
        timedOut = true;
        process.kill(-child.pid!, 'SIGKILL');
      }, timeoutMs);
      const end = await new Promise<Pick<AgentCall, 'code' | 'error'>>((done) => {
        child.once('error', ({ code }: NodeJS.ErrnoException) => done({ code: undefined, error: code }));
        child.once('exit', (code) => done({ code: code ?? undefined }));
      }).finally(() => clearTimeout(timer));
      const [output = '', errorOutput = ''] = outputs.map((path) => readFileSync(path, 'utf8'));
      const tookMs = Math.round(performance.now() - startMs);
      return { ...end, timedOut, output, errorOutput, tookMs };
    } finally {
      for (const descriptor of descriptors) closeSync(descriptor);
    }
  }

  close(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #environment(
    operation: string,
    more: { timeoutMs: number; intervalMs: number; parameters: Readonly<Record<string, string>> },
  ): Record<string, string> {
    const { parameters: attributes, timeoutMs, intervalMs } = more;
    const host = {
      ocfRoot: process.env.OCF_ROOT ?? '/usr/lib/ocf',
      runFolder: this.#directory,
      nodeBinary: process.execPath,
      commandDirectory: join(this.#directory, 'commands'),
    };
    const run = { type: basename(this.file), provider: 'test', resource: 'test', operation };
    return {
      ...baseEnvironment(host, process.env),
      ...ocfEnvironment({ ...run, timeoutMs, intervalMs, attributes }),
    };
  }
}

/** Returns the agent's exit reason, or else the last line of its standard error. */
export function reasonOf({ errorOutput }: AgentCall): string | undefined {
  const reason = [...errorOutput.matchAll(REASON)].at(-1)?.[1] ?? errorOutput.trim().split('\n').at(-1);
  return reason?.trim() || undefined;
}
