import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { unitName } from '@holdfast/model';
import { isExecutable } from '../host/is-executable.ts';
import { knownUnits, runningSystemctl } from '../systemd/known-units.ts';
import { unitOf } from '../systemd/unit-name.ts';
import { type AgentDirectories, AgentLocator } from './agent-locator.ts';

/** Directories searched for agents of every class. */
export interface InstalledAgentDirectories extends AgentDirectories {
  /** Directories of fence agents. @default /usr/sbin, /usr/local/sbin */
  readonly fenceDirectories?: readonly string[];
  /** Path of systemctl; null if systemd is not to be queried. @default detected if systemd is running */
  readonly systemctl?: string | null;
  /** Directories searched for units if systemd does not respond. @default those listed in systemd.unit(5) */
  readonly unitDirectories?: readonly string[];
}

/** Default directories of fence agents; the daemon's configuration can override them. */
export const FENCE_DIRECTORIES: readonly string[] = ['/usr/sbin', '/usr/local/sbin'];
const UNIT_DIRECTORIES = [
  '/etc/systemd/system',
  '/run/systemd/system',
  '/usr/local/lib/systemd/system',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
];

/**
 * Returns the given agents (`ocf:PROVIDER:TYPE`, `systemd:UNIT`, `service:NAME`, `lsb:NAME`, `stonith:TYPE`) that are
 * not installed on this host. Agents of other classes are never reported as missing.
 */
export async function missingAgents(
  agents: readonly string[],
  directories: InstalledAgentDirectories,
): Promise<string[]> {
  const locator = new AgentLocator(directories);
  const { systemctl = runningSystemctl() } = directories;
  const units = agents.flatMap((agent) => unitOf(agent) ?? []);
  const known = systemctl ? await knownUnits(systemctl, units) : undefined;
  const hasUnit = (name: string) => known?.has(unitName(name)) ?? hasUnitFile(name, directories);
  return agents.filter((agent) => {
    const [agentClass = '', ...rest] = agent.split(':');
    const name = rest.join(':');
    switch (agentClass) {
      case 'ocf':
        return locator.ocf(rest[0] ?? '', rest[1] ?? '') === undefined;
      case 'lsb':
        return locator.lsb(name) === undefined;
      case 'systemd':
        return !hasUnit(name);
      case 'service':
        return locator.lsb(name) === undefined && !hasUnit(name);
      case 'stonith':
        return !(directories.fenceDirectories ?? FENCE_DIRECTORIES).some((directory) =>
          isExecutable(join(directory, name)),
        );
      default:
        return false;
    }
  });
}

/** Checks for a unit file. An instance unit `a@b` is also matched by its template `a@`. */
function hasUnitFile(name: string, directories: InstalledAgentDirectories): boolean {
  const { unitDirectories = UNIT_DIRECTORIES } = directories;
  if (name.includes('/')) return false;
  const whole = unitName(name);
  const files = [whole, whole.replace(/@.*(\.[a-z]+)$/, '@$1')];
  return unitDirectories.some((directory) => files.some((file) => existsSync(join(directory, file))));
}
