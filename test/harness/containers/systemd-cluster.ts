import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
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
import { BOOT_SCRIPT, WatchdogDevice } from '../rack/watchdog-device.ts';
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

const INSTALL_WATCHDOG = `install /mnt/shared/pipe-watchdog /usr/local/sbin/
printf '%s\\n' [Unit] DefaultDependencies=no Before=sysinit.target [Service] Type=oneshot \\
  ExecStart=/usr/local/sbin/pipe-watchdog [Install] WantedBy=sysinit.target > /etc/systemd/system/pipe-watchdog.service
systemctl --quiet enable pipe-watchdog`;

/** Freshly installed hosts, each with its own root file system and systemd. The test forms the cluster. */
export class SystemdCluster extends Rack<SystemdContainer> {
  /** The directory that every host mounts as /mnt/shared. */
  readonly shared = join(this.directory, 'shared');
  readonly disks: Disks;
  /** The watchdog of each host that is on, as /dev/watchdog0. Undefined if the hosts have none. */
  watchdogs: Map<SystemdContainer, WatchdogDevice> | undefined;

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
  async open({
    install = true,
    machines = this.machines,
    gigabytes = 3,
    watchdogs = false,
  } = {}): Promise<void> {
    for (const directory of [this.shared, this.disks.directory]) mkdirSync(directory);
    await run('mount', ['-t', 'tmpfs', '-o', `size=${gigabytes}g`, 'tmpfs', this.disks.directory]);
    copyFileSync(buildPackage().debian ?? '', join(this.shared, 'holdfast.deb'));
    copyFileSync(join(FENCE_AGENTS, 'fence_rack'), join(this.shared, 'fence_rack'));
    writeFileSync(join(this.shared, 'pipe-watchdog'), `#!/bin/sh\n${BOOT_SCRIPT}\n`);
    if (watchdogs) this.watchdogs = new Map();
    await changeImage(this.disks, `${watchdogs ? INSTALL_WATCHDOG : ''}\n${install ? INSTALL : 'true'}`);
    await this.powerUp(machines);
  }

  protected override switchOn(machine: SystemdContainer, connect: () => Promise<void>): Promise<void> {
    if (this.watchdogs) {
      const disk = join(this.shared, machine.name);
      mkdirSync(disk, { recursive: true });
      const host = { name: machine.name, disk, script: (text: string) => machine.type(text) };
      this.watchdogs.set(machine, new WatchdogDevice(host, () => this.reset(machine)));
    }
    return machine.powerOn(connect);
  }

  protected override async switchOff(machine: SystemdContainer): Promise<void> {
    const watchdog = this.watchdogs?.get(machine);
    if (watchdog) watchdog.isPaused = true;
    await super.switchOff(machine);
    watchdog?.stop();
  }

  override async close(): Promise<void> {
    await super.close();
    for (const watchdog of this.watchdogs?.values() ?? []) watchdog.stop();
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
