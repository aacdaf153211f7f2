/**
 * Whole clusters that need the machine for themselves: one shows what holds while no member is silent for a second, one
 * loads all processors, and the others build and install the package.
 */
const ALONE = ['copied-machine', 'installed', 'lost-leader', 'moving-from-pacemaker', 'package'].map(
  (name) => `test/cluster/${name}.test.ts`,
);

/**
 * Test files that take minutes, or nearly. Who begins with them ends soonest. Those that wait stand between those that
 * work.
 */
export const LONGEST = [
  'test/simulation/seeds.test.ts',
  ...[
    'two-machines-power-control',
    'replicated-databases',
    'two-machines-witness',
    'two-machines-object',
    'replicated-databases-mariadb',
    'durable-writes',
    'two-machines-neither',
    'replicated-databases-others',
    'examples-databases',
    'mongodb',
    'random-databases',
    'examples-others',
    'examples-pairs',
    'redis-outage',
    'changes-while-running',
    'random-faults',
    'last-nights-story',
    'large-change',
    'failures',
    'npm-packages',
  ].map((name) => `test/cluster/${name}.test.ts`),
];

/** Packages without a clock, environment or socket, to which `test/structure/purity.test.ts` holds them. */
const PURE = [
  'consensus',
  'fencing',
  'formats',
  'membership',
  'model',
  'node',
  'policy-engine',
  'protocol',
  'simulate',
  'transition',
];
const OTHERS = [
  'agent-sdk',
  'cli',
  'client',
  'daemon',
  'dashboard',
  'executor',
  'simulator',
  'store',
  'transport',
];
// With their slashes, since names of other files have these words in them.
const foldersOf = (packages) => packages.map((name) => `packages/${name}/`);

/**
 * Parts of `npm test` in order: words that the path of a test file holds, those that are left out all the same, and how
 * many run at once. `shared`: files run one after the other in the same processes, which load every module once.
 */
export const PHASES = [
  // Nothing of one file can reach the next: half of their time would go into new processes.
  { name: 'pure packages', folders: foldersOf(PURE), workers: 2, shared: true },
  {
    name: 'unit, structure and conformance',
    folders: [...foldersOf(OTHERS), 'resource-agents/', 'test/structure/', 'test/conformance/'],
    workers: 2,
  },
  { name: 'simulation', folders: ['test/simulation/'], workers: 2 },
  // They wait more than they work.
  { name: 'clusters side by side', folders: ['test/browser/', 'test/cluster/'], without: ALONE, workers: 3 },
  { name: 'clusters alone', folders: ALONE, workers: 1 },
];
