import { printConfiguration, readConfiguration } from '@holdfast/formats';
import type { ImportResult } from '@holdfast/importers';
import { resourceValues, validateConfiguration } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { DUMMY, imported, noteOf } from './imported-pacemaker.ts';

/** Returns a primitive, or a template, for an agent given as `CLASS:[PROVIDER:]TYPE`. */
function resource(
  id: string,
  agent: string,
  params: Record<string, string> = {},
  element = 'primitive',
): string {
  const parts = agent.split(':');
  const provider = parts.length === 3 ? ` provider="${parts[1]}"` : '';
  const pairs = Object.entries(params).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  const block =
    pairs.length > 0 ? `<instance_attributes id="${id}-set">${pairs.join('')}</instance_attributes>` : '';
  return `<${element} id="${id}" class="${parts[0]}"${provider} type="${parts.at(-1)}">${block}</${element}>`;
}

const devicesOf = ({ configuration }: ImportResult) =>
  resourceValues(configuration, 'params')('disk', 'devices');
const WATCHDOG_OPTION = '<nvpair id="w" name="stonith-watchdog-timeout" value="-1"/>';

describe('SBD', () => {
  const plugin = resource('disk', 'stonith:external/sbd');

  test('external/sbd becomes fence_sbd with the disks of SBD_DEVICE, and sbd keeps the watchdog', () => {
    const result = imported(plugin, { sbd: 'SBD_DEVICE="/dev/a;/dev/b;"\n', options: WATCHDOG_OPTION });
    const text = printConfiguration(result.configuration);
    expect(text).toContain('stonith:fence_sbd');
    expect(text).not.toContain('watchdog');
    expect(devicesOf(result)).toBe('/dev/a,/dev/b');
    expect(result.machines).toEqual([{ name: 'n1' }, { name: 'n2' }]);
    expect(noteOf(result, 'primitive disk')).toMatch(
      /^changed: .*enable --now holdfast-sbd.*converted to fence_sbd/,
    );
    expect(noteOf(result, 'stonith-watchdog-timeout')).toMatch(/^dropped: sbd holds the watchdog/);
    expect(noteOf(result, 'fence device')).toBe('none');
  });

  test('the disks of the plugin take precedence, and its other parameters are dropped', () => {
    const params = { sbd_device: '/dev/own', crashdump: 'yes', pcmk_delay_max: '30' };
    const result = imported(resource('disk', 'stonith:external/sbd', params), { sbd: 'SBD_DEVICE=/dev/a' });
    const text = printConfiguration(result.configuration);
    expect(devicesOf(result)).toBe('/dev/own');
    expect(text).toContain('pcmk_delay_max=30');
    expect(text).not.toMatch(/sbd_device|crashdump/);
    expect(noteOf(result, 'primitive disk')).toContain('crashdump was dropped');
  });

  test('a template is converted together with its primitive', () => {
    const template = resource('pill', 'stonith:external/sbd', { sbd_device: '/dev/own' }, 'template');
    const result = imported(`${template}<primitive id="disk" template="pill"/>`);
    expect(result.configuration.templates[0]?.type).toBe('fence_sbd');
    expect(devicesOf(result)).toBe('/dev/own');
    expect(validateConfiguration(result.configuration).errors).toEqual([]);
  });

  test('fence_sbd keeps its disks, and unknown disks are reported', () => {
    const kept = imported(resource('disk', 'stonith:fence_sbd', { devices: '/dev/own' }), {
      sbd: 'SBD_DEVICE=/dev/a',
    });
    expect(devicesOf(kept)).toBe('/dev/own');
    expect(noteOf(imported(plugin, { sbd: 'SBD_DEVICE=$DISK' }), 'primitive disk')).toContain(
      'disks are unknown',
    );
  });

  test.each([
    ['SBD_DEVICE=/dev/a', 'kept'],
    ['SBD_STARTMODE=clean', 'kept'],
    ['SBD_WATCHDOG_DEV=/dev/watchdog1', 'kept'],
    ['SBD_WATCHDOG_DEV=/dev/null', 'changed'],
    ['SBD_PACEMAKER=no', 'kept'],
    ['SBD_PACEMAKER=yes', 'changed'],
    ['SBD_OPTS="-n node-Pc"', 'kept'],
    ['SBD_OPTS="-W -P"', 'changed'],
    ['SBD_DELAY_START=yes', 'dropped'],
    ['SBD_SYNC_RESOURCE_STARTUP=yes', 'dropped'],
  ])('with a poison-pill device, %s is %s', (sbd, outcome) => {
    expect(imported(plugin, { sbd }).notes.find(({ file }) => file === 'sbd')?.outcome).toBe(outcome);
  });

  test("without a poison-pill device, the daemon's watchdog replaces sbd", () => {
    const sbd =
      'SBD_WATCHDOG_DEV=/dev/null\nSBD_WATCHDOG_DEV=\nSBD_DEVICE="/dev/a"\nSBD_WATCHDOG_TIMEOUT=15\n';
    const result = imported(DUMMY, { sbd, options: WATCHDOG_OPTION });
    expect(printConfiguration(result.configuration)).toContain('fencing-watchdog-timeout=15s');
    expect(noteOf(result, 'SBD_DEVICE')).toMatch(/^dropped: .*sbd -d DEVICE dump/);
    expect(result.machines.map(({ watchdog }) => watchdog)).toEqual(['/dev/watchdog', '/dev/watchdog']);
  });
});

describe('the distributed lock manager', () => {
  const controld = resource('dlm', 'ocf:pacemaker:controld', { args: '-q 0' });
  const withDlm = (members: string, constraints = ''): ImportResult =>
    imported(`<clone id="locks"><group id="base">${controld}${members}</group></clone>${DUMMY}`, {
      constraints,
    });

  test('controld is converted, and the resources that use its locks stay', () => {
    const result = withDlm(
      resource('lockd', 'ocf:heartbeat:lvmlockd') +
        resource('volume', 'ocf:heartbeat:LVM-activate', { vg_access_mode: 'lvmlockd' }) +
        resource('files', 'ocf:heartbeat:Filesystem', { fstype: 'gfs2' }),
      '<rsc_order id="after" first="locks" then="web"/>',
    );
    const text = printConfiguration(result.configuration);
    expect(text).toContain('primitive dlm ocf:holdfast:dlm');
    expect(text).toContain('group base dlm lockd volume files');
    expect(text).not.toContain('args');
    expect(noteOf(result, 'primitive dlm')).toMatch(
      /^changed: .*under Pacemaker.*cluster name.*dropped: args$/,
    );
    const users = ['primitive lockd', 'primitive volume', 'primitive files'];
    for (const subject of ['clone locks', ...users, 'rsc_order after'])
      expect(noteOf(result, subject), subject).toBe('kept: unchanged');
  });

  test.each([
    ['ocf:ocfs2:o2cb', {}, 'dropped'],
    ['ocf:heartbeat:clvm', {}, 'dropped'],
    ['ocf:lvm2:cmirrord', {}, 'dropped'],
    ['ocf:heartbeat:Raid1', {}, 'dropped'],
    ['ocf:pacemaker:controld', { daemon: 'gfs_controld.pcmk' }, 'dropped'],
    ['ocf:heartbeat:Filesystem', { fstype: 'ocfs2' }, 'changed'],
    ['ocf:heartbeat:LVM-activate', { vg_access_mode: 'clvmd' }, 'changed'],
    ['ocf:heartbeat:lvmlockd', { with_cmirrord: 'true' }, 'changed'],
  ] as [string, Record<string, string>, string][])(
    '%s with %j needs Corosync and is %s',
    (agent, params, outcome) => {
      const note = noteOf(withDlm(resource('other', agent, params)), 'primitive other');
      expect(note).toMatch(new RegExp(`^${outcome}: .*requires Corosync`));
    },
  );

  test('an MD array on one node is kept', () => {
    const result = imported(`<clone id="locks">${controld}</clone>${resource('md', 'ocf:heartbeat:Raid1')}`);
    expect(noteOf(result, 'primitive md')).toBe('kept: unchanged');
  });

  test('a configuration that was not imported gets a warning that names the replacement', () => {
    const { errors, warnings } = validateConfiguration(
      readConfiguration('primitive dlm ocf:pacemaker:controld'),
    );
    expect(errors).toEqual([]);
    expect(warnings.map(({ problem }) => problem).join()).toContain('use ocf:holdfast:dlm');
  });
});
