import type { Symptom } from './cell-run.ts';
import { type Cell, nameOf } from './table.ts';

export type Driver = 'simulated' | 'real';

/** A defect of the product, and the cells that fail because of it. */
export interface Cause {
  readonly description: string;
  /**
   * Lines of `SETUPS/CONDITIONS/PLACES/EVENTS SYMPTOMS`. Each part lists alternatives with commas, or is `*`. Every such
   * cell must show every such symptom, unless the symptom ends in `?` because it depends on a race.
   */
  readonly cells: readonly string[];
  /** Further lines that hold for one driver only. */
  readonly only?: Readonly<Partial<Record<Driver, readonly string[]>>>;
}

const DISKS = 'read-only-disk,hanging-disk';
const THREE = 'three-devices,three-watchdogs';

/** Delete a cause when it is fixed, and its entry in docs/known-issues.md. */
export const CAUSES: Readonly<Record<string, Cause>> = {
  'stalled-voter-counts': {
    description:
      'A node that answers heartbeats but stores nothing counts as a voter when a healthy one leaves, so nothing commits again.',
    cells: [`${THREE}/${DISKS},small-mtu/idle/restart,reboot down`],
  },
  'stalled-peer-no-tie': {
    description:
      'Beside a peer that answers heartbeats but stores nothing, a node of a pair that has lost its leader neither elects one nor breaks the tie.',
    cells: [
      `two-devices/${DISKS}/*/pause,new-guarantee down`,
      `two-s3/${DISKS}/*/reboot down`,
      `two-s3/${DISKS}/idle/restart,pause,new-guarantee down`,
      `two-s3/${DISKS}/active,idle/restart,pause,new-guarantee reset`,
    ],
  },
  'turn-beside-stalled-peer': {
    description:
      'After a daemon with a stalled disk has exited to give way, its healthy peer waits a whole turn of 92 s before it fences.',
    cells: [`two-devices/${DISKS}/leader,active/change,standby down`],
  },
  'removed-node-keeps-address': {
    description:
      'A removed node that boots without contact starts the address, and its daemon then exits without stopping it.',
    cells: ['*/removed/*/reboot,new-guarantee address-twice'],
  },
  'late-s3-claim': {
    description:
      'The winner of the S3 tiebreaker stops its own services first if it has the second turn or the store is slow.',
    cells: [
      `two-s3/none,${DISKS},small-mtu,lossy-path,slow-store,wrong-clock/active/own-loss stopped`,
      `two-s3/${DISKS}/active/change,standby stopped`,
      'two-s3/one-way-path,removed/active/* stopped',
      'two-s3/slow-store/leader,active/peer-loss stopped',
      'two-s3/slow-store/idle/own-loss stopped',
    ],
  },
  'old-guarantee': {
    description:
      'A node that has not learned that a resource became exclusive starts a second instance when it has no leader.',
    cells: [
      '*/off/*/new-guarantee twice stopped',
      '*/removed/*/new-guarantee twice',
      `${THREE},five/${DISKS}/leader,idle/new-guarantee twice`,
      `two-witness/${DISKS}/idle/new-guarantee twice`,
      `two-witness,${THREE},five/small-mtu/idle/new-guarantee twice`,
      'two-devices/one-way-path/leader,idle/new-guarantee twice',
      'two-s3/one-way-path/active,idle/new-guarantee twice',
    ],
  },
  'stalled-streams': {
    description:
      'A node whose streams stall while its datagrams pass keeps its leadership and its resources, and is not fenced, so every action that involves it waits for ever.',
    cells: [
      'two-devices,two-s3/small-mtu/*/pause,change,new-guarantee down',
      'two-devices,two-s3/small-mtu/leader,active/standby down',
      'two-s3/small-mtu/leader/restart down',
      'two-s3/small-mtu/active,idle/restart reset',
      `two-witness,${THREE},five/small-mtu/leader,active/restart,reboot,pause,change,new-guarantee,standby down`,
      // What follows a pause depends on the winner of the election.
      `two-witness,${THREE},five/small-mtu/*/pause,new-guarantee address-down?`,
      `two-witness,${THREE},five/small-mtu/idle/pause,new-guarantee down?`,
      'two-witness/small-mtu/idle/restart,reboot,change down',
      'five/small-mtu/leader,active/peer-loss down',
      'three-watchdogs/small-mtu/leader/restart reset',
    ],
    only: {
      simulated: [
        'two-witness/small-mtu/idle/restart address-down',
        `${THREE},five/small-mtu/idle/change down`,
        // The simulated status suggests a cleanup, and the real one no command.
        'three-devices/small-mtu/idle/peer-loss bad-advice',
      ],
      real: [
        // The peer takes the address over if the restart outlasts the detection timeout. A simulated one never does.
        'two-witness/small-mtu/idle/restart address-down?',
        // Small packets pass, so the probe of the new service can get through in the end.
        `${THREE},five/small-mtu/idle/change down?`,
      ],
    },
  },
  'failed-fencing-blocks-all': {
    description: 'While a lost node cannot be fenced, services that it never held are not restarted either.',
    cells: [
      'two-witness/dead-device/idle/own-loss down',
      'three-devices,five/dead-device/leader,idle/own-loss down',
    ],
  },
  'stalled-node-unnamed': {
    description:
      'Without a leader, the status does not name the node that stores nothing, and may suggest a confirmation that such a node refuses.',
    cells: [
      `two-devices,two-unfenced/${DISKS}/*/reboot unexplained`,
      `two-devices,two-unfenced/${DISKS}/active,idle/restart unexplained`,
      `two-unfenced/${DISKS}/*/pause,new-guarantee unexplained`,
      'two-unfenced/small-mtu/leader/restart,reboot,pause,new-guarantee unexplained',
      `two-witness/${DISKS}/*/peer-loss unexplained`,
      `three-devices/${DISKS}/leader,active/peer-loss unexplained`,
      `two-devices,two-unfenced/${DISKS}/*/peer-loss bad-advice`,
    ],
  },
  'address-taken-beside-leader': {
    description:
      'A node that does not hear the holder of a failed address takes it over although there is a leader, which then stops it again.',
    cells: [`two-witness,${THREE},five/one-way-path/*/restart,reboot,new-guarantee address-stopped?`],
  },
  'takeover-undone': {
    description:
      'A node takes over the address of a crashed follower before the leader counts that one as silent. The leader sees two instances, and stops the new one.',
    cells: [],
    only: {
      real: [
        `${THREE},five/*/leader,idle/peer-loss address-stopped?`,
        `${THREE},five/*/active/own-loss address-stopped?`,
        `${THREE},five/removed/active/* address-stopped?`,
      ],
    },
  },
};

export interface ExpectedSymptom {
  readonly cause: string;
  readonly symptom: Symptom;
  readonly isRace: boolean;
}

/** Returns the causes that a driver shows, each with all the lines that hold for it. */
export function causesFor(driver: Driver, causes = CAUSES): Record<string, Cause> {
  const entries = Object.entries(causes).flatMap(([name, { description, cells, only }]) => {
    const lines = [...cells, ...(only?.[driver] ?? [])];
    return lines.length > 0 ? [[name, { description, cells: lines }] as const] : [];
  });
  return Object.fromEntries(entries);
}

export function matches(pattern: string, cell: Cell): boolean {
  const values = nameOf(cell).split('/');
  return pattern.split('/').every((part, at) => part === '*' || part.split(',').includes(values[at] ?? ''));
}

export function expectedSymptomsOf(cell: Cell, causes: typeof CAUSES): ExpectedSymptom[] {
  return Object.entries(causes).flatMap(([cause, { cells }]) =>
    cells.flatMap((line) => {
      const [pattern = '', ...words] = line.split(' ');
      if (!matches(pattern, cell)) return [];
      return words.map((word) => ({
        cause,
        symptom: word.replace('?', '') as Symptom,
        isRace: word.endsWith('?'),
      }));
    }),
  );
}

/** Returns the differences between the symptoms of a cell and the expected ones, in either direction. */
export function surprisesOf(
  cell: Cell,
  symptoms: ReadonlyMap<Symptom, string>,
  causes: typeof CAUSES,
): string[] {
  const expected = expectedSymptomsOf(cell, causes);
  const added = [...symptoms].filter(([symptom]) => !expected.some((each) => each.symptom === symptom));
  const gone = expected.filter(({ symptom, isRace }) => !isRace && !symptoms.has(symptom));
  return [
    ...added.map(([symptom, text]) => `${symptom}: ${text}`),
    ...gone.map(({ symptom, cause }) => `${symptom} is expected because of "${cause}", but did not occur`),
  ];
}
