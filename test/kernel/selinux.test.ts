// @module-tag kernel

import { expect } from 'vitest';
import {
  enforcingGuests,
  fencingRequests,
  guests,
  putFile,
  run,
  runClient,
  scenario,
  snapshot,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import { BEACON, installBeacon, watchBeacon } from './beacon.ts';
import {
  addFenceDevices,
  formCluster,
  loadConfiguration,
  NODES,
  type Node,
  runOnNodes,
  waitForStart,
} from './cluster.ts';

const ADDRESS = '10.77.0.100';
const DOMAIN = 'unconfined_execmem_t';
const NODE_BINARY = '/usr/lib/holdfast/node_modules/node/bin/node';

const WEB_UNIT = '[Service]\nExecStart=/bin/busybox httpd -f -p 8080 -h /etc\n';

/**
 * An agent that runs on Node.js, a shell agent that starts a process, and a systemd unit. They start one after another,
 * because the unit's start reloads systemd, which under SELinux occupies an emulated CPU for many seconds.
 */
const RESOURCES = `op_defaults timeout=300s
primitive address ocf:holdfast:vip params ip=${ADDRESS}
primitive web systemd:web
${BEACON}
colocation web-with-beacon inf: web beacon
colocation address-with-beacon inf: address beacon
order in-turn Mandatory: beacon address web`;

/** The context that the policy gives root after a login. */
const AS_ROOT_LOGIN =
  'systemd-run --quiet --wait -p StandardOutput=file:/root/output ' +
  '-p SELinuxContext=unconfined_u:unconfined_r:unconfined_t:s0 /bin/bash -c';

function enforcingCluster(): Promise<void> {
  return snapshot('selinux', async () => {
    await enforcingGuests();
    await installBeacon(NODES);
    for (const node of NODES) await putFile(node, '/etc/systemd/system/web.service', WEB_UNIT);
    await formCluster();
    await addFenceDevices();
    await loadConfiguration(RESOURCES);
    for (const resource of ['beacon', 'web', 'address']) await waitForStart('node1', resource, 'node2');
  });
}

async function waitForService(node: Node): Promise<void> {
  await waitFor(`${node} serves the address`, async () => {
    const { output } = await runClient('curl', [
      '-s',
      '-m',
      '5',
      '--noproxy',
      '*',
      `${ADDRESS}:8080/hostname`,
    ]);
    return output.trim() === node;
  });
}

async function selinuxFindings(node: Node): Promise<string[]> {
  const { output } = await tryRun(node, 'holdfast cluster check --json --timeout 120');
  const { findings } = JSON.parse(output) as { findings: Record<string, string>[] };
  return findings
    .filter(({ subject }) => subject === 'selinux')
    .map(({ level, text }) => `${level}: ${text}`);
}

scenario('resources fail over while SELinux is enforcing', async () => {
  await enforcingCluster();
  const senders = watchBeacon();
  expect(await runOnNodes('getenforce')).toEqual(['Enforcing\n', 'Enforcing\n']);
  await waitForService('node2');
  await waitFor('the beacon is received from node2', () => senders().includes('node2'));
  const processes = '$(systemctl show --value -p MainPID holdfastd) $(< /run/beacon.pid)';
  const contexts = await run('node2', `ps -o label= ${processes}`);
  expect(contexts.match(/\w+_t\b/g)).toEqual([DOMAIN, DOMAIN]);
  expect(await selinuxFindings('node1')).toEqual(['good: the daemon is unconfined on node1, node2']);
  expect(await run('node1', `${AS_ROOT_LOGIN} 'id -Z; holdfast status'; cat /root/output`)).toMatch(
    /:unconfined_t:.*2 of 2 nodes online/s,
  );
  const denials = `journalctl -q -b -o cat | grep 'avc: *denied.*${DOMAIN}' || true`;
  expect(await run('node2', denials)).toBe('');

  await guests.powerOff(guests.machine('node2'));
  await waitForService('node1');
  await waitFor('the beacon is received from node1', () => senders().includes('node1'));

  expect(fencingRequests()).toEqual(['node2 off', 'node2 on']);
  expect(senders()).toEqual(['node2', 'node1']);
  await run('node1', 'systemctl stop holdfastd');
  const remains = `systemctl is-active web; ip -o address show to ${ADDRESS}; ls /run | grep beacon`;
  expect((await tryRun('node1', remains)).output).toBe('inactive\n');
  expect(await run('node1', denials)).toBe('');
});

scenario('a daemon without its label explains why it cannot start, or is reported as confined', async () => {
  await enforcingCluster();
  await run('node1', `systemctl stop holdfastd; chcon -t bin_t ${NODE_BINARY}; systemctl start holdfastd`);
  await waitFor(
    'the daemon has failed',
    async () => (await tryRun('node1', 'systemctl is-failed holdfastd')).code === 0,
  );
  expect(await run('node1', 'journalctl -q -b -o cat -u holdfastd | tail')).toContain(
    'is denied executable memory',
  );

  await run('node1', 'setsebool allow_execmem on; systemctl start holdfastd');
  await run('node2', 'holdfast status --wait node1=online --within 240 --timeout 240');
  expect(await selinuxFindings('node2')).toEqual([
    'problem: the daemon of node1 is confined to the domain initrc_t, so agents and services can fail',
  ]);
});
