// @module-tag kernel

import { setTimeout as sleep } from 'node:timers/promises';
import { type StatusReport, warningsOf } from '@holdfast/protocol';
import { expect } from 'vitest';
/** Runs examples/drbd-mariadb with the unchanged agent and fence handler, while a client inserts rows. */
import {
  fencingRequests,
  guests,
  progress,
  putFile,
  run,
  scenario,
  setFencingDelay,
  setLink,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import { type Node, waitForStart } from './cluster.ts';
import { drbdCluster, hasFencingConstraint, waitForDrbd, waitForReplication } from './drbd-cluster.ts';
import { RowWriter } from './drbd-writer.ts';

/** Matches /proc/drbd on a primary that has no peer and has not suspended I/O. */
const SERVES_ALONE = /ro:Primary\/Unknown ds:UpToDate\/\w+ C r/;
/** Matches /proc/drbd on a primary that has not suspended I/O. */
const SERVES = /ro:Primary\/\w+ ds:UpToDate\/\w+ C r/;
/** The default timeout of 10 s is too short for a guest that is busy with a failover. */
const STATUS_COMMAND = 'holdfast status --json --timeout 120 2> /dev/null';

function fencedNodes(): string[] {
  return [...new Set(fencingRequests().map((request) => request.replace(/ .*/, '')))];
}

function waitForReport(
  node: Node,
  what: string,
  holds: (status: StatusReport) => boolean,
): Promise<StatusReport> {
  return waitFor(`the status of ${node} shows ${what}`, async () => {
    const status = JSON.parse(await run(node, STATUS_COMMAND)) as StatusReport;
    return holds(status) ? status : undefined;
  });
}

function drbdCodes(status: StatusReport): string[] {
  return warningsOf(status)
    .map(({ code }) => code)
    .filter((code) => code.startsWith('DRBD_'));
}

/** Returns the resources that the loss of a node would stop, or undefined while there is no forecast. */
function lostWith(node: Node, { forecast }: StatusReport): string[] | undefined {
  return forecast?.find(({ member }) => member === node)?.stops.map(({ resource }) => resource);
}

scenario('DRBD: a standby of the primary moves the database', async () => {
  const { primary, secondary } = await drbdCluster();
  const writer = await RowWriter.start();
  const output = await run(primary, `holdfast node standby ${primary} --yes --timeout 120`);
  expect(output).not.toContain('no DRBD secondary');
  await waitForStart(secondary, 'drbd-address', secondary);
  await waitForDrbd(secondary, SERVES_ALONE);
  await writer.expectNoLoss();
  expect(fencedNodes()).toEqual([]);
});

scenario('DRBD: a reboot of the primary moves the database', async () => {
  const { primary, secondary } = await drbdCluster();
  const writer = await RowWriter.start();
  // The guest may close the connection before the command returns.
  await tryRun(primary, 'reboot', 30);
  await waitForStart(secondary, 'drbd-address', secondary);
  await waitForDrbd(secondary, SERVES);
  await writer.expectNoLoss();
  expect(fencedNodes()).toEqual([]);
});

for (const role of ['primary', 'secondary'] as const) {
  for (const seconds of [0, 15]) {
    scenario(`DRBD: the ${role} loses power, and fencing takes ${seconds} s`, async () => {
      const nodes = await drbdCluster();
      const victim = nodes[role];
      const survivor = role === 'primary' ? nodes.secondary : nodes.primary;
      await setFencingDelay(seconds);
      const writer = await RowWriter.start();
      await guests.powerOff(guests.machine(victim));
      await waitForDrbd(survivor, SERVES_ALONE);
      await waitForStart(survivor, 'drbd-address', survivor);
      await writer.expectNoLoss();
      expect(fencedNodes()).toEqual([victim]);
      expect(await hasFencingConstraint(survivor)).toBe(true);
    });
  }
}

scenario('DRBD: while the replication link is cut, the primary is not safe to lose', async () => {
  const { primary, secondary } = await drbdCluster();
  const writer = await RowWriter.start();
  await setLink(secondary, 'replication', 'down');
  await waitForDrbd(primary, SERVES_ALONE);
  await writer.waitForWrite();
  expect(await hasFencingConstraint(primary)).toBe(true);
  const cut = await waitForReport(
    secondary,
    'the disconnection and a forecast',
    (status) => drbdCodes(status).includes('DRBD_DISCONNECTED') && status.forecast !== undefined,
  );
  expect(lostWith(primary, cut)).toContain('drbd-disk');
  expect(await run(primary, `holdfast node standby ${primary} --dry-run --timeout 120`)).toContain(
    `no DRBD secondary of drbd-disk can take over from ${primary}`,
  );

  // The resynchronization would otherwise be over before the status can be read.
  await run(primary, 'drbdadm pause-sync r0');
  await setLink(secondary, 'replication', 'up');
  await waitForReport(primary, 'the resynchronization', (status) =>
    drbdCodes(status).includes('DRBD_RESYNCING'),
  );
  await run(primary, 'drbdadm resume-sync r0');
  await waitForReplication(primary);
  await waitForReport(
    primary,
    'that the primary is safe to lose',
    (status) => drbdCodes(status).length === 0 && lostWith(primary, status)?.length === 0,
  );
  await writer.expectNoLoss();
  expect(fencedNodes()).toEqual([]);
});

scenario('DRBD: if fencing fails, I/O is reported as suspended until an operator confirms', async () => {
  const { primary, secondary } = await drbdCluster();
  await putFile(primary, '/usr/sbin/fence_lab', '#!/bin/sh\nexit 1\n', '755');
  const writer = await RowWriter.start();
  await guests.powerOff(guests.machine(secondary));
  await waitForReport(
    primary,
    'suspended I/O without a leader',
    (status) => status.leader === null && drbdCodes(status).includes('DRBD_SUSPENDED'),
  );
  const rows = writer.acknowledgedRows;
  expect(await tryRun(primary, 'holdfast status --simple')).toEqual({
    code: 2,
    output: expect.stringContaining('I/O is suspended on drbd-disk'),
  });
  expect(await run(primary, 'holdfast metrics')).toContain('holdfast_resource_up{resource="drbd-disk"} 0');
  progress('waiting longer than the handler would with its default timeouts');
  await sleep(130_000);
  expect(writer.acknowledgedRows).toBe(rows);

  await run(primary, `holdfast node confirm ${secondary} --powered-off --reason test --timeout 120`);
  await waitForDrbd(primary, SERVES_ALONE);
  await writer.expectNoLoss();
  await waitForReport(
    primary,
    'that I/O has resumed',
    (status) => drbdCodes(status).join() === 'DRBD_DISCONNECTED',
  );
});
