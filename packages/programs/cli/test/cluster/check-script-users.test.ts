import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { checkScriptUsers, isUpgradeAhead } from '../../src/cluster/check-script-users.ts';

const configuration = readConfiguration(`
rsc_template app ocf:holdfast:service params user=app
primitive affected @app params command=serve ready_command=check
primitive decided @app params command=serve ready_command=check ready_user=root
primitive as-root ocf:holdfast:service params command=serve ready_command=check
primitive unit systemd:app params ready_command=check
primitive check ocf:holdfast:track-script params name=a command=/srv/check
primitive imported ocf:holdfast:track-script params name=b command=/srv/check secure=false
primitive quiet ocf:holdfast:tracker params attribute=a
alert program /srv/alert
alert chat slack to https://hooks.example.com/x`);

test('the scripts that an upgrade may stop are named until the last node is upgraded', () => {
  expect(checkScriptUsers(configuration).map(({ text }) => text)).toEqual([
    expect.stringContaining('of affected runs as app'),
    expect.stringContaining('as-root fails if root would run'),
    expect.stringContaining('of unit runs as the user of its unit'),
    expect.stringContaining('unit fails if root would run'),
    expect.stringContaining('check ignores a root script'),
    expect.stringContaining('the alert program fails'),
  ]);
  expect([['0.14.0', '0.13.0'], ['0.14.0']].map(isUpgradeAhead)).toEqual([true, false]);
});
