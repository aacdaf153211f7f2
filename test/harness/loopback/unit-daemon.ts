import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HOLDFAST, ROOT } from '../paths.ts';
import { until, withTiming } from '../timing.ts';
import { ownAddress } from './loopback-addresses.ts';

/** True if tests can start the daemon as root and connect to it as other users. */
export const CAN_RUN_AS_UNIT = process.getuid?.() === 0 && groupId('haclient') !== undefined;

export interface UnitDaemonOptions {
  readonly name?: string;
  /** `HOST:PORT`. @default a loopback address that no other test uses */
  readonly listen?: string;
  /** The process's group, to imitate older or customized units. @default the group in the unit file */
  readonly group?: string;
  readonly settings?: Readonly<Record<string, unknown>>;
  /** A directory with the state of an earlier daemon. @default a new directory */
  readonly folder?: string;
  /** A wrapper command such as `unshare -n ...`. It must exec the daemon rather than fork it. */
  readonly within?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** Outcome of a command. */
export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** A daemon started as `holdfastd.service` starts it: as root, with its group and a clean environment. */
export class UnitDaemon {
  readonly folder: string;
  readonly socket: string;
  readonly logFile: string;
  readonly process: ChildProcess;

  constructor(options: UnitDaemonOptions = {}) {
    this.folder = options.folder ?? mkdtempSync(join(tmpdir(), 'holdfast-unit-'));
    // Like a directory in /run, this one must let other users reach the socket.
    execFileSync('chmod', ['755', this.folder]);
    const runtime = join(this.folder, 'run');
    this.socket = join(runtime, 'holdfast.sock');
    this.logFile = join(this.folder, 'log');
    const unit = readFileSync(join(ROOT, 'packages/programs/daemon/systemd/holdfastd.service'), 'utf8');
    const group = options.group ?? /^Group=(.*)$/m.exec(unit)?.[1];
    const gid = group === undefined ? 0 : groupId(group)!;
    mkdirSync(runtime, { recursive: true, mode: 0o755 });
    chownSync(runtime, 0, gid);
    const settings = {
      name: options.name ?? 'n1',
      links: [options.listen ?? ownAddress()],
      stateDir: join(this.folder, 'state'),
      socket: this.socket,
      logFile: this.logFile,
      agentDirs: [join(ROOT, 'resource-agents/dist/ocf')],
      ...withTiming(options.settings),
    };
    const file = join(this.folder, 'holdfast.json');
    writeFileSync(file, JSON.stringify(settings));
    const daemon = join(ROOT, 'packages/daemon/dist/bundle/holdfastd');
    const [command = daemon, ...args] = [...(options.within ?? []), daemon, '--config', file];
    this.process = spawn(command, args, {
      cwd: '/',
      env: {
        PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin',
        LANG: 'C.UTF-8',
        ...options.environment,
      },
      stdio: 'ignore',
      uid: 0,
      gid,
    });
  }

  /** Waits until the daemon responds. */
  async ready(): Promise<void> {
    await until('the daemon', 20_000, () => this.holdfast(['status']).code !== 69 && this.isListening());
  }

  /** Waits for the daemon and initializes a cluster on it. */
  async initCluster(): Promise<void> {
    await until('the socket', 20_000, () => this.isListening());
    const outcome = this.holdfast(['cluster', 'init', '--name', 'unit']);
    if (outcome.code !== 0) throw new Error(outcome.stdout + outcome.stderr);
    await until('the member', 20_000, () => /online|leader/.test(this.holdfast(['status']).stdout));
  }

  isListening(): boolean {
    return spawnSync('test', ['-S', this.socket]).status === 0;
  }

  /** Runs the command line as a user, by default root. `groups` replaces the user's groups. */
  holdfast(args: readonly string[], as: { user?: string; groups?: string; input?: string } = {}): Outcome {
    return this.run([HOLDFAST, ...args], as);
  }

  run(command: readonly string[], as: { user?: string; groups?: string; input?: string } = {}): Outcome {
    const { user = 'root', groups = user === 'root' ? 'root' : 'haclient', input = '' } = as;
    const identity = ['--reuid', user, '--regid', user === 'nobody' ? 'nogroup' : user, '--groups', groups];
    const { status, stdout, stderr } = spawnSync('setpriv', [...identity, ...command], {
      cwd: '/',
      env: { PATH: process.env.PATH, HOLDFAST_SOCKET: this.socket, HOME: '/nonexistent' },
      encoding: 'utf8',
      input,
    });
    return { code: status, stdout, stderr };
  }

  /** Signals the daemon and waits for it to exit. Returns the exit code, or null if a signal killed it. */
  async signal(signal: NodeJS.Signals): Promise<number | null> {
    if (this.process.exitCode === null && this.process.signalCode === null) {
      const ended = new Promise((resolve) => this.process.once('exit', resolve));
      this.process.kill(signal);
      await ended;
    }
    return this.process.exitCode;
  }

  /** Kills the daemon and removes its files. */
  async destroy(): Promise<void> {
    await this.signal('SIGKILL');
    if (!process.env.HOLDFAST_KEEP) rmSync(this.folder, { recursive: true, force: true });
  }
}

function groupId(name: string): number | undefined {
  const line = spawnSync('getent', ['group', name], { encoding: 'utf8' }).stdout ?? '';
  return line === '' ? undefined : Number(line.split(':')[2]);
}
