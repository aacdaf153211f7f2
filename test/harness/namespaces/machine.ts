import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ControlClient } from '../../../packages/libraries/client/src/index.ts';
import { run, spawnInteractive } from '../run-command.ts';
import { pause, until } from '../timing.ts';

/** A command that simulates its change needs seconds of CPU time, and gets a tenth of a core beside other clusters. */
const COMMAND_TIMEOUT_MS = 60_000;

export interface MachineOptions {
  readonly name: string;
  /** The directory with the host's persistent files, which survive a power loss. */
  readonly directory: string;
  /** The host's address on each cluster link. */
  readonly addresses: readonly string[];
  /** Root of the repository. */
  readonly root: string;
  readonly fenceAgents: string;
  /** The content of the host's `/etc/hosts`. @default that of the real host */
  readonly hosts?: string;
  readonly settings?: Readonly<Record<string, unknown>>;
}

/**
 * The host's init process. It sets up the mounts and the host name, then reaps orphans until power-off. The hosts share
 * one kernel, so each boot gets its own boot ID, by which a daemon tells a reboot from its own restart.
 */
const INIT = `
mount -t proc proc /proc
mount -t tmpfs -o mode=755 tmpfs /run
cat /proc/sys/kernel/random/uuid > /run/boot-id
mount --bind /run/boot-id /proc/sys/kernel/random/boot_id
mkdir -p /run/lock
mount --bind "$3" /srv
mount --bind "$4" /etc/hosts
install -d -m 1777 /run/resource-agents
ip link set lo up
hostname "$1"
touch "$2"
while :; do sleep 1000 & wait $!; done`;

/** A simulated host with its own network, PID, mount and UTS namespaces. All its processes die with PID 1. */
export class Machine {
  readonly options: MachineOptions;
  readonly client: ControlClient;
  /** The build directory of the version that the host starts at boot. */
  installed: string;
  #init: ChildProcess | undefined;
  #pid: number | undefined;

  constructor(options: MachineOptions) {
    this.options = options;
    this.installed = options.root;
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
  /** The host's data directory, which is mounted at /srv inside the host. */
  get disk(): string {
    return join(this.options.directory, 'disk');
  }
  get poweredOn(): boolean {
    return this.#pid !== undefined;
  }
  /** The PID of the host's init process, as seen from outside. */
  get pid(): number {
    if (this.#pid === undefined) throw new Error(`${this.name} is powered off`);
    return this.#pid;
  }

  /** Powers the host on. The caller must connect the network afterwards. */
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

  /** Cuts the power, which kills every process on the host at once. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    if (!init || this.#pid === undefined) return;
    const ended = new Promise<void>((resolve) => init.once('exit', () => resolve()));
    process.kill(this.#pid, 'SIGKILL');
    await ended;
    this.#pid = undefined;
  }

  /** Runs a program on the host. */
  exec(command: string, ...args: string[]): Promise<string> {
    return run('nsenter', [...this.#enter(), command, ...args]);
  }

  /** Runs a shell script on the host, with a longer timeout. The arguments start at `$0`. */
  script(text: string, ...args: string[]): Promise<string> {
    return run('nsenter', [...this.#enter(), 'sh', '-c', text, ...args], 120_000);
  }

  /** Starts a program on the host with pipes to its stdin and stdout. */
  spawnInteractive(command: string, ...args: string[]): ChildProcess {
    return spawnInteractive('nsenter', [...this.#enter(), command, ...args]);
  }

  /** Runs a `holdfast` command on the host without a terminal, and returns its output. */
  holdfast(command: string, timeoutMs = COMMAND_TIMEOUT_MS): Promise<string> {
    return run('nsenter', [...this.#enter(), 'sh', '-c', this.#commandLine(command)], timeoutMs);
  }

  /** Runs a `holdfast` command on a terminal, where it may prompt. `answer` is typed at the prompt. */
  holdfastOnTerminal(command: string, answer = ''): Promise<string> {
    const typed = 'printf "%s\\n" "$1" | script --quiet --return --command "$2" /dev/null';
    return this.exec('sh', '-c', typed, 'sh', answer, this.#commandLine(command));
  }

  #commandLine(command: string): string {
    const program = join(this.options.root, 'packages/cli/dist/bundle/holdfast');
    return `HOLDFAST_SOCKET=${this.socket} ${program} ${command}`;
  }

  /**
   * Starts the daemon that was built in `root`, with the agents of that version. `wrapper` and `supervisor` are command
   * prefixes. The supervisor is detached, and is the daemon's parent.
   */
  startDaemon(
    root = this.installed,
    wrapper: readonly string[] = [],
    supervisor: readonly string[] = [],
  ): void {
    const { directory } = this.options;
    const config = join(directory, 'holdfast.json');
    writeFileSync(config, JSON.stringify(this.#configuration(root), null, 2));
    const output = openSync(`${this.logFile}.out`, 'a');
    spawn(
      'nsenter',
      [
        ...this.#enter(),
        ...wrapper,
        // Make the daemon a child of PID 1. nsenter would stop along with a stopped child and then not reap it.
        'setsid',
        '--fork',
        ...supervisor,
        // The launcher passes the same Node options as in production.
        join(root, 'packages/daemon/dist/bundle/holdfastd'),
        '--config',
        config,
      ],
      { stdio: ['ignore', output, output], detached: true },
    ).unref();
    closeSync(output);
  }

  /** Returns true if the daemon has started and has not exited cleanly since. */
  daemonRuns(): boolean {
    return existsSync(join(this.options.directory, 'holdfastd.pid'));
  }

  /** Sends a signal to the daemon process only. */
  async signalDaemon(signal: 'KILL' | 'STOP' | 'CONT' | 'TERM'): Promise<void> {
    const pid = readFileSync(join(this.options.directory, 'holdfastd.pid'), 'utf8').trim();
    await this.exec('kill', `-${signal}`, pid);
  }

  /** Waits until the daemon responds. */
  async awaitDaemon(timeoutMs = 60_000): Promise<void> {
    await until(`the daemon of ${this.name}`, timeoutMs, async () => {
      await this.client.daemon({ timeoutMs: 1000 });
      return true;
    });
    await pause(0);
  }

  #enter(): string[] {
    return ['-t', String(this.pid), '-n', '-m', '-p', '-u', '-i'];
  }

  #configuration(root: string): Readonly<Record<string, unknown>> {
    const { name, directory, addresses, fenceAgents, settings } = this.options;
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
