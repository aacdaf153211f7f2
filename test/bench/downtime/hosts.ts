import { copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  changeImage,
  removeContainerCgroup,
} from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { buildDebianRoot, debianRoot } from '../../harness/containers/debian-root.ts';
import { SystemdCluster, type SystemdContainer } from '../../harness/containers/systemd-cluster.ts';
import { freeze } from '../../harness/rack/freeze.ts';
import { buildSteppedClock } from '../../harness/rack/stepped-clock.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { run } from '../../harness/run-command.ts';
import { pause } from '../../harness/timing.ts';

export type Host = SystemdContainer;

/** Debian's unstable distribution has the newest peers. */
const RELEASE = 'sid';
const PACKAGES =
  'systemd,systemd-sysv,dbus,iproute2,iputils-arping,iputils-ping,nftables,procps,psmisc,util-linux,util-linux-extra,' +
  'passwd,nginx,pacemaker,pacemaker-cli-utils,corosync,crmsh,sbd,keepalived,resource-agents,fence-agents-ipmilan,ipmitool';

/** The time that a slow fence device takes for each request. */
export const SLOW_REQUEST_MS = 3000;
/** The time from power-on to the start of systemd. */
const FIRMWARE_MS = 5000;
const MAKE_DISK = 'mkdir "$1" && mkfs.ext4 -q -m 0 "$0" 512M && mount -o loop "$0" "$1"';

/** Does what a kernel and a network manager of the host's own would do, and ends the faults of the last boot. */
const BOOT_UNIT = `[Unit]
Before=network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/proc/sys/kernel/random
ExecStart=sh -c "cat uuid > /run/boot-id && mount --bind /run/boot-id boot_id"
ExecStart=rm -f /var/log/filler /etc/nginx/conf.d/typo.conf
ExecStart=sh -c "until ip address show eth2 | grep -q 'inet '; do sleep 0.05; done 2> /dev/null"
[Install]
WantedBy=network-online.target multi-user.target
`;

const IPMITOOL = `#!/bin/sh
[ ! -e /mnt/shared/slow ] || sleep ${SLOW_REQUEST_MS / 1000}
exec /usr/lib/ipmitool "$@"
`;

/** Debian enables its services as it installs them. Each product enables those that it needs. */
const IMAGE = `
rm -rf /etc/init.d/* /etc/rc?.d/* /etc/systemd/system/*.requires
mv /usr/bin/ipmitool /usr/lib/
install /mnt/shared/ipmitool /usr/bin/
cp /mnt/shared/boot.service /etc/systemd/system/
systemctl enable boot.service
cat /mnt/shared/hosts > /etc/hosts
echo ok > /var/www/html/index.html
install /mnt/shared/stepped_clock.so /usr/lib/
echo /usr/lib/stepped_clock.so > /etc/ld.so.preload`;

/** Downloads the root file system of the hosts, unless it exists. Returns the versions of the peers in it. */
export async function prepareRoot(): Promise<string> {
  buildDebianRoot(RELEASE, PACKAGES);
  const names = ['pacemaker', 'corosync', 'sbd', 'keepalived', 'fence-agents-ipmilan', 'nginx', 'systemd'];
  const versions = await run('dpkg-query', [`--root=${debianRoot(RELEASE)}`, '--show', ...names]);
  return versions.trim().replaceAll('\t', ' ').replaceAll('\n', ', ');
}

/** Hosts with systemd, a disk, a clock and a BMC each. They boot again after a reboot, but not after a power loss. */
export class Hosts extends SystemdCluster {
  /** The hosts that have rebooted by themselves, with the time in epoch milliseconds. */
  readonly reboots: { readonly machine: string; readonly atMs: number }[] = [];
  readonly hasWatchdogs: boolean;
  readonly #watchdogs = new Map<Host, WatchdogDevice>();
  /** The hosts that have booted and have not been switched off. */
  readonly #up = new Set<Host>();
  readonly #switchingOff = new Map<Host, Promise<void>>();
  #timer: NodeJS.Timeout | undefined;

  constructor(count: number, hasWatchdogs: boolean) {
    super(
      Array.from({ length: count }, (_, at) => `m${at + 1}`),
      debianRoot(RELEASE),
    );
    this.hasWatchdogs = hasWatchdogs;
    this.bootMs = FIRMWARE_MS;
  }

  /** Boots the hosts, with a Debian package installed if one is given. */
  async openWith(debianPackage: string | undefined): Promise<void> {
    const { shared, disks, machines } = this;
    for (const directory of [shared, disks.directory]) mkdirSync(directory);
    await run('mount', ['-t', 'tmpfs', '-o', 'size=1g', 'tmpfs', disks.directory]);
    for (const { name } of machines)
      await run('sh', ['-c', MAKE_DISK, join(this.directory, `${name}.img`), join(disks.directory, name)]);
    const names = machines.map(({ name }, at) => `${addressOf('link0', at + 1)} ${name}\n`);
    writeFileSync(join(shared, 'hosts'), `127.0.0.1 localhost\n${names.join('')}`);
    writeFileSync(join(shared, 'boot.service'), BOOT_UNIT);
    writeFileSync(join(shared, 'ipmitool'), IPMITOOL);
    await buildSteppedClock(join(shared, 'stepped_clock.so'), '/clock-offset');
    if (debianPackage) copyFileSync(debianPackage, join(shared, 'holdfast.deb'));
    await changeImage(disks, `${debianPackage ? 'dpkg -i /mnt/shared/holdfast.deb' : ''}${IMAGE}`);
    for (const { name } of machines) {
      const root = join(disks.directory, name, 'upper');
      for (const directory of [join(root, 'srv'), join(shared, name)])
        mkdirSync(directory, { recursive: true });
      symlinkSync(`/mnt/shared/${name}/watchdog`, join(root, WatchdogDevice.path));
      writeFileSync(this.#clockOf(name), Buffer.alloc(8));
    }
    await this.powerUp();
    await this.startBmcs();
    this.#timer = setInterval(() => this.#restartRebooted(), 200);
  }

  /** Sets the difference between a host's wall clock and the true time. */
  setClock({ name }: Host, seconds: number): void {
    writeFileSync(this.#clockOf(name), new BigInt64Array([BigInt(seconds)]), { flag: 'r+' });
  }

  setSlowDevices(areSlow: boolean): void {
    if (areSlow) writeFileSync(join(this.shared, 'slow'), '');
    else rmSync(join(this.shared, 'slow'));
  }

  /** Stops or resumes a host together with its watchdog, as a hypervisor does. */
  setFrozen(host: Host, isFrozen: boolean): void {
    freeze(host.pid, isFrozen ? 'SIGSTOP' : 'SIGCONT');
    const watchdog = this.#watchdogs.get(host);
    if (watchdog) watchdog.isPaused = isFrozen;
  }

  get areWatchdogsArmed(): boolean {
    return [...this.#watchdogs.values()].every(({ isArmed }) => isArmed);
  }

  override hang(host: Host): Promise<void> {
    this.setFrozen(host, true);
    return super.hang(host);
  }

  /** Whether a host has completed its boot, and has not gone down since. */
  isUp(host: Host): boolean {
    return host.poweredOn && this.#up.has(host);
  }

  /** Resets a host as a person or a hardware watchdog would. */
  async pressReset(host: Host): Promise<void> {
    await this.powerOff(host);
    await pause(FIRMWARE_MS);
    await this.boot(host);
  }

  override async close(): Promise<void> {
    clearInterval(this.#timer);
    await super.close();
    for (const watchdog of this.#watchdogs.values()) watchdog.stop();
    for (const { name } of this.machines) await removeContainerCgroup(this.disks, name);
  }

  protected override async switchOn(host: Host, connect: () => Promise<void>): Promise<void> {
    const watchdog = this.hasWatchdogs ? this.#newWatchdog(host) : undefined;
    await super.switchOn(host, async () => {
      await watchdog?.install();
      await watchdog?.makeAdjustable();
      await connect();
    });
    this.#up.add(host);
  }

  /** Freezes the host first, so that none of its programs reacts to the loss of its links. */
  protected override switchOff(host: Host): Promise<void> {
    this.#up.delete(host);
    if (host.poweredOn) this.setFrozen(host, true);
    const off =
      this.#switchingOff.get(host) ?? super.switchOff(host).finally(() => this.#switchingOff.delete(host));
    this.#switchingOff.set(host, off);
    return off;
  }

  /** Its expiry ends the container, which then counts as having rebooted by itself. */
  #newWatchdog(host: Host): WatchdogDevice {
    this.#watchdogs.get(host)?.stop();
    const machine = {
      name: host.name,
      disk: join(this.shared, host.name),
      script: (text: string) => host.type(text),
    };
    const watchdog = new WatchdogDevice(machine, () => host.powerOff());
    this.#watchdogs.set(host, watchdog);
    return watchdog;
  }

  #clockOf(name: string): string {
    return join(this.disks.directory, name, 'upper/clock-offset');
  }

  #restartRebooted(): void {
    for (const host of this.#up) {
      if (host.poweredOn) continue;
      this.#up.delete(host);
      this.reboots.push({ machine: host.name, atMs: Date.now() });
      this.#reboot(host).catch(console.error);
    }
  }

  /** The BMC reports "on" throughout, unless the host is fenced meanwhile. */
  async #reboot(host: Host): Promise<void> {
    await this.network.disconnect(host);
    await pause(FIRMWARE_MS);
    if (this.bmcs.get(host)?.isOn) await this.boot(host);
  }
}
