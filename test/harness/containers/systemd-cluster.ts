import { copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  changeImage,
  type Disks,
  whyNoContainers as noMachines,
  SystemdContainer,
} from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { buildPackage } from '../built-package.ts';
import { FENCE_AGENTS } from '../paths.ts';
import { Rack } from '../rack/rack.ts';
import { run } from '../run-command.ts';

export type { SystemdContainer } from '../../../packages/programs/lab/src/machines/systemd-container.ts';

/** A shell command that lists all files with "holdfast" in their name or link target. */
export const FIND_LEFTOVERS =
  'find /etc /usr /var /run /root /home /opt /srv -xdev ' +
  "'(' -iname '*holdfast*' -o -lname '*holdfast*' ')' -not -path '/var/log/journal/*' | sort";

/** Installs the package and the fence agent, and saves the prior output of `FIND_LEFTOVERS` in /mnt/shared/before. */
const INSTALL = `${FIND_LEFTOVERS} > /mnt/shared/before
dpkg -i /mnt/shared/holdfast.deb
install /mnt/shared/fence_rack /usr/sbin/`;

/** Freshly installed hosts, each with its own root file system and systemd. The test forms the cluster. */
export class SystemdCluster extends Rack<SystemdContainer> {
  /** The directory that every host mounts as /mnt/shared. */
  readonly shared = join(this.directory, 'shared');
  readonly disks: Disks;

  /** @param base the root file system; by default this host's, without its configuration and enabled services */
  constructor(names: readonly string[] = ['m1', 'm2', 'm3'], base = process.env.HOLDFAST_BASE ?? '/') {
    super();
    this.disks = { directory: join(this.directory, 'disks'), base, shared: this.shared };
    this.bootMs = 500;
    this.machines.push(...names.map((name) => new SystemdContainer(name, this.disks)));
  }

  override get powerSocket(): string {
    return join(this.shared, 'power.sock');
  }

  /**
   * Builds the Debian package as /mnt/shared/holdfast.deb, installs it if `install` is true, and boots `machines`. All
   * disks together have `gigabytes`.
   */
  async open({ install = true, machines = this.machines, gigabytes = 3 } = {}): Promise<void> {
    for (const directory of [this.shared, this.disks.directory]) mkdirSync(directory);
    await run('mount', ['-t', 'tmpfs', '-o', `size=${gigabytes}g`, 'tmpfs', this.disks.directory]);
    copyFileSync(buildPackage().debian ?? '', join(this.shared, 'holdfast.deb'));
    copyFileSync(join(FENCE_AGENTS, 'fence_rack'), join(this.shared, 'fence_rack'));
    await changeImage(this.disks, install ? INSTALL : 'true');
    await this.powerUp(machines);
  }

  protected override switchOn(machine: SystemdContainer, connect: () => Promise<void>): Promise<void> {
    return machine.powerOn(connect);
  }

  protected override async removeFiles(): Promise<void> {
    await run('umount', ['-l', this.disks.directory]);
    await super.removeFiles();
  }
}

/** Returns the reason why hosts with the installed package are unavailable here, or undefined. */
export function installedMachinesSkipReason(): string | undefined {
  const missing = ['/usr/bin/dpkg-deb', '/usr/bin/python3'].find((program) => !existsSync(program));
  return noMachines() ?? (missing && `${missing} is missing`);
}
