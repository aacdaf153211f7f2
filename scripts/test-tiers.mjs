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
  'test/cluster/databases/replicated-databases-mariadb.test.ts',
  'test/cluster/databases/replicated-databases-others.test.ts',
  'test/cluster/examples/examples-databases.test.ts',
];

/** Clusters with podman, libvirt or booth, which take up to a quarter of an hour each. They run only in `test:soak`. */
const GUESTS_AND_SITES = [
  'test/cluster/guests/containers.test.ts',
  'test/cluster/sites/two-sites.test.ts',
  'test/cluster/guests/virtual-machines.test.ts',
];

/** The real clusters of `npm test`: a failover with fencing, a clean shutdown and a daemon restart. They need no root. */
const FIRST_CLUSTERS = [
  'test/cluster/examples/tour.test.ts',
  'test/cluster/operations/clean-stop.test.ts',
  'test/cluster/failover/daemon-restart.test.ts',
];

/** Clusters that need the host for themselves: they load all CPUs, tolerate no stall, or build and install the package. */
const EXCLUSIVE = [
  'test/cluster/ansible/ansible-role.test.ts',
  'test/cluster/membership/copied-machine.test.ts',
  'test/cluster/packaging/installed.test.ts',
  'test/cluster/failover/lost-leader.test.ts',
  'test/cluster/migration/moving-from-pacemaker.test.ts',
  'test/cluster/packaging/package.test.ts',
];

/** Clusters under random faults. */
const RANDOM_CLUSTERS = [
  'test/cluster/databases/random-databases.test.ts',
  'test/cluster/random/random-faults.test.ts',
  'test/cluster/random/random-operations.test.ts',
  'test/cluster/failover/restarted-switch.test.ts',
];

/** Clusters that skip some or all of their cases unless HOLDFAST_EVENTS is `all`. */
const LONG_CLUSTERS = [
  'test/cluster/ansible/ansible-modules.test.ts',
  'test/cluster/ansible/ansible-role.test.ts',
  'test/cluster/databases/database-commands.test.ts',
  'test/cluster/operations/drain-reboots.test.ts',
  'test/cluster/examples/examples.test.ts',
  'test/cluster/databases/mariadb-acknowledged.test.ts',
  'test/cluster/databases/mariadb-backup.test.ts',
  'test/cluster/databases/mariadb-failures.test.ts',
  'test/cluster/databases/mariadb-recovery.test.ts',
  'test/cluster/databases/mongodb.test.ts',
  'test/cluster/membership/non-voters.test.ts',
  'test/cluster/balancing/pool.test.ts',
  'test/cluster/databases/postgres-connections.test.ts',
  'test/cluster/databases/postgres-failures.test.ts',
  'test/cluster/databases/postgres-operations.test.ts',
  'test/cluster/databases/postgres-settings.test.ts',
  'test/cluster/databases/renamed-database.test.ts',
  'test/cluster/databases/replicated-databases.test.ts',
  'test/cluster/databases/replicated-databases-all-machines.test.ts',
  ...SLOWEST_DATABASES,
  'test/cluster/databases/replicated-databases-watchdog.test.ts',
  'test/cluster/agents/hung-probes.test.ts',
  'test/cluster/two-nodes/short-partition.test.ts',
];

/** The slowest files. Starting them first keeps all workers busy to the end; CPU-bound and waiting ones alternate. */
export const LONGEST = [
  SEEDS,
  MUTATIONS,
  'resource-agents/test/postgres-failover.test.ts',
  'resource-agents/test/postgres-operations.test.ts',
  'packages/executor/test/agents/prestarted-agents.test.ts',
  'test/cluster/two-nodes/fence-device.test.ts',
  'test/cluster/databases/replicated-databases.test.ts',
  'test/cluster/two-nodes/witness.test.ts',
  'test/cluster/two-nodes/object.test.ts',
  ...SLOWEST_DATABASES,
  'test/cluster/two-nodes/no-fencing.test.ts',
  'test/cluster/databases/mongodb.test.ts',
  'test/cluster/databases/random-databases.test.ts',
  'test/cluster/migration/keepalived.test.ts',
  'test/cluster/examples/examples-others.test.ts',
  'test/cluster/examples/examples-pairs.test.ts',
  'test/cluster/databases/redis-outage.test.ts',
  'test/cluster/configuration/changes-while-running.test.ts',
  'test/cluster/random/random-faults.test.ts',
  'test/cluster/monitoring/incident-history.test.ts',
  'test/cluster/configuration/large-change.test.ts',
  'test/cluster/upgrade/mixed-versions.test.ts',
  'test/cluster/failover/failures.test.ts',
  'test/cluster/packaging/npm-packages.test.ts',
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
        paths: [...RANDOM_CLUSTERS, 'test/cluster/configuration/durable-writes.test.ts'],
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
