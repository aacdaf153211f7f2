import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { runTool } from '../../shared/processes/run-tool.ts';
import { withHostLock } from './host-lock.ts';
import type { IpvsSettings } from './pool-settings.ts';

const SYSCTL_DIRECTORY = '/proc/sys/net/ipv4/vs';
/** The sysctls that every pool sets, each with the file that holds its value from before the first pool started. */
const SYSCTLS = [
  // Reschedules the persistent clients of a server with weight 0. Otherwise a drain never ends.
  { name: 'expire_quiescent_template', value: '1', saved: 'pool-ipvs.before' },
  // Reschedules the UDP flows of a deleted server. Otherwise their datagrams are dropped for minutes.
  { name: 'expire_nodest_conn', value: '1', saved: 'pool-ipvs.nodest-before' },
] as const;
/**
 * Synchronizes a connection when it is established, and again with its first packet after every 30 seconds. By default
 * the kernel does so at the third packet and then at every 50th, so the other directors miss or expire quiet ones.
 */
const SYNC_SYSCTLS = [
  { name: 'sync_refresh_period', value: '30', saved: 'pool-ipvs.refresh-before' },
  { name: 'sync_threshold', value: '0 0', saved: 'pool-ipvs.threshold-before' },
] as const;
/** File that lists the sync daemons which ran before the first pool started. */
const DAEMONS_BEFORE = 'pool-ipvs.daemons-before';
/** Suffix of the rules file that exists while a pool uses IPVS. */
export const RULES = 'ipvs';
const ROLES = ['master', 'backup'] as const;

/** Host-wide state shared by all IPVS pools on a node: sysctls and the connection sync daemons. */
export class IpvsHostSettings {
  readonly #rulesFile: string;
  readonly #folder: string;

  constructor(files: string) {
    this.#rulesFile = `${files}${RULES}`;
    this.#folder = dirname(files);
  }

  async prepare({ syncInterface, syncId }: IpvsSettings): Promise<void> {
    await withHostLock(this.#folder, async () => {
      const running = await runTool('ipvsadm', ['--list', '--daemon']);
      this.#saveOnce(DAEMONS_BEFORE, running);
      const sysctls = [...SYSCTLS, ...(syncInterface === undefined ? [] : SYNC_SYSCTLS)];
      for (const { name, value, saved } of sysctls) {
        this.#saveOnce(saved, readFileSync(join(SYSCTL_DIRECTORY, name), 'utf8'));
        writeFileSync(join(SYSCTL_DIRECTORY, name), value);
      }
      if (syncInterface === undefined) return;
      // Each director runs both sync roles, so that the virtual IP can be on any of them.
      for (const role of ROLES) {
        const found = daemonSettings(running, role);
        const where = ['--mcast-interface', syncInterface, '--syncid', String(syncId)];
        if (found === undefined) await runTool('ipvsadm', ['--start-daemon', role, ...where]);
        else if (found !== `mcast=${syncInterface}, syncid=${syncId}`)
          process.stderr.write(`ignoring sync_interface and sync_id: the ${role} daemon has ${found}\n`);
      }
    });
  }

  /** Removes this pool's rules file. The last IPVS pool also restores the sysctls and stops the pools' daemons. */
  async release(): Promise<void> {
    await withHostLock(this.#folder, async () => {
      const own = basename(this.#rulesFile);
      const others = readdirSync(this.#folder).filter((name) => /^pool-.*\.ipvs$/.test(name) && name !== own);
      if (others.length === 0) await this.#restore();
      rmSync(this.#rulesFile);
    }).catch((error: Error) => {
      // The pool's rules are already gone, and a failed stop would get the node fenced.
      process.stderr.write(`cannot restore the IPVS settings of this node: ${error.message}\n`);
      rmSync(this.#rulesFile, { force: true });
    });
  }

  #saveOnce(name: string, content: string): void {
    const file = join(this.#folder, name);
    if (!existsSync(file)) writeFileSync(file, content);
  }

  async #restore(): Promise<void> {
    const changed = [...SYSCTLS, ...SYNC_SYSCTLS].filter(({ saved }) =>
      existsSync(join(this.#folder, saved)),
    );
    if (changed.length === 0) return;
    const daemonsFile = join(this.#folder, DAEMONS_BEFORE);
    const before = readFileSync(daemonsFile, 'utf8');
    const running = await runTool('ipvsadm', ['--list', '--daemon']);
    for (const role of ROLES) {
      if (daemonSettings(running, role) !== undefined && daemonSettings(before, role) === undefined)
        await runTool('ipvsadm', ['--stop-daemon', role]);
    }
    rmSync(daemonsFile, { force: true });
    for (const { name, saved } of changed) {
      writeFileSync(join(SYSCTL_DIRECTORY, name), readFileSync(join(this.#folder, saved)));
      rmSync(join(this.#folder, saved));
    }
  }
}

/** Returns a daemon's `mcast=INTERFACE, syncid=ID` from `ipvsadm --list --daemon`, or undefined if it does not run. */
function daemonSettings(list: string, role: (typeof ROLES)[number]): string | undefined {
  return new RegExp(`^${role} sync daemon \\((mcast=[^,]*, syncid=\\d+)`, 'm').exec(list)?.[1];
}
