import { expect, test } from 'vitest';
import { traitsByMetadata, traitsWithUnfencing } from '../src/fence-agent-traits.ts';

test.each([
  ['off on', undefined, 'fabric'],
  ['off on reboot', 'off', 'fabric'],
  ['off on reboot', undefined, 'power'],
])('with provides=unfencing, the actions "%s" and the reboot action %s mean %s', (names, reboot, effect) => {
  const actions = names.split(' ').map((name) => ({ name, automatic: false, onTarget: false }));
  const traits = traitsWithUnfencing(traitsByMetadata('fence_own', actions, []), reboot);
  expect(traits).toMatchObject({ effect, switchesOn: effect === 'power' });
});
