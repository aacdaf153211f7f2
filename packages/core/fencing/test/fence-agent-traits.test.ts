import { parseCib } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { fenceDevices, traitsByMetadata } from '../src/index.ts';

test('fence_aws_vpc_net is a fabric agent, although its metadata is that of a power agent', () => {
  const actions = ['on', 'off', 'reboot'].map((name) => ({ name, automatic: false, onTarget: false }));
  expect(traitsByMetadata('fence_aws_vpc_net', actions, [])).toMatchObject({
    effect: 'fabric',
    reboots: false,
    switchesOn: false,
    unfences: true,
  });
});

test.each([
  ['fence_own', 'off on', {}, 'fabric'],
  ['fence_own', 'off on reboot', { pcmk_reboot_action: 'off' }, 'fabric'],
  ['fence_own', 'off on reboot', {}, 'fabric'],
  ['fence_aws_vpc_net', 'off on reboot', {}, 'fabric'],
  ['fence_azure_arm', 'off on reboot', { network_fencing: '1' }, 'fabric'],
  ['fence_azure_arm', 'off on reboot', {}, 'power'],
  ['fence_aws', 'off on reboot', {}, 'power'],
  ['fence_ipmilan', 'off on reboot', {}, 'power'],
  ['fence_ipmilan', 'off on reboot', { pcmk_reboot_action: 'off' }, 'fabric'],
  ['fence_sbd', 'off on reboot', {}, 'power'],
  ['fence_virsh', 'off on reboot', {}, 'power'],
])('with provides=unfencing, %s with the actions "%s" and %j means %s', (agent, names, given, effect) => {
  const pairs = Object.entries(given).map(
    ([name, value]) => `<nvpair id="p" name="${name}" value="${value}"/>`,
  );
  const { configuration } = parseCib(`<cib><configuration><crm_config/><nodes/><resources>
    <primitive id="device" class="stonith" type="${agent}">
      <instance_attributes id="i">${pairs.join('')}</instance_attributes>
      <meta_attributes id="m"><nvpair id="u" name="provides" value="unfencing"/></meta_attributes>
    </primitive></resources><constraints/></configuration><status/></cib>`);
  const actions = names.split(' ').map((name) => ({ name, automatic: false, onTarget: false }));
  const [device] = fenceDevices(configuration, { traitsOf: () => traitsByMetadata(agent, actions, []) });
  expect(device?.traits).toMatchObject({ effect, switchesOn: effect === 'power' });
});
