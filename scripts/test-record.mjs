// Implements `npm run test:record`. Writes the results in the log of test runs into docs/test-record.md.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { PINNED_NODE, ROOT, say } from './setup.mjs';
import { LOG, loggedRuns } from './test-log.mjs';
import { SUBJECTS, SYSTEMS } from './test-systems.mjs';
import { listTestFiles, phasesOf, SEEDS, TIERS } from './test-tiers.mjs';
import { resultOf, validityIn } from './test-validity.mjs';

/**
 * @typedef {import('./test-log.mjs').LoggedRun} Run
 * @typedef {Record<string, string[]>} Tiers the test files of each tier
 */

const PAGE = 'docs/test-record.md';
/** What is shipped or decides how it is built, as git's pathspecs. */
const PRODUCT = [
  'packages',
  'resource-agents',
  'examples',
  'package-lock.json',
  'scripts/packaging',
  'scripts/bundle*',
  ':!packages/testing',
  ':!*/test/*',
  ':!*.md',
];
/** The Debian packages of the programs that the tests run Holdfast with, or compare it to. */
const PROGRAMS = `systemd resource-agents fence-agents pacemaker corosync crmsh pcs keepalived postgresql-[0-9][0-9] mariadb-server
redis-server pgbackrest pgbouncer patroni nginx haproxy podman libvirt-daemon qemu-system-x86 ansible-core puppet-agent apt dnf`;

/** @type {(program: string, ...args: string[]) => string} */
const outputOf = (program, ...args) =>
  spawnSync(program, args, { cwd: ROOT, encoding: 'utf8' }).stdout?.trim() ?? '';
/** @type {(values: number[]) => number} */
const sum = (values) => values.reduce((a, b) => a + b, 0);
/** @type {(header: string[], rows: (string | number)[][]) => string} */
const table = (header, rows) =>
  [header, header.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.toLocaleString('en')).join(' | ')} |`)
    .join('\n');

/** Exits with 1 unless every test file, every system and the full number of seeds have a valid pass. */
export function writeTestRecord() {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const logged = loggedRuns();
  const files = listTestFiles(ROOT);
  const isValid = validityIn(ROOT, logged);
  /** @type {(run: Run) => boolean} */
  const holds = (run) => {
    const entries = entriesOf(run, files);
    return entries.length > 0 && entries.every((entry) => isValid(run, entry));
  };
  const commits = [...new Set(logged.map(({ commit }) => commit))].filter((commit) =>
    outputOf('git', 'show', `${commit}:package.json`).includes(`"version": "${version}"`),
  );
  // An experiment that was never committed says nothing about this version.
  const runs = logged.filter((run) => holds(run) || (!run.isModified && commits.includes(run.commit)));
  if (runs.length === 0) {
    say(`${LOG} has no run of ${version}; ${PAGE} is unchanged`);
    process.exit(1);
  }
  const tiers = Object.fromEntries(
    TIERS.map((tier) => [tier, phasesOf(tier, files).flatMap(({ paths }) => paths)]),
  );
  const [record, systems] = [recordOf(runs, holds, tiers), systemsOf(runs, holds)];
  const isComplete = record.isComplete && systems.isComplete;
  const commit = outputOf('git', 'log', '-1', '--format=%h', '--', ...PRODUCT);
  const parts = [
    `This is the record of Holdfast ${version}, whose product code was last changed by commit ${commit}.`,
    record.text,
    systems.text,
    host(),
  ];
  const page = readFileSync(join(ROOT, PAGE), 'utf8');
  writeFileSync(
    join(ROOT, PAGE),
    page.replace(/(?<=<!-- Written by .* -->\n)[\s\S]*(?=<!-- End)/, () => `\n${parts.join('\n\n')}\n\n`),
  );
  say(`wrote ${PAGE}${isComplete ? '' : '; some tiers, systems or seeds have no valid pass'}`);
  process.exitCode = isComplete ? 0 : 1;
}

/**
 * Returns the tests and scripts that a run has executed.
 * @type {(run: Run, files: { path: string }[]) => string[]}
 */
function entriesOf(run, files) {
  if ('tier' in run) return run.files.map(({ path }) => path);
  if ('campaign' in run) return ['test/simulation/run-seeds.ts'];
  if (!('subject' in run)) return [];
  const words = SUBJECTS[run.subject]?.tests ?? [];
  const tests = files.map(({ path }) => path).filter((path) => words.some((word) => path.startsWith(word)));
  return ['test/versions/run.ts', ...tests];
}

/**
 * @param {Run[]} runs
 * @param {(run: Run) => boolean} holds whether a run is still valid
 * @param {Tiers} tiers
 * @param {Record<string, number>} seeds
 */
export function recordOf(runs, holds, tiers, seeds = SEEDS) {
  const parts = [tiersOf(runs, holds, tiers), seedsOf(runs, holds, seeds)];
  return {
    text: parts.map(({ text }) => text).join('\n\n'),
    isComplete: parts.every(({ isComplete }) => isComplete),
  };
}

/** @type {(runs: Run[], holds: (run: Run) => boolean, tiers: Tiers) => { text: string, isComplete: boolean }} */
function tiersOf(runs, holds, tiers) {
  const states = ['passed', 'passed on earlier code', 'failed', 'not run'];
  const results = Object.entries(tiers).flatMap(([tier, paths]) =>
    paths.map((path) => ({ tier, path, ...resultOf(runs, { tier, path }, holds) })),
  );
  const rows = Object.keys(tiers).map((tier) => {
    const own = results.filter((each) => each.tier === tier);
    const files = states.map((state) => own.filter((each) => each.state === state).length);
    return [
      tier,
      own.length,
      ...files,
      sum(own.map(({ passed }) => passed)),
      sum(own.map(({ skipped }) => skipped)),
      own.filter(({ isFlaky }) => isFlaky).length,
    ];
  });
  const parts = [
    '## Tiers',
    table(['tier', 'files', ...states, 'tests passed', 'tests skipped', 'flaky files'], rows),
    results
      .filter(({ remark }) => remark)
      .map(({ tier, path, remark }) => `- \`${path}\` (${tier}) ${remark}.`)
      .join('\n'),
  ];
  return {
    text: parts.filter(Boolean).join('\n\n'),
    isComplete: results.every(({ state }) => state === 'passed'),
  };
}

/**
 * @param {Run[]} runs
 * @param {(run: Run) => boolean} holds
 * @param {Record<string, number>} wanted the number of seeds of each campaign
 */
function seedsOf(runs, holds, wanted) {
  /** A seed that ran again counts once, with its last result and the mean simulated time of that run. */
  const latest = new Map();
  const campaigns = runs.flatMap((run) => ('campaign' in run ? [run] : []));
  for (const run of campaigns.toSorted((a, b) => Number(holds(a)) - Number(holds(b)))) {
    const { campaign, first, count, failed, simulatedMs } = run;
    const isFinal = holds(run);
    for (let seed = first; seed < first + count; seed++)
      latest.set(`${campaign} ${seed}`, {
        campaign,
        seed,
        isFinal,
        hasFailed: failed.includes(seed),
        ms: simulatedMs / count,
      });
  }
  const all = [...latest.values()].sort((a, b) => a.seed - b.seed);
  const rows = Object.keys(wanted).map((campaign) => {
    const own = all.filter((each) => each.campaign === campaign);
    return [
      campaign,
      own.length,
      own.filter(({ isFinal }) => !isFinal).length,
      (sum(own.map(({ ms }) => ms)) / 3_600_000).toFixed(1),
      rangesOf(own.filter(({ hasFailed }) => hasFailed).map(({ seed }) => seed)) || 'none',
    ];
  });
  const header = ['campaign', 'seeds', 'of them on earlier code', 'simulated hours', 'seeds with a finding'];
  return {
    text: `## Simulator seeds\n\n${table(header, rows)}`,
    isComplete:
      Object.entries(wanted).every(
        ([campaign, count]) =>
          all.filter((each) => each.campaign === campaign && each.isFinal).length >= count,
      ) && !all.some(({ hasFailed }) => hasFailed),
  };
}

/** @param {number[]} seeds in ascending order */
function rangesOf(seeds) {
  const firsts = seeds.filter((seed, at) => seeds[at - 1] !== seed - 1);
  const lasts = seeds.filter((seed, at) => seeds[at + 1] !== seed + 1);
  return firsts.map((first, at) => (first === lasts[at] ? first : `${first} to ${lasts[at]}`)).join(', ');
}

/**
 * Returns the last result of each subject on each system of `npm run test:versions`.
 * @param {Run[]} runs
 * @param {(run: Run) => boolean} holds
 * @param {Record<string, { subjects: string[] }>} systems
 */
export function systemsOf(runs, holds, systems = SYSTEMS) {
  const results = Object.entries(systems).flatMap(([name, { subjects }]) =>
    subjects.map((subject) => {
      const own = runs.flatMap((run) =>
        'system' in run && run.system === name && run.subject === subject ? run : [],
      );
      const last = own.findLast(holds) ?? own.at(-1);
      if (!last) return { cells: [name, subject, '', 'not run', ''], isComplete: false };
      const { platform, versions, passed, hasPassed, commit } = last;
      const isRepeated = own.some((each) => !each.hasPassed && each.commit === commit);
      const result = hasPassed ? `${passed} passed${isRepeated ? ', flaky' : ''}` : 'failed';
      return {
        cells: [platform, subject, versions.join(', '), result, commit.slice(0, 9)],
        isComplete: hasPassed && holds(last),
      };
    }),
  );
  const rows = results.map(({ cells }) => cells);
  return {
    text: `## Systems and versions

[Contributing](../CONTRIBUTING.md#test-other-versions) describes the subjects. All systems ran on the kernel of the host.

${table(['system', 'subject', 'versions', 'tests', 'commit'], rows)}`,
    isComplete: results.every(({ isComplete }) => isComplete),
  };
}

function host() {
  const [, system = 'Linux'] = /^PRETTY_NAME="(.*)"/m.exec(readFileSync('/etc/os-release', 'utf8')) ?? [];
  const installed = outputOf('dpkg-query', '--show', ...PROGRAMS.split(/\s+/))
    .split('\n')
    .map((line) => line.split('\t'));
  const { HOLDFAST_MYSQL = '/tmp/holdfast-mysql/bin', HOLDFAST_MONGODB = '/tmp/holdfast-mongodb/bin' } =
    process.env;
  const others = {
    'Node.js': PINNED_NODE,
    MySQL: `${HOLDFAST_MYSQL}/mysqld`,
    MongoDB: `${HOLDFAST_MONGODB}/mongod`,
  };
  const versions = [
    ...Object.entries(others).map(([name, path]) => [
      name,
      /\d+\.\d+\.\d+/.exec(outputOf(path, '--version'))?.[0] ?? '',
    ]),
    ...installed,
  ];
  const programs = versions.flatMap(([name, version]) => (version ? `${name} ${version}` : []));
  return `The host of the tiers had ${system}, Linux ${release().replace(/-.*/, '')} and ${cpus().length} cores (${cpus()[0]?.model}).
Its programs were ${programs.join(', ')}.`;
}
