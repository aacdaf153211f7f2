import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ControlClient } from '../../../packages/client/src/index.ts';
import { converse, pause, run, until } from './run-command.ts';

export interface MachineOptions {
  readonly name: string;
  /** State of the machine's disk; survives power failures. */
  readonly directory: string;
  /** Own address per cluster link. */
  readonly addresses: readonly string[];
  /** Root of the repository. */
  readonly root: string;
  readonly fenceAgents: string;
  /** Text of the machine's `/etc/hosts`. @default that of this one */
  readonly hosts?: string;
  readonly settings?: Readonly<Record<string, unknown>>;
}

/** Process 1 of a machine: makes it look like one, then collects orphans until the power fails. */
const INIT = `
mount -t proc proc /proc
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/lock
mount --bind "$3" /srv
mount --bind "$4" /etc/hosts
install -d -m 1777 /run/resource-agents
ip link set lo up
hostname "$1"
touch "$2"
while :; do sleep 1000 & wait $!; done`;

/** One machine: its own network, processes, mounts and host name. Everything on it dies with process 1. */
export class Machine {
  readonly options: MachineOptions;
  readonly client: ControlClient;
  #init: ChildProcess | undefined;
  #pid: number | undefined;

  constructor(options: MachineOptions) {
    this.options = options;
    this.client = new ControlClient({ socketPath: this.socket, origin: 'test' });
  }

  get name(): string {
    return this.options.name;
  }
  get socket(): string {
    return join(this.options.directory, 'holdfast.sock');
  }
  get logFile(): string {
    return join(this.options.directory, 'holdfastd.log');
  }
  /** Its data, on the machine itself in /srv. */
  get disk(): string {
    return join(this.options.directory, 'disk');
  }
  get poweredOn(): boolean {
    return this.#pid !== undefined;
  }
  /** Process 1 as the host sees it. */
  get pid(): number {
    if (this.#pid === undefined) throw new Error(`${this.name} is powered off`);
    return this.#pid;
  }

  /** Powers on; the network has to be plugged in afterwards. */
  async powerOn(): Promise<void> {
    const { name, directory } = this.options;
    const ready = join(directory, 'ready');
    mkdirSync(this.disk, { recursive: true });
    rmSync(ready, { force: true });
    const init = spawn(
      'unshare',
      [
        '-n',
        '-m',
        '-p',
        '-u',
        '-i',
        '--fork',
        '--kill-child',
        'sh',
        '-c',
        INIT,
        'init',
        name,
        ready,
        this.disk,
        this.options.hosts ?? '/etc/hosts',
      ],
      { stdio: 'ignore' },
    );
    this.#init = init;
    await until(`power on ${name}`, 30_000, () => existsSync(ready));
    this.#pid = Number(
      readFileSync(`/proc/${init.pid}/task/${init.pid}/children`, 'utf8').trim().split(' ')[0],
    );
    init.once('exit', () => {
      if (this.#init === init) this.#pid = undefined;
    });
  }

  /** Cuts the power: everything on the machine is gone at once. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    if (!init || this.#pid === undefined) return;
    const ended = new Promise<void>((resolve) => init.once('exit', () => resolve()));
    process.kill(this.#pid, 'SIGKILL');
    await ended;
    this.#pid = undefined;
  }

  /** Runs a program on the machine. */
  exec(command: string, ...args: string[]): Promise<string> {
    return run('nsenter', [...this.#enter(), command, ...args]);
  }

  /** Runs a shell script there that may take longer; its arguments begin with `$0`. */
  script(text: string, ...args: string[]): Promise<string> {
    return run('nsenter', [...this.#enter(), 'sh', '-c', text, ...args], 120_000);
  }

  /** Starts a program there that is written to and read from. */
  converse(command: string, ...args: string[]): ChildProcess {
    return converse('nsenter', [...this.#enter(), command, ...args]);
  }

  /** Runs a `holdfast` command there, as a script does. Gives what it prints. */
  holdfast(command: string, timeoutMs?: number): Promise<string> {
    return run('nsenter', [...this.#enter(), 'sh', '-c', this.#typed(command)], timeoutMs);
  }

  /** The same, as a person types it: the command has a terminal, and may ask. `answer`: what is typed then. */
  holdfastByHand(command: string, answer = ''): Promise<string> {
    const typed = 'printf "%s\\n" "$1" | script --quiet --return --command "$2" /dev/null';
    return this.exec('sh', '-c', typed, 'sh', answer, this.#typed(command));
  }

  #typed(command: string): string {
    const program = join(this.options.root, 'packages/cli/dist/bundle/holdfast');
    return `HOLDFAST_SOCKET=${this.socket} ${program} ${command}`;
  }

  /** Starts the daemon, of another version when `root` is where that was built. */
  startDaemon(root = this.options.root): void {
    const { directory } = this.options;
    const config = join(directory, 'holdfast.json');
    writeFileSync(config, JSON.stringify(this.#configuration(), null, 2));
    const output = openSync(`${this.logFile}.out`, 'a');
    spawn(
      'nsenter',
      [
        ...this.#enter(),
        // A child of process 1: nsenter would stop together with a child that is stopped, and then collect nothing.
        'setsid',
        '--fork',
        // With the options of Node that it has everywhere.
        join(root, 'packages/daemon/dist/bundle/holdfastd'),
        '--config',
        config,
      ],
      { stdio: ['ignore', output, output], detached: true },
    ).unref();
    closeSync(output);
  }

  /** True if the daemon has started and not ended cleanly since. */
  daemonRuns(): boolean {
    return existsSync(join(this.options.directory, 'holdfastd.pid'));
  }

  /** Sends a signal to the daemon alone. */
  async signalDaemon(signal: 'KILL' | 'STOP' | 'CONT' | 'TERM'): Promise<void> {
    const pid = readFileSync(join(this.options.directory, 'holdfastd.pid'), 'utf8').trim();
    await this.exec('kill', `-${signal}`, pid);
  }

  /** Waits until the daemon answers. */
  async answering(timeoutMs = 60_000): Promise<void> {
    await until(`the daemon of ${this.name}`, timeoutMs, async () => {
      await this.client.daemon({ timeoutMs: 1000 });
      return true;
    });
    await pause(0);
  }

  #enter(): string[] {
    return ['-t', String(this.pid), '-n', '-m', '-p', '-u', '-i'];
  }

  #configuration(): Readonly<Record<string, unknown>> {
    const { name, directory, addresses, root, fenceAgents, settings } = this.options;
    return {
      name,
      stateDir: join(directory, 'state'),
      socket: this.socket,
      logFile: this.logFile,
      links: addresses.map((address) => `${address}:7420`),
      agentDirs: [join(root, 'resource-agents/dist/ocf')],
      fenceAgentDirs: [fenceAgents],
      stopTimeoutMs: 10_000,
      ...settings,
    };
  }
}
