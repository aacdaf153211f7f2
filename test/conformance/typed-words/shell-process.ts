import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KNOWN } from './base-cib.ts';
import { FILES } from './generate-session.ts';

/** The crmsh level at which lines are entered. It determines the sentinel command that follows each line. */
export type ShellLevel = 'root' | 'configure';

/** A program to run, with its fixed arguments. */
export interface ShellProgram {
  readonly command: string;
  readonly args: readonly string[];
}

const ROOT = join(import.meta.dirname, '../../..');
/** A nonexistent object ID. Both shells print it in an error for `show`, which marks the end of the output. */
const SENTINEL = 'typed-words-sign';
/** Matches the output of either shell for the sentinel commands in `SENTINEL_COMMAND`. */
const SENTINEL_LINE = new RegExp(`^(core.skill_level = .*|skill-level ".*|(ERROR|error): .*${SENTINEL}.*)$`);
const SENTINEL_COMMAND: Readonly<Record<ShellLevel, string>> = {
  root: 'options show core.skill_level',
  configure: `show ${SENTINEL}`,
};
const TIMEOUT_MS = 60_000;

const BUNDLE = join(ROOT, 'packages/cli/dist/bundle');
/** The pcs arguments that select the CIB file in the working directory. */
const ON_FILE = ['-f', 'cib.xml'];

/** Holdfast's `crm` program. The bundle must have been built. */
export const OUR_CRM: ShellProgram = { command: join(BUNDLE, 'crm'), args: [] };
export const OUR_PCS: ShellProgram = { command: join(BUNDLE, 'pcs'), args: ON_FILE };
/** Holdfast's versions of Pacemaker's tools. The tool name is the first argument. */
export const OUR_TOOLS: ShellProgram = { command: join(BUNDLE, 'holdfast'), args: ['tool'] };
/** Sets up private network and mount namespaces in which the node names resolve to the loopback address. */
const NAMESPACE_SETUP = [
  'ip link set lo up',
  'hosts=$(mktemp)',
  'echo "127.0.0.1 localhost n1 n2 n3" > "$hosts"',
  'mount --bind "$hosts" /etc/hosts',
  'rm -f "$hosts"',
  'exec "$0" "$@"',
].join(' && ');
const inNamespace = (command: string, args: readonly string[] = []): ShellProgram => ({
  command: 'unshare',
  args: ['--net', '--mount', '/bin/sh', '-c', NAMESPACE_SETUP, command, ...args],
});

const flat = ({ command, args }: ShellProgram): readonly string[] => [command, ...args];

/** Debian's crmsh. It runs in its own network namespace because some commands ping the nodes they name. */
export const CRMSH: ShellProgram = inNamespace('/usr/sbin/crm');
/** A system shell in which `crm` is Holdfast's, for command lines with pipes and redirections. */
export const OUR_PROMPT: ShellProgram = {
  command: '/bin/sh',
  args: ['-c', `crm() { '${OUR_CRM.command}' "$@"; }; eval "$0"`],
};
export const CRMSH_PROMPT: ShellProgram = inNamespace('/bin/sh', ['-c', 'eval "$0"']);
/** Debian's pcs, found through `PATH`. */
export const INSTALLED_PCS: ShellProgram = inNamespace('pcs', ON_FILE);

/** Pacemaker's tools. The tool name is the first argument. */
export const PACEMAKER_TOOLS: ShellProgram = inNamespace('env');
/** Pacemaker's tools with the hostname set to a configured node, because some options use the local node. */
export const PACEMAKER_TOOLS_ON_NODE: ShellProgram = {
  command: 'unshare',
  args: ['--uts', '/bin/sh', '-c', `hostname ${KNOWN.nodes[0]}; exec "$0" "$@"`, ...flat(PACEMAKER_TOOLS)],
};

/** Returns the version of an installed tool, or undefined if it cannot run in its own network namespace. */
export function installedVersion({ command, args }: ShellProgram = CRMSH): string | undefined {
  const { status, stdout } = spawnSync(command, [...args, '--version'], { encoding: 'utf8' });
  return status === 0 ? /\d+(\.\d+)+/.exec(stdout)?.[0] : undefined;
}

/** An interactive shell process that works on a CIB file and returns the output of each input line. */
export class ShellProcess {
  readonly #process: ChildProcess;
  #printed = '';
  #onOutput: () => void = () => undefined;
  #exited = false;

  /** @param file the CIB file, which the caller may replace between two lines entered at the root level */
  constructor(
    { command, args }: ShellProgram,
    { file, home }: { readonly file: string; readonly home: string },
  ) {
    // Both streams go through one real pipe so that they stay in order. Node gives a child a socket, which about a
    // hundred short lines fill, and the rest would then arrive after the sentinel.
    this.#process = spawn('/bin/sh', ['-c', '"$0" "$@" 2>&1 | cat', command, ...args], {
      env: environment({ file, home }),
      cwd: home,
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: true,
    });
    this.#process.stdin?.on('error', () => undefined);
    this.#process.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.#printed += text;
      this.#onOutput();
    });
    this.#process.on('close', () => {
      this.#exited = true;
      this.#onOutput();
    });
  }

  /** Sends a line and returns its output. @throws Error if the shell exits or does not respond within a minute */
  async type(line: string, at: ShellLevel): Promise<string[]> {
    this.#printed = '';
    this.#process.stdin?.write(`${line}\n${SENTINEL_COMMAND[at]}\n`);
    const startedMs = performance.now();
    for (;;) {
      const lines = this.#printed.split('\n').map(withoutColours);
      const sentinel = lines.findIndex((each) => SENTINEL_LINE.test(each));
      if (sentinel >= 0)
        return lines.slice(0, sentinel).filter((each) => !isNoise(each) && each.trim() !== '');
      const leftMs = TIMEOUT_MS - (performance.now() - startedMs);
      if (this.#exited || leftMs <= 0)
        throw new Error(`no answer of ${this.#process.spawnargs[3]} to: ${line}\n${this.#printed}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        this.#onOutput = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  /** Kills the shell and waits for it to exit. */
  async close(): Promise<void> {
    if (this.#exited) return;
    const closed = new Promise((resolve) => this.#process.once('close', resolve));
    // The negative PID signals the whole pipeline, which has its own process group.
    if (this.#process.pid !== undefined) process.kill(-this.#process.pid, 'SIGKILL');
    await closed;
  }
}

/** Matches crmsh's notes on command syntax and Holdfast's hints, which may arrive after the sentinel. */
const NOISE = /is deprecated, please use|is accepted as|^ {2}(Detail|Hint): |^cib\.commit: /;

/** Matches the error that Pacemaker's tools print when no cluster is running. */
const NO_CONTROLLER = /^error: Could not connect to controller/;

/** Matches a CSS rule in HTML output. */
const STYLE = /^(<style>)?[.\w][\w., -]* \{ [^{}]* \}(<\/style>)?$/;

/** Returns whether an output line is irrelevant to the result of a command. */
export function isNoise(line: string): boolean {
  return (
    [NOISE, NO_CONTROLLER, STYLE].some((each) => each.test(line)) || line.startsWith('Deprecation Warning: ')
  );
}

/** Returns the environment for a program that works on a CIB file. @param home a directory set up by `prepareHome` */
export function environment({
  file,
  home,
}: {
  readonly file: string;
  readonly home: string;
}): NodeJS.ProcessEnv {
  return {
    PATH: `${home}:${process.env.PATH}`,
    HOME: home,
    TERM: 'dumb',
    PYTHONUNBUFFERED: '1',
    CIB_file: file,
    CIB_shadow_dir: home,
    EDITOR: join(home, 'editor'),
  };
}

/** Strips ANSI color codes and trailing whitespace from a line. */
export function withoutColours(line: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: that is what is printed
  return line.replace(/\x1b\[[\d;]*m/g, '').trimEnd();
}

/**
 * Creates the files for `load`, an editor that changes `Dummy` to `Stateful`, and a stub `crm_node` that lists the node
 * IDs without a cluster.
 */
export function prepareHome(home: string): void {
  const members = KNOWN.nodes.map((name, at) => `echo ${at + 1} ${name} member`);
  writeFileSync(join(home, 'crm_node'), ['#!/bin/sh', ...members, ''].join('\n'), { mode: 0o755 });
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(home, name), text);
  writeFileSync(join(home, 'editor'), '#!/bin/sh\nsed -i s/Dummy/Stateful/ "$1"\n', { mode: 0o755 });
}
