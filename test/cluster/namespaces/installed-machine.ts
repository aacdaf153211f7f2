import { existsSync } from 'node:fs';
import {
  changeImage,
  type Disks,
  noInstalledMachines as noMachines,
} from '../../../packages/lab/src/machines/installed-machine.ts';

export { type Disks, InstalledMachine } from '../../../packages/lab/src/machines/installed-machine.ts';

/** Prints files whose name has the product's in it, wherever one could be left. */
export const TRACES =
  "find /etc /usr /var /run /root /home /opt /srv -xdev -iname '*holdfast*' -not -path '/var/log/journal/*' | sort";

/** Installs a package into the image that all machines boot from; /mnt/shared/before has the traces of before. */
export function installImage(disks: Disks, packageFile: string): Promise<string> {
  return changeImage(disks, `${TRACES} > /mnt/shared/before\ndpkg -i "$0"`, packageFile);
}

/** Why machines with the package cannot be had here; undefined when they can. */
export function noInstalledMachines(): string | undefined {
  const missing = ['/usr/bin/dpkg-deb', '/usr/bin/python3'].find((program) => !existsSync(program));
  return noMachines() ?? (missing && `${missing} is missing`);
}
