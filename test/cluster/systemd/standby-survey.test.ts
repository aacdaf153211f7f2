// @module-tag soak
// @module-tag exclusive

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  installedMachinesSkipReason,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';
import { MOUNT_POINT, SURVEYED_SERVICES, type SurveyedService } from './surveyed-services.ts';
import { UnitPair } from './unit-pair.ts';

/*
 * Compares what the status says of a standby with what a client gets once the services have been sent there. Each round
 * prints its rows, from which docs/reference/readiness.md takes its counts.
 */

const reason = installedMachinesSkipReason();
if (reason) console.warn(`the survey of standby nodes: skipped, ${reason}`);

/** A change of the standby: the file that is saved before it, and a script that changes that as `$file`. */
type Drift = (service: SurveyedService) => { readonly file: string | undefined; readonly damage: string };

const DRIFTS: Readonly<Record<string, Drift>> = {
  'nothing but a backup copy': ({ file }) => ({ file, damage: 'cp $file $file.bak' }),
  'a missing program': ({ program }) => ({ file: program, damage: 'rm $file' }),
  'a broken configuration': ({ file, damage }) => ({ file, damage }),
  'a missing file that the configuration names': ({ named }) => ({ file: named, damage: 'rm $file' }),
  'a file that only root can read': ({ named, file }) => ({
    file: named ?? file,
    damage: 'chown root: $file; chmod 600 $file',
  }),
};

const CLASSES: Readonly<Record<string, (service: SurveyedService) => string | undefined>> = {
  units: ({ unit }) => `systemd:${unit}`,
  agents: ({ agent }) => agent,
};

/** A failed stop must not fence the standby, because the other services are still to be judged. */
const OPERATIONS =
  'op monitor interval=30s timeout=60s op start timeout=45s op stop timeout=90s on-fail=block';
const BASE = `primitive disk ocf:heartbeat:Filesystem params device=/mnt/shared/site directory=${MOUNT_POINT} \\
  fstype=none options=bind ${OPERATIONS}
primitive address ocf:heartbeat:IPaddr2 params ip=${VIRTUAL_IP} nic=eth2 ${OPERATIONS}
group service disk address
location home service inf: m1`;
/** How long a server may take to answer after its start. */
const ANSWER_MS = 20_000;

describe.skipIf(reason).each(Object.entries(CLASSES))(
  "Debian's %s",
  { timeout: 900_000 },
  (kind, agentOf) => {
    const services = SURVEYED_SERVICES.filter(agentOf);
    let pair: UnitPair;
    let m1: SystemdContainer;
    let m2: SystemdContainer;
    let round = 0;

    /** A changed timeout of the checks makes all of them run again, so that the round knows when they have. */
    const configure = () =>
      pair.load(
        services
          .map(
            (
              each,
            ) => `primitive ${each.unit} ${agentOf(each)} ${OPERATIONS} op validate-all timeout=${30 + round++}s
            colocation with-${each.unit} inf: ${each.unit} service
            order before-${each.unit} Mandatory: service ${each.unit}`,
          )
          .join('\n')
          .replace(/^ +/gm, ''),
      );
    const answers = ({ client }: SurveyedService) =>
      pair.network.run('sh', '-c', `ip=${VIRTUAL_IP}; ${client}`);
    /** A failed start may be repeated, or be followed by a stop that hangs, so the cluster need not come to rest. */
    const triedOn = ({ name }: SystemdContainer) =>
      until(`the starts on ${name}`, 180_000, async () => {
        const { resources, failures } = await pair.status();
        const isTried = (unit: string) =>
          resources.some(
            ({ id, nodes, role }) => id === unit && nodes.join() === name && role === 'Started',
          ) || failures.some(({ resource, node }) => resource === unit && node === name);
        const open = services.filter(({ unit }) => !isTried(unit));
        if (open.length > 0)
          throw new Error(`${open.map(({ unit }) => unit)} in ${JSON.stringify(failures)}`);
        return true;
      });

    async function serveOnM1(): Promise<void> {
      try {
        await triedOn(m1);
        for (const each of services)
          await until(`${each.unit} on m1`, ANSWER_MS, () => answers(each).then(() => true));
      } catch (error) {
        await pair.printJournals();
        throw error;
      }
    }

    async function checkAgain() {
      const isPending = async () =>
        JSON.stringify((await pair.status()).readiness ?? []).includes('first check');
      await configure();
      await until('the checks to begin', 60_000, isPending);
      await until('the checks to end', 300_000, async () => !(await isPending()));
      // The findings reach the status through the policy engine, a little after the rest.
      await pause(5000);
      return (await pair.status()).readiness ?? [];
    }

    beforeAll(async () => {
      pair = new UnitPair();
      [m1, m2] = pair.machines as [SystemdContainer, SystemdContainer];
      await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
      mkdirSync(join(pair.shared, 'site/www'), { recursive: true });
      writeFileSync(join(pair.shared, 'site/www/index.html'), 'shop\n');
      await pair.onBoth(`set -e; mkdir -p ${MOUNT_POINT}\n${services.map(({ setUp }) => setUp).join('\n')}`);
      await pair.load(BASE);
      await configure();
      await serveOnM1();
    }, 900_000);

    afterAll(() => pair.close());

    test.each(Object.entries(DRIFTS))(
      'with %s, the status is neither alarming nor promising in vain',
      async (name, drift) => {
        const drifted = services.flatMap((each) => (drift(each).file ? { ...each, ...drift(each) } : []));
        const onStandby = (script: (each: (typeof drifted)[number]) => string) =>
          m2.type(`set -e\n${drifted.map((each) => `file=${each.file}; ${script(each)}`).join('\n')}`);
        await onStandby(({ unit, damage }) => `cp -a $file /root/${unit}; ${damage}`);
        try {
          const findings = await checkAgain();
          await m1.type('holdfast configure node m1 attributes standby=on');
          await triedOn(m2);
          const rows = await Promise.all(
            services.map(async (each) => {
              const { state = 'ready', reason = '' } =
                findings.find(({ resource }) => resource === each.unit) ?? {};
              const answered = until(each.unit, ANSWER_MS, () => answers(each).then(() => true));
              const isDrifted = drifted.some(({ unit }) => unit === each.unit);
              return {
                unit: each.unit,
                isDrifted,
                state,
                isServed: await answered.catch(() => false),
                reason,
              };
            }),
          );
          for (const { unit, state, isServed, reason } of rows.filter(({ isDrifted }) => isDrifted))
            console.log(
              ['survey', kind, name, unit, state, isServed ? 'served' : 'down', reason].join(' | '),
            );
          const correct = rows.filter(({ isDrifted }) => !isDrifted || name.startsWith('nothing'));
          expect({
            falseAlarms: rows.filter(
              ({ state, isServed }) => isServed && ['unready', 'ahead'].includes(state),
            ),
            falsePromises: rows.filter(({ state, isServed }) => !isServed && state === 'ready'),
            downOnCorrectHost: correct.filter(({ isServed }) => !isServed),
            findingsOnCorrectHost: correct.filter(({ state }) => state !== 'ready'),
          }).toEqual({
            falseAlarms: [],
            falsePromises: [],
            downOnCorrectHost: [],
            findingsOnCorrectHost: [],
          });
        } finally {
          await onStandby(({ unit }) => `rm -f $file $file.bak; cp -a /root/${unit} $file`);
          // As a reinstallation would. The instances of PostgreSQL are generated only while its program exists.
          await m2.type('systemctl daemon-reload');
          await m1.type('holdfast configure node m1 attributes standby=off; holdfast resource cleanup; true');
          await serveOnM1();
        }
      },
    );
  },
);
