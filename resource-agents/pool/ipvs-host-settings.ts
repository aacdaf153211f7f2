import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { runTool } from './balancer.ts';
import type { IpvsSettings } from './pool-settings.ts';

/** If set to 1, persistent clients of a server with weight 0 are rescheduled. Otherwise a drain never ends. */
const EXPIRE_QUIESCENT_TEMPLATE = '/proc/sys/net/ipv4/vs/expire_quiescent_template';
/** Suffix of the rules file that exists while a pool uses IPVS. */
export const RULES = 'ipvs';
const ROLES = ['master', 'backup'] as const;

/** Host-wide state shared by all IPVS pools on a node: one sysctl and the connection sync daemons. */
export class IpvsHostSettings {
  readonly #files: string;
  /** File that holds the sysctl's value from before the first pool started. */
  readonly #originalValueFile: string;

  constructor(files: string) {
    this.#files = files;
    this.#originalValueFile = join(dirname(files), 'pool-ipvs.before');
  }

  async prepare({ syncInterface, syncId }: IpvsSettings): Promise<void> {
    if (!existsSync(this.#originalValueFile))
      writeFileSync(this.#originalValueFile, readFileSync(EXPIRE_QUIESCENT_TEMPLATE));
    writeFileSync(EXPIRE_QUIESCENT_TEMPLATE, '1');
    if (syncInterface === undefined) return;
    // Each director runs both sync roles, so that the virtual IP can be on any of them.
    const running = await runTool('ipvsadm', ['--list', '--daemon']);
    for (const role of ROLES.filter((each) => !running.includes(`${each} sync daemon`))) {
      const where = ['--mcast-interface', syncInterface, '--syncid', String(syncId)];
      await runTool('ipvsadm', ['--start-daemon', role, ...where]);
    }
  }

  /** Restores the sysctl and stops the sync daemons when the last IPVS pool stops. */
  async restore(): Promise<void> {
    const own = basename(`${this.#files}${RULES}`);
    const others = readdirSync(dirname(this.#files)).filter(
      (name) => /^pool-.*\.ipvs$/.test(name) && name !== own,
    );
    if (others.length > 0 || !existsSync(this.#originalValueFile)) return;
    const running = await runTool('ipvsadm', ['--list', '--daemon']);
    for (const role of ROLES.filter((each) => running.includes(`${each} sync daemon`)))
      await runTool('ipvsadm', ['--stop-daemon', role]);
    writeFileSync(EXPIRE_QUIESCENT_TEMPLATE, readFileSync(this.#originalValueFile));
    rmSync(this.#originalValueFile);
  }
}
