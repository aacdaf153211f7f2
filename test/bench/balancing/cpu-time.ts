import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { Machine } from '../../harness/namespaces/machine.ts';
import type { Machines } from './machines.ts';

/** Gives each network interface its own kernel thread for received packets (`napi/eth2-8193`). */
const ENABLE_THREADED_NAPI = `
mount -t sysfs sysfs /sys
python3 - <<'END'
import ctypes, fcntl, os, socket, struct
with socket.socket() as control:
    for card in os.listdir('/sys/class/net'):
        if not os.path.exists(f'/sys/class/net/{card}/brport') and not card.startswith('eth'): continue
        # A veth uses it with GRO, where the other end has no TSO: ETHTOOL_SGRO and ETHTOOL_STSO by SIOCETHTOOL.
        for command, state in ((0x2c, 1), (0x1f, 0)):
            value = ctypes.create_string_buffer(struct.pack('II', command, state))
            fcntl.ioctl(control, 0x8946, struct.pack('16sP', card.encode(), ctypes.addressof(value)))
        with open(f'/sys/class/net/{card}/threaded', 'w') as file: file.write('1')
END`;

/**
 * Measures the CPU time of one simulated host: its processes and its kernel packet processing. Without threaded NAPI
 * the kernel would charge that processing to the sender, on whichever simulated host it runs.
 */
export class CpuTime {
  readonly #machine: Machine;
  readonly #threads: readonly string[];

  private constructor(machine: Machine, threads: readonly string[]) {
    this.#machine = machine;
    this.#threads = threads;
  }

  /** Starts measuring a connected host. The other hosts get NAPI threads too, or it would do their work. */
  static async of(machine: Machine, { network, directors, servers }: Machines): Promise<CpuTime> {
    const before = new Set(receivers());
    await machine.exec('unshare', '-m', 'sh', '-c', ENABLE_THREADED_NAPI);
    const threads = receivers().filter((pid) => !before.has(pid));
    if (threads.length === 0) throw new Error('this kernel has no threads for what a veth receives');
    for (const each of [...directors, ...servers])
      if (each !== machine) await each.exec('unshare', '-m', 'sh', '-c', ENABLE_THREADED_NAPI);
    await network.run('unshare', '-m', 'sh', '-c', ENABLE_THREADED_NAPI);
    return new CpuTime(machine, threads);
  }

  /** Returns the CPU time of the host's current processes and NAPI threads. Microseconds. */
  used(): number {
    const namespace = namespaceOf(String(this.#machine.pid));
    const own = processes().filter((pid) => namespaceOf(pid) === namespace);
    return [...this.#threads, ...own].reduce((sum, pid) => sum + usedBy(pid), 0);
  }
}

function processes(): string[] {
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name));
}

function receivers(): string[] {
  return processes().filter((pid) =>
    tryRead(() => readFileSync(`/proc/${pid}/comm`, 'utf8'))?.startsWith('napi/'),
  );
}

function namespaceOf(pid: string): string | undefined {
  return tryRead(() => readlinkSync(`/proc/${pid}/ns/pid`));
}

/** Returns the CPU microseconds of all threads of a process. `schedstat` starts with nanoseconds on a CPU. */
function usedBy(pid: string): number {
  const directory = `/proc/${pid}/task`;
  const times = (tryRead(() => readdirSync(directory)) ?? []).map((thread) =>
    Number.parseInt(tryRead(() => readFileSync(`${directory}/${thread}/schedstat`, 'utf8')) ?? '0', 10),
  );
  return times.reduce((sum, each) => sum + each, 0) / 1000;
}

/** Returns undefined if `read` throws, because a process may exit while /proc is being read. */
function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
