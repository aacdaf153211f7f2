/**
 * Upper bounds on configuration input, so that even hostile input cannot make a node use unbounded memory or time. Each
 * is far above what the largest known clusters use.
 */
export const LIMITS = {
  /** Size of the whole configuration as JSON. Bounds the Raft snapshot and the memory of a reader. */
  configurationBytes: 32 * 1024 * 1024,
  /** Size of a source text in crm syntax. */
  sourceTextBytes: 32 * 1024 * 1024,
  /** Top-level objects (resources, constraints, nodes, option sets, ...). */
  objects: 50_000,
  /** Primitives in a parsed CIB, including those in groups and clones. */
  primitives: 100_000,
  /** Puts and deletes in one change. Equal to `objects`, so that a whole configuration can be loaded at once. */
  operationsPerChange: 50_000,
  /** Depth of nested rules and verbatim elements. */
  nesting: 20,
  /** Length of an id in characters. */
  idLength: 512,
  /** Length of one attribute value in characters. */
  valueLength: 256 * 1024,
  /** Entries in any list inside an object: members, pairs, operations, rules. */
  listLength: 20_000,
  /** Primitives across all instances of one clone, unless the clone has one instance per node. */
  instances: 1000,
  /** Primitives across the instances of all clones in a configuration. */
  instancesTogether: 20_000,
  /** Replicas of one bundle, and of all bundles in a configuration. Each replica may add a node. */
  replicas: 100,
  replicasTogether: 500,
  /** Total resources, or pairs of resources, that the sets, tags and patterns of all constraints may expand to. */
  constrainedPairs: 2_000_000,
  /** Length of generated output in characters. This is close to the maximum length of a string. */
  printedLength: 400_000_000,
  /** Problems reported at a time; the rest are only counted. */
  reportedProblems: 100,
} as const;
