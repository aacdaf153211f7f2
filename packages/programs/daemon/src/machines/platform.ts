import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MachineFacts } from '@holdfast/protocol';

/** Red Hat suggests 15 to 30 s for virtual machines, and Microsoft prescribes 30 s for Azure. */
const TOLERANCE_MS = { cloud: 30_000, hypervisor: 15_000 };

/** The files in sysfs that name a platform. Every user may read them. */
const FILES = [
  'class/dmi/id/sys_vendor',
  'class/dmi/id/product_name',
  'class/dmi/id/chassis_asset_tag',
  'class/dmi/id/bios_version',
  'hypervisor/type',
];

/** Each pattern matches the lines of those files. The clouds come first, because they also show their hypervisors. */
const PLATFORMS = [
  ['Microsoft Azure', 'cloud', /^7783-7084-3265-9085-8269-3286-77$/m],
  ['Amazon EC2', 'cloud', /^Amazon EC2$|\.amazon$/m],
  ['Google Compute Engine', 'cloud', /^Google Compute Engine$/m],
  ['Oracle Cloud', 'cloud', /^OracleCloud\.com$/m],
  ['Alibaba Cloud', 'cloud', /^Alibaba Cloud/m],
  ['DigitalOcean', 'cloud', /^DigitalOcean$/m],
  ['Hetzner Cloud', 'cloud', /^Hetzner\nvServer$/m],
  ['OpenStack', 'cloud', /^OpenStack /m],
  ['VMware', 'hypervisor', /^VMware/m],
  ['Hyper-V', 'hypervisor', /^Microsoft Corporation\nVirtual Machine$/m],
  ['Xen', 'hypervisor', /^xen$/im],
  ['VirtualBox', 'hypervisor', /^VirtualBox$/m],
  ['KVM', 'hypervisor', /^(?:QEMU|KVM|oVirt|AHV)\b/m],
] as const;

/** Recognizes a cloud or hypervisor from the firmware's tables. It never asks a metadata service. */
export function findPlatform(sysfs = '/sys'): Pick<MachineFacts, 'platform'> {
  const lines = FILES.map((file) => {
    try {
      return readFileSync(join(sysfs, file), 'utf8').trim();
    } catch {
      return '';
    }
  });
  return platformNamed(PLATFORMS.find(([, , pattern]) => pattern.test(lines.join('\n')))?.[0]);
}

/** Returns nothing for an unknown name, as a peer may send. */
export function platformNamed(wanted: unknown): Pick<MachineFacts, 'platform'> {
  const found = PLATFORMS.find(([name]) => name === wanted);
  return found ? { platform: { name: found[0], toleranceMs: TOLERANCE_MS[found[1]] } } : {};
}
