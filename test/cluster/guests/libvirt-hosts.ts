import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';

const EMULATOR = '/usr/bin/qemu-system-x86_64';
const BOOT_MARK = 0xff;
const COUNTER_LIMIT = 250;

/** The guest. It writes `BOOT_MARK` to the serial port, then one byte of a counter after each timer interrupt. */
const BOOT_CODE = [
  [0xfb], // sti
  [0xba, 0xf8, 0x03], // mov dx, 0x3f8
  [0xb0, BOOT_MARK, 0xee], // mov al, BOOT_MARK; out dx, al
  [0x31, 0xdb], // again: xor bx, bx
  [0xf4], // next: hlt
  [0x88, 0xd8, 0xee], // mov al, bl; out dx, al
  [0xfe, 0xc3], // inc bl
  [0x80, 0xfb, COUNTER_LIMIT], // cmp bl, COUNTER_LIMIT
  [0x72, 0xf5], // jb next
  [0xeb, 0xf1], // jmp again
].flat();

/** The points at which a migration can be held. The guest is on the target from `after migrate_to` on. */
export const STEPS = [
  'before migrate_to',
  'during migrate_to',
  'after migrate_to',
  'during migrate_from',
  'after migrate_from',
] as const;
export type Step = (typeof STEPS)[number];

/** Returns the reason why libvirt hosts cannot be simulated here, or undefined. */
export function libvirtSkipReason(): string | undefined {
  const missing = ['/usr/sbin/libvirtd', '/usr/bin/virsh', EMULATOR].find((each) => !existsSync(each));
  return namespacesSkipReason() ?? (missing && `${missing} is missing`);
}

/** Gives the hosts of a test their own libvirtd and one shared guest, and observes that guest from outside. */
export class LibvirtHosts {
  readonly definition: string;
  readonly #directory: string;

  constructor(parent: string) {
    const directory = join(parent, 'guest');
    this.#directory = directory;
    this.definition = join(directory, 'guest.xml');
    mkdirSync(directory);
    const disk = Buffer.alloc(1 << 20);
    disk.set(BOOT_CODE);
    disk.set([0x55, 0xaa], 510);
    writeFileSync(join(directory, 'disk'), disk);
    // Pages of zeros are not transferred, so this memory is what makes a throttled migration take seconds.
    writeFileSync(join(directory, 'ballast'), Buffer.alloc(8 << 20, 1));
    writeFileSync(join(directory, 'serial'), '');
    writeFileSync(this.definition, domainXml(directory));
  }

  /** Starts libvirtd on a host that has just booted. */
  async equip(machine: Machine): Promise<void> {
    const script = fileURLToPath(new URL('./start-libvirt.sh', import.meta.url));
    await machine.script('sh "$0" "$1"', script, this.#directory);
  }

  /**
   * Returns what the guest has written on all hosts, which append to one file. `breaks` counts the values that do not
   * follow the one before, as when two instances run at once.
   */
  observe(): { boots: number; breaks: number; ticks: number } {
    const bytes = readFileSync(join(this.#directory, 'serial'));
    let [boots, breaks, expected] = [0, 0, 0];
    for (const byte of bytes) {
      if (byte === BOOT_MARK) boots++;
      else if (byte !== expected) breaks++;
      expected = byte === BOOT_MARK ? 0 : (byte + 1) % COUNTER_LIMIT;
    }
    return { boots, breaks, ticks: bytes.length };
  }

  async awaitTicks(): Promise<void> {
    const { ticks } = this.observe();
    await until('the guest to count', 60_000, () => this.observe().ticks > ticks + 3);
  }

  /** Holds the next migration at a step until `release`. During `migrate_to`, the transfer is only slowed down. */
  holdAt(step: Step): void {
    rmSync(join(this.#directory, 'reached'), { force: true });
    writeFileSync(join(this.#directory, 'hold'), step);
  }

  get hasReachedStep(): boolean {
    return existsSync(join(this.#directory, 'reached'));
  }

  release(): void {
    rmSync(join(this.#directory, 'hold'), { force: true });
  }
}

/** The disk is shareable, so that no lock of QEMU hides a second instance. */
function domainXml(directory: string): string {
  return `<domain type="qemu" xmlns:qemu="http://libvirt.org/schemas/domain/qemu/1.0">
  <name>guest</name>
  <uuid>6f1c1d0e-5a55-4c3a-9d53-000000000001</uuid>
  <memory unit="MiB">16</memory>
  <os><type arch="x86_64" machine="pc">hvm</type></os>
  <devices>
    <emulator>${EMULATOR}</emulator>
    <disk type="file"><source file="${directory}/disk"/><target dev="hda" bus="ide"/><shareable/></disk>
    <serial type="file"><source path="${directory}/serial" append="on"/></serial>
    <controller type="usb" model="none"/>
    <memballoon model="none"/>
  </devices>
  <qemu:commandline>
    <qemu:arg value="-device"/>
    <qemu:arg value="loader,file=${directory}/ballast,addr=0x200000,force-raw=on"/>
  </qemu:commandline>
</domain>
`;
}
