// @module-tag system

import { execFileSync, spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const source = (name: string) =>
  JSON.stringify(new URL(`../../src/spawner/${name}.ts`, import.meta.url).href);

/** Runs in a network namespace of its own, and prints the resources that are reported after each command. */
const SCRIPT = `
import { execSync } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { AddressWatcher } from ${source('address-watcher')};
import { createPidfdExitWatcher } from ${source('pidfd-exit-watcher')};
for (const name of ['a', 'b'])
  execSync('ip link add N type veth peer name N-port; ip link set N up; ip link set N-port up'.replaceAll('N', name + '0'));
execSync('for n in 1 2 3; do ip address add 10.0.0.$n/32 dev a0; done; ip address add fd00::1/64 dev b0 nodad');
execSync('for n in a0 b0; do ip address add fe80::1/64 dev $n nodad; done');
while (!networkInterfaces().a0 || !networkInterfaces().b0) await sleep(10);
const lost = [];
const events = createPidfdExitWatcher();
const watcher = new AddressWatcher({
  onNextChange: (callback) => events.onNextNetworkChange(callback),
  onLost: (resource) => lost.push(resource),
});
const addresses = { deleted: '10.0.0.1', unplugged: '10.0.0.2', stopped: '10.0.0.3', down: 'FD00:0::1', absent: '10.0.0.9' };
for (const [resource, address] of Object.entries(addresses)) watcher.watch(resource, [{ address }]);
watcher.watch('set', [{ address: '10.0.0.9' }, { address: 'fe80::1', nic: 'a0' }, { address: 'fe80::1', nic: 'b0' }]);
watcher.forget('stopped');
for (const command of ['address del 10.0.0.1/32 dev a0', 'link set a0-port down', 'link set b0 down']) {
  execSync('ip ' + command);
  while (lost.length === 0) await sleep(10);
  console.log(lost.splice(0).join());
}
process.exit(0);
`;

test.skipIf(spawnSync('unshare', ['-n', 'ip', 'link']).status !== 0)(
  'a deleted address, a lost carrier and a downed interface are each reported for their resource only',
  () => {
    const args = ['-n', process.execPath, '--input-type=module', '--eval', SCRIPT];
    expect(execFileSync('unshare', args, { encoding: 'utf8', timeout: 20_000 })).toBe(
      'deleted\nunplugged,set\ndown,set\n',
    );
  },
);
