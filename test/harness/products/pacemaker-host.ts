// Installs and starts Corosync and Pacemaker on a host of the namespace backend, which has no systemd.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../namespaces/machine.ts';
import { run } from '../run-command.ts';

const INSTALL = `
set -e
cd "$0"
install -d -m 750 -o hacluster -g haclient pacemaker pacemaker/blackbox pacemaker/cib pacemaker/cores pacemaker/pengine
install -m 600 -o hacluster -g haclient cib.xml pacemaker/cib/cib.xml`;

const MOUNT = `
set -e
# Pacemaker self-fences through the SysRq files, which would reset the real host.
for file in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do [ ! -e $file ] || mount --bind /dev/null $file; done
mount --bind "$0/pacemaker" /var/lib/pacemaker
mount --bind "$0/corosync" /var/lib/corosync
mount --bind "$0/etc" /etc/corosync
mount -t overlay overlay -o "lowerdir=$1:/usr/sbin" /usr/sbin
mount -t tmpfs -o mode=1777 tmpfs /dev/shm
mount -t tmpfs -o mode=755 tmpfs /var/log
mkdir /var/log/corosync /var/log/crmsh
install -d -m 770 -o hacluster -g haclient /var/log/pacemaker`;

/** A shell script whose `$0` is the directory for the output. */
export const START_COROSYNC = 'setsid --fork corosync -f > "$0/corosync.log" 2>&1 < /dev/null';

/** A shell script like `START_COROSYNC`. It waits until Corosync responds, as systemd would. */
export const START_PACEMAKER = `
until corosync-cfgtool -s > /dev/null 2>&1; do sleep 0.05; done
pidof pacemakerd > /dev/null || setsid --fork pacemakerd -f > "$0/pacemakerd.log" 2>&1 < /dev/null`;

function stateOf(machine: Machine): string {
  return join(machine.options.directory, 'state');
}

/** Writes the files that a configured installation has on its disk. */
export async function installPacemaker(machine: Machine, corosync: string, cib: string): Promise<void> {
  const state = stateOf(machine);
  for (const name of ['corosync', 'etc/uidgid.d']) mkdirSync(join(state, name), { recursive: true });
  writeFileSync(join(state, 'etc/corosync.conf'), corosync);
  writeFileSync(join(state, 'cib.xml'), cib);
  await run('sh', ['-c', INSTALL, state]);
}

/** Mounts the installed files after a power-on. `programs` are directories that overlay /usr/sbin. */
export async function mountPacemaker(machine: Machine, programs: readonly string[] = []): Promise<void> {
  await machine.script(MOUNT, stateOf(machine), [...programs, machine.options.fenceAgents].join(':'));
}
