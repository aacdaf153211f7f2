import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findPlatform } from '../../src/machines/platform.ts';

const HYPER_V = { sys_vendor: 'Microsoft Corporation', product_name: 'Virtual Machine' };

test.each([
  [{ ...HYPER_V, chassis_asset_tag: '7783-7084-3265-9085-8269-3286-77' }, 'Microsoft Azure'],
  [HYPER_V, 'Hyper-V'],
  [{ sys_vendor: 'Xen', product_name: 'HVM domU', bios_version: '4.11.amazon' }, 'Amazon EC2'],
  [{ sys_vendor: 'QEMU', product_name: 'Standard PC (Q35 + ICH9, 2009)' }, 'KVM'],
  [{ sys_vendor: 'VMware, Inc.' }, 'VMware'],
  [{ sys_vendor: 'Dell Inc.', product_name: 'PowerEdge R650' }, undefined],
  [{}, undefined],
])('the firmware %o names %s', (files, name) => {
  const sysfs = mkdtempSync(join(tmpdir(), 'holdfast-sysfs-'));
  onTestFinished(() => rmSync(sysfs, { recursive: true }));
  mkdirSync(join(sysfs, 'class/dmi/id'), { recursive: true });
  for (const [file, text] of Object.entries(files))
    writeFileSync(join(sysfs, 'class/dmi/id', file), `${text}\n`);
  expect(findPlatform(sysfs).platform?.name).toBe(name);
});
