import { existsSync } from 'node:fs';
import {
  changeImage,
  type Disks,
  whyNoContainers as noMachines,
} from '../../../packages/lab/src/machines/systemd-container.ts';

export { type Disks, SystemdContainer } from '../../../packages/lab/src/machines/systemd-container.ts';

/** A shell command that lists all files with "holdfast" in their name or link target. */
export const FIND_LEFTOVERS =
  'find /etc /usr /var /run /root /home /opt /srv -xdev ' +
  "'(' -iname '*holdfast*' -o -lname '*holdfast*' ')' -not -path '/var/log/journal/*' | sort";

/** Installs a package into the shared boot image. Saves the prior output of `FIND_LEFTOVERS` in /mnt/shared/before. */
export function installImage(disks: Disks, packageFile: string): Promise<string> {
  return changeImage(disks, `${FIND_LEFTOVERS} > /mnt/shared/before\ndpkg -i "$0"`, packageFile);
}

/** Returns the reason why hosts with the installed package are unavailable here, or undefined. */
export function installedMachinesSkipReason(): string | undefined {
  const missing = ['/usr/bin/dpkg-deb', '/usr/bin/python3'].find((program) => !existsSync(program));
  return noMachines() ?? (missing && `${missing} is missing`);
}
