// Assigns the test files to `npm test` and to the scripts `test:system`, `test:soak` and `test:kernel`. A path that ends
// in a slash stands for all test files below it.

/** Packages that use no clock, environment or socket. */
const PURE = [
  'consensus',
  'dlm',
  'fencing',
  'formats',
  'importers',
  'membership',
  'model',
  'node',
  'policy-engine',
  'protocol',
  'simulate',
  'transition',
].map((name) => `packages/${name}/`);

/** Tests that change no global state. Sharing a process saves importing the source again for each file. */
const STATELESS = [...PURE, 'test/structure/', 'test/conformance/scheduler/'];

/** Tests outside test/cluster that wait for real programs or generate many cases. They are too slow for `npm test`. */
const SLOW = [
  'resource-agents/',
  'packages/executor/test/agents/',
  'packages/executor/test/fencing/',
  'packages/executor/test/spawner/spawner-client.test.ts',
  'packages/consensus/test/two-voters.test.ts',
  'packages/consensus/test/random-network.test.ts',
  'packages/node/test/chaos.test.ts',
  'packages/node/test/large-change.test.ts',
  'packages/node/test/ownership.test.ts',
  'packages/observe/test/early-warning/early-warning-monitor.test.ts',
  'packages/policy-engine/test/bad-input.test.ts',
  'packages/store/test/store-damage.test.ts',
  'packages/store/test/kill-writer.test.ts',
  'packages/transport/test/hostile-bytes.test.ts',
  'packages/transport/test/links.test.ts',
  'packages/transport/test/memory.test.ts',
  'test/conformance/scheduler/batch.test.ts',
  'test/conformance/scheduler/defer-moves-until-fenced.test.ts',
  'test/conformance/scheduler/determinism.test.ts',
  'test/conformance/scheduler/exercised/',
  'test/conformance/scheduler/explanation.test.ts',
  'test/conformance/scheduler/modes.test.ts',
  'test/conformance/scheduler/playback.test.ts',
  'test/conformance/scheduler/properties.test.ts',
  'test/conformance/typed-words/',
];

const MUTATIONS = 'test/simulation/mutations.test.ts';
const SEEDS = 'test/simulation/seeds.test.ts';

/** Database clusters that take five minutes each even without HOLDFAST_EVENTS. They run only in `test:soak`. */
const SLOWEST_DATABASES = [
  'test/cluster/replicated-databases-mariadb.test.ts',
  'test/cluster/replicated-databases-others.test.ts',
  'test/cluster/examples-databases.test.ts',
];

/** Clusters with podman, libvirt or booth, which take up to a quarter of an hour each. They run only in `test:soak`. */
const GUESTS_AND_SITES = [
  'test/cluster/containers.test.ts',
  'test/cluster/two-sites.test.ts',
  'test/cluster/virtual-machines.test.ts',
];

/** The real clusters of `npm test`: a failover with fencing, a clean shutdown and a daemon restart. They need no root. */
const FIRST_CLUSTERS = [
  'test/cluster/tour.test.ts',
  'test/cluster/clean-stop.test.ts',
  'test/cluster/daemon-restart.test.ts',
];

/** Clusters that need the host for themselves: they load all CPUs, tolerate no stall, or build and install the package. */
const EXCLUSIVE = [
  'test/cluster/ansible-role.test.ts',
  'test/cluster/copied-machine.test.ts',
  'test/cluster/installed.test.ts',
  'test/cluster/lost-leader.test.ts',
  'test/cluster/moving-from-pacemaker.test.ts',
  'test/cluster/package.test.ts',
];

/** Clusters under random faults. */
const RANDOM_CLUSTERS = [
  'test/cluster/random-databases.test.ts',
  'test/cluster/random-faults.test.ts',
  'test/cluster/random-operations.test.ts',
  'test/cluster/restarted-switch.test.ts',
];

/** Clusters that skip some or all of their cases unless HOLDFAST_EVENTS is `all`. */
const LONG_CLUSTERS = [
  'test/cluster/ansible-modules.test.ts',
  'test/cluster/ansible-role.test.ts',
  'test/cluster/database-commands.test.ts',
  'test/cluster/drain-reboots.test.ts',
  'test/cluster/examples.test.ts',
  'test/cluster/mariadb-acknowledged.test.ts',
  'test/cluster/mariadb-backup.test.ts',
  'test/cluster/mariadb-failures.test.ts',
  'test/cluster/mariadb-recovery.test.ts',
  'test/cluster/mongodb.test.ts',
  'test/cluster/non-voters.test.ts',
  'test/cluster/pool.test.ts',
  'test/cluster/postgres-connections.test.ts',
  'test/cluster/postgres-failures.test.ts',
  'test/cluster/postgres-operations.test.ts',
  'test/cluster/postgres-settings.test.ts',
  'test/cluster/renamed-database.test.ts',
  'test/cluster/replicated-databases.test.ts',
  'test/cluster/replicated-databases-all-machines.test.ts',
  ...SLOWEST_DATABASES,
  'test/cluster/replicated-databases-watchdog.test.ts',
  'test/cluster/hung-probes.test.ts',
  'test/cluster/two-machines-short-partition.test.ts',
];

/** The slowest files. Starting them first keeps all workers busy to the end; CPU-bound and waiting ones alternate. */
export const LONGEST = [
  SEEDS,
  MUTATIONS,
  'resource-agents/test/postgres-failover.test.ts',
  'resource-agents/test/postgres-operations.test.ts',
  'packages/executor/test/agents/prestarted-agents.test.ts',
  'test/cluster/two-machines-fence-device.test.ts',
  'test/cluster/replicated-databases.test.ts',
  'test/cluster/two-machines-witness.test.ts',
  'test/cluster/two-machines-object.test.ts',
  ...SLOWEST_DATABASES,
  'test/cluster/two-machines-no-fencing.test.ts',
  'test/cluster/mongodb.test.ts',
  'test/cluster/random-databases.test.ts',
  'test/cluster/keepalived.test.ts',
  'test/cluster/examples-others.test.ts',
  'test/cluster/examples-pairs.test.ts',
  'test/cluster/redis-outage.test.ts',
  'test/cluster/changes-while-running.test.ts',
  'test/cluster/random-faults.test.ts',
  'test/cluster/incident-history.test.ts',
  'test/cluster/large-change.test.ts',
  'test/cluster/mixed-versions.test.ts',
  'test/cluster/failures.test.ts',
  'test/cluster/npm-packages.test.ts',
];

/** Returns the phases of each tier, in order. `seed` is the first seed of the soak tests; the others use fixed seeds. */
export function testTiers(seed) {
  return {
    quick: [
      {
        name: 'pure packages and structure',
        paths: STATELESS,
        exclude: SLOW,
        workers: 2,
        sharesProcess: true,
      },
      {
        name: 'other packages, conformance and simulation',
        paths: ['packages/', 'test/conformance/', MUTATIONS, SEEDS],
        exclude: [...STATELESS, ...SLOW],
        workers: 3,
        env: { HOLDFAST_SEEDS: '2' },
      },
      { name: 'first clusters', paths: FIRST_CLUSTERS, workers: 3 },
    ],
    system: [
      { name: 'agents, processes and generated cases', paths: SLOW, workers: 3 },
      { name: 'simulation', paths: ['test/simulation/'], exclude: [MUTATIONS], workers: 2 },
      // Cluster tests mostly wait, so three of them fit on two cores.
      {
        name: 'clusters in parallel',
        paths: ['test/browser/', 'test/cluster/'],
        exclude: [
          ...FIRST_CLUSTERS,
          ...EXCLUSIVE,
          ...RANDOM_CLUSTERS,
          ...SLOWEST_DATABASES,
          ...GUESTS_AND_SITES,
        ],
        workers: 3,
      },
      { name: 'clusters one at a time', paths: EXCLUSIVE, workers: 1 },
    ],
    soak: [
      {
        name: 'fresh seeds',
        paths: [
          SEEDS,
          'packages/consensus/test/random-network.test.ts',
          'test/conformance/scheduler/fuzz/fuzz.test.ts',
        ],
        workers: 2,
        env: {
          HOLDFAST_SEEDS: '50',
          HOLDFAST_FIRST_SEED: `${seed}`,
          HOLDFAST_FUZZ_COUNT: '5000',
          HOLDFAST_FUZZ_SEED: `${seed}`,
        },
      },
      {
        name: 'random clusters',
        paths: [...RANDOM_CLUSTERS, 'test/cluster/durable-writes.test.ts'],
        // Some of these files run several clusters at once.
        workers: 2,
        env: {
          HOLDFAST_EVENTS: 'all',
          HOLDFAST_SEED: `${seed}`,
          HOLDFAST_KILLS: '100',
          HOLDFAST_SWITCHES: '10',
          HOLDFAST_FAULT_SECONDS: '120',
          HOLDFAST_DATABASE_MINUTES: '3',
          HOLDFAST_OPERATION_MINUTES: '2',
        },
      },
      {
        name: 'monitors on an overloaded host',
        paths: ['packages/executor/test/agents/unknown-state.test.ts'],
        workers: 1,
        env: { HOLDFAST_MONITORS: '10000' },
      },
      { name: 'long clusters', paths: LONG_CLUSTERS, workers: 3, env: { HOLDFAST_EVENTS: 'all' } },
      { name: 'containers, virtual machines and sites', paths: GUESTS_AND_SITES, workers: 2 },
    ],
    kernel: [{ name: 'QEMU guests', paths: ['test/kernel/'], workers: 1 }],
  };
}

/** Returns the files, out of all test files, that a phase runs. */
export function filesOf({ paths, exclude = [] }, files) {
  const isIn = (list, file) => list.some((path) => file.startsWith(path));
  return files.filter((file) => isIn(paths, file) && !isIn(exclude, file));
}
