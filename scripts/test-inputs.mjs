// Derives which files of the repository a test exercises, from the imports, paths and agents that its code names.
// Every rule errs towards more inputs, because a missed one keeps a result valid that is not.
import { posix } from 'node:path';
import { moduleTagsOf } from './test-tiers.mjs';

/**
 * @typedef {object} Part what one file, package or agent refers to
 * @property {string[]} parts the other parts that it uses
 * @property {string[]} names ends of paths, and folders with a final slash; they also match files that were deleted
 * @property {string[]} agents the resource agents that it names
 */

const PACKAGE = /^packages\/[^/]+\/[^/]+\//;
const AGENT = /^resource-agents\/(ocf|fence)\/[^/]+\//;
const CODE = /\.(tsx?|mts|mjs)$/;
const TEST_CODE = /^(test|resource-agents\/test|packages\/[^/]+\/[^/]+\/test(data)?)\//;
/** What the traces of `npm run test:traces` speak for. */
export const CORE = /^packages\/core\/[^/]+\/(src\/|package\.json|tsconfig\.json)/;
/** These files affect a test only if it names them. Any other file that no rule knows affects every test. */
const PASSIVE = /\.md$|^(docs|scripts|\.ci|\.github)\/|^(biome\.json|LICENSE|\.gitignore|\.editorconfig)$/;
/** These, and what they import, take part in every test. */
const RUNNER = ['vitest.config.ts', 'test/harness/setup.ts'];
const RUNNER_FLAGS = 'scripts/test-phases.mjs';

/** The part that stands for the built daemon, command line, dashboard and fence agents. */
const PROGRAMS = 'the programs';
const EXAMPLES = 'examples/';
const AGENT_BUILD = 'resource-agents/build.mjs';
const STARTS_PROGRAMS = /dist\/bundle|node_modules\/\.bin|\/cli'/;
const ON_CLUSTERS = /^test\/(cluster|browser|kernel|versions)\//;

/** Code with one of these may name an agent without its provider. */
const SHORT_NAMES =
  /provider\W+holdfast|holdfast[:/]\$\{|\bresource\W+(create|describe)|\b(ra|agent)\W+(info|meta|show|test|run)\b/;
const ALL_AGENTS = /\b(ra|agent)\W{1,4}list\b|\bresource\W{1,4}(list|agents)\W{1,4}ocf|list-agents/;
/** Sources that choose an agent by themselves, with what a test must mention to get there. */
export const CHOOSERS = {
  'packages/compat/importers/src/keepalived/': /keepalived/i,
  'packages/compat/importers/src/pacemaker/replaced-agents.ts': /controld/,
  'packages/core/availability/src/address-probes.ts': /guarantee\W.*availability/,
  'packages/programs/daemon/src/agents/database-setup.ts':
    /db create|databaseSetup|postgresql\.md|whole-stack\.md/,
  'packages/libraries/admin/src/database/create-database.ts': /db create|postgresql\.md|whole-stack\.md/,
  'examples/first-cluster/': /holdfast-dev|run-dev|dev-main/,
};
/** Traces say nothing about speed or memory. */
const MEASURES = /performance\.now|hrtime|cpuUsage|memoryUsage|getHeap|VmRSS|\bPss\b/;

/** @type {(text: string, pattern: RegExp) => string[]} */
const matchesOf = (text, pattern) => [
  ...new Set([...text.matchAll(pattern)].map((each) => each[1] ?? each[0])),
];
/** @type {(path: string) => string[]} `a/b` has the ends `a/b` and `b` */
const endsOf = (path) => path.split('/').map((_, at, all) => all.slice(at).join('/'));
/** @type {(path: string) => string[]} the folders that contain a path, innermost first */
const foldersOf = (path) => [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1)).reverse();

/**
 * @template T
 * @param {(key: string) => T} compute
 * @returns {(key: string) => T}
 */
export function memoized(compute) {
  const known = new Map();
  return (key) => (known.has(key) ? known : known.set(key, compute(key))).get(key);
}

/** The references between the files of one checkout. */
export class TestInputs {
  /** @type {Map<string, string[]>} the files below each folder */
  #below = new Map();
  /** @type {Map<string, string[]>} the files whose paths have each end */
  #byEnd = new Map();
  /** @type {Map<string, string[]>} the files of each part */
  #members = new Map();
  /** @type {Map<string, string>} the folder of each package, by the name under which it is imported */
  #packages = new Map();
  #files;
  #read;
  #testFolders;
  #agents;
  #runner;

  /**
   * @param {readonly string[]} paths all files, relative to the root
   * @param {(path: string) => string} read
   */
  constructor(paths, read) {
    this.#files = new Set(paths);
    this.#read = memoized(read);
    const testCode = paths.filter((path) => TEST_CODE.test(path) && /\.tsx?$/.test(path));
    this.#testFolders = new Set(testCode.map((path) => foldersOf(path)[0]));
    /** @type {(map: Map<string, string[]>, key: string, path: string) => unknown} */
    const add = (map, key, path) => map.get(key)?.push(path) ?? map.set(key, [path]);
    for (const path of paths) {
      for (const folder of foldersOf(path)) add(this.#below, folder, path);
      for (const end of endsOf(path)) add(this.#byEnd, end, path);
      add(this.#members, this.#partOf(path) ?? path, path);
      const [folder] = PACKAGE.exec(path) ?? [];
      if (folder) this.#packages.set(`@holdfast/${posix.basename(folder)}`, folder);
    }
    this.#agents = matchesOf(paths.join('\n'), /^resource-agents\/ocf\/([^/\n]+)\//gm);
    this.#runner = new Set([...RUNNER, RUNNER_FLAGS]);
    for (const path of this.#runner)
      if (path !== RUNNER_FLAGS) for (const each of this.#importsOf(path)) this.#runner.add(each);
  }

  /**
   * Returns true if a change to `path` can alter the result of the test or script `entry`.
   * @param {string} entry
   * @param {string} path it may have been deleted
   * @param {object} change
   * @param {boolean} [change.isCoreProven] whether the traces of the core have stayed equal
   * @param {boolean} [change.isPassive] whether it matters only to tests that name the file
   */
  isAffected(entry, path, { isCoreProven = false, isPassive = false } = {}) {
    const part = isPassive ? path : this.#partOf(path);
    // The first read all sources and documents, and the second inspect all that is shipped.
    if (entry.startsWith('test/structure/')) return true;
    if (entry.startsWith('test/cluster/packaging/') && !TEST_CODE.test(path) && !CORE.test(path)) return true;
    if (part === undefined || this.#runner.has(path)) return true;
    const { parts, names, beyondTraces } = this.#inputsOf(entry);
    const isNamed = [...endsOf(path), ...foldersOf(path), posix.extname(path)].some((each) =>
      names.has(each),
    );
    if (isNamed) return true;
    return (isCoreProven && CORE.test(path) ? beyondTraces : parts).has(part);
  }

  /**
   * Returns the part that a file belongs to, or undefined if no rule knows it. Tests compute the names of their data
   * files, so those form one part with all the data of the nearest folder that has code.
   * @param {string} path
   */
  #partOf(path) {
    if (path.startsWith(EXAMPLES)) return EXAMPLES;
    if (TEST_CODE.test(path)) {
      if (CODE.test(path) || path.endsWith('.md')) return path;
      const [own] = PACKAGE.exec(path) ?? [];
      return own ? `${own}test/` : foldersOf(path).find((folder) => this.#testFolders.has(folder));
    }
    if (PASSIVE.test(path) && !path.includes('/src/')) return path;
    const isAgentCode = path.startsWith('resource-agents/') && CODE.test(path);
    return (PACKAGE.exec(path) ?? AGENT.exec(path))?.[0] ?? (isAgentCode ? path : undefined);
  }

  #inputsOf = memoized((entry) => {
    const [own] = PACKAGE.exec(entry) ?? [];
    const parts = this.#closureOf([
      entry,
      ...(own ? [own] : []),
      ...(ON_CLUSTERS.test(entry) ? [PROGRAMS] : []),
    ]);
    const references = [...parts].map((part) => this.#referencesOf(part));
    const testCode = [...parts].filter((part) => TEST_CODE.test(part) && CODE.test(part));
    if (parts.has(PROGRAMS) || parts.has(AGENT_BUILD)) {
      const usesExamples = testCode.some((path) => /example/i.test(this.#textOf(path)));
      const examples = usesExamples ? testCode.flatMap((path) => this.#exampleAgentsOf(path)) : [];
      const agents = [...references.flatMap((each) => each.agents), ...examples];
      for (const part of this.#closureOf(agents.map((name) => `resource-agents/ocf/${name}/`)))
        parts.add(part);
    }
    const isMeasuring =
      MEASURES.test(this.#textOf(entry)) || moduleTagsOf(this.#read(entry)).includes('load');
    // A test that calls a package of the core itself may check more of it than the traces contain.
    const called = testCode.flatMap((path) =>
      path.startsWith('test/harness/') ? [] : this.#referencesOf(path).parts,
    );
    return {
      parts,
      names: new Set(references.flatMap(({ names }) => names)),
      beyondTraces: isMeasuring || entry.startsWith('packages/core/') ? parts : new Set(called),
    };
  });

  /** @param {string[]} first */
  #closureOf(first) {
    const parts = new Set(first);
    for (const part of parts) for (const next of this.#referencesOf(part).parts) parts.add(next);
    return parts;
  }

  /** @type {(part: string) => Part} */
  #referencesOf = memoized((part) => {
    const files = part === PROGRAMS ? [] : (this.#members.get(part) ?? []);
    const found = files.map((path) => {
      if (TEST_CODE.test(path) && CODE.test(path)) return this.#referencesOfTestCode(path);
      // A test follows the commands of a page, and loads the configurations in its data.
      const isInput = TEST_CODE.test(path) || path.endsWith('.md');
      const agents =
        isInput && part !== EXAMPLES ? [...this.#agentsIn(path), ...this.#exampleAgentsOf(path)] : [];
      return { parts: this.#importsOf(path), names: [], agents };
    });
    const paths = [...found.flatMap(({ parts }) => parts), ...this.#unnamedPartsOf(part)];
    return {
      parts: [...new Set(paths.map((path) => (path.endsWith('/') ? path : (this.#partOf(path) ?? path))))],
      names: found.flatMap(({ names }) => names),
      agents: found.flatMap(({ agents }) => agents),
    };
  });

  /**
   * Returns what the product reads or starts without importing it.
   * @param {string} part
   */
  #unnamedPartsOf(part) {
    if (part === PROGRAMS) {
      const built = [...this.#packages.values()].filter((each) => !each.startsWith('packages/testing/'));
      return [...built, 'scripts/bundle.mjs'];
    }
    if (part === AGENT_BUILD) return this.#below.get('resource-agents/fence/') ?? [];
    if (part === 'scripts/run.mjs') return [PROGRAMS, ...(this.#below.get('scripts/') ?? [])];
    if (part === 'packages/libraries/admin/') return [PROGRAMS, EXAMPLES];
    return /^packages\/programs\/[^/]+\/$/.test(part) ? [PROGRAMS] : [];
  }

  /** @type {(path: string) => Part} */
  #referencesOfTestCode(path) {
    const text = this.#textOf(path);
    const imported = this.#importsOf(path);
    const [own] = PACKAGE.exec(path) ?? [];
    const data = own ? [`${own}test/`] : foldersOf(path).filter((folder) => this.#testFolders.has(folder));
    const parts = [...imported, ...data, ...(STARTS_PROGRAMS.test(text) ? [PROGRAMS] : [])];
    // The name of a page is computed in `${name}.md`.
    const names = text.includes('}.md') ? ['.md'] : [];
    const unimported = text.replace(/\b(from|import) '[^']+'/g, '');
    for (const word of matchesOf(unimported, /[\w./-]*(?:\w\/[\w./-]*|\w\.[a-z]+\b)/g)) {
      const end = word.replace(/^[./]*\//, '');
      const places = [posix.join(posix.dirname(path), word), end];
      const file = places.find((each) => this.#files.has(each) && each.includes('/'));
      const folder = places.map((each) => posix.join(each, '/')).find((each) => this.#below.has(each));
      // What follows `packages/${` is named where it is defined.
      if (folder === 'packages/' && text.includes('packages/${')) continue;
      const name = file ?? folder ?? end;
      names.push(name);
      parts.push(...((file ? [file] : folder ? this.#below.get(folder) : this.#byEnd.get(end)) ?? []));
    }
    return { parts, names, agents: this.#agentsIn(path) };
  }

  /**
   * Returns the files and the folders of the packages that a source imports, or locates from its own address.
   * @param {string} path
   */
  #importsOf(path) {
    if (!CODE.test(path)) return [];
    return matchesOf(this.#textOf(path), /\b(?:from |import |import\(\s*|new URL\(\s*)'([^']+)'/g).flatMap(
      (name) => {
        if (name.startsWith('.')) return CODE.test(name) ? [posix.join(posix.dirname(path), name)] : [];
        return this.#packages.get(name.split('/', 2).join('/')) ?? [];
      },
    );
  }

  /** @type {(path: string) => string[]} */
  #agentsIn = memoized((path) => {
    const text = this.#textOf(path);
    if (CODE.test(path) && ALL_AGENTS.test(text)) return this.#agents;
    const hasShortNames = path.startsWith('resource-agents/') || SHORT_NAMES.test(text);
    const chosen = Object.entries(CHOOSERS)
      .flatMap(([source, sign]) => (sign.test(text) ? (this.#below.get(source) ?? [source]) : []))
      .flatMap((source) => matchesOf(this.#textOf(source), /(?:holdfast:|')([\w-]+)/g));
    const named = new Set([
      ...matchesOf(text, hasShortNames ? /[\w-]+/g : /holdfast[:/]([\w-]+)/g),
      ...chosen,
    ]);
    return this.#agents.filter((name) => named.has(name));
  });

  /** Returns the agents of the examples that a file may name. */
  #exampleAgentsOf = memoized((path) => {
    const text = this.#textOf(path);
    const names = matchesOf(
      text,
      CODE.test(path) ? /(?:['"`]|examples?[ /])([\w-]+)/g : /examples?[ /]([\w-]+)/g,
    );
    const folders = text.includes('exampleNames') ? [EXAMPLES] : names.map((name) => `${EXAMPLES}${name}/`);
    return folders
      .flatMap((folder) => this.#below.get(folder) ?? [])
      .flatMap((file) => (file.endsWith('.md') ? [] : this.#agentsIn(file)));
  });

  /** Returns the text of a file, without the lines of its code that are comments or import only types. */
  #textOf = memoized((path) => {
    const text = this.#files.has(path) ? this.#read(path) : '';
    return CODE.test(path) ? text.replace(/^ *(\/\/ |\/\*\*| \* ).*|^import type [^;]*;/gm, '') : text;
  });
}
