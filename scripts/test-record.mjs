// Implements `npm run test:record`. Writes the results in the log of test runs into docs/test-record.md.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { PINNED_NODE, ROOT, say } from './setup.mjs';
import { LOG, loggedRuns } from './test-log.mjs';
import { isAllowedSkip } from './test-results.mjs';
import { SYSTEMS } from './test-systems.mjs';
import { listTestFiles, phasesOf, SEEDS, TIERS } from './test-tiers.mjs';

/**
 * @typedef {import('./test-log.mjs').LoggedRun & { isFinal: boolean }} Run `isFinal`: it had today's product code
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
redis-server pgbouncer patroni nginx haproxy podman libvirt-daemon qemu-system-x86 ansible-core puppet-agent apt dnf`;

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

/** Exits with 1 unless every test file, every system and the full number of seeds have passed on the present product code. */
export function writeTestRecord() {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const logged = loggedRuns().filter(({ isModified }) => !isModified);
  const commits = [...new Set(logged.map(({ commit }) => commit))].filter((commit) =>
    outputOf('git', 'show', `${commit}:package.json`).includes(`"version": "${version}"`),
  );
  const final = commits.filter(
    (commit) => spawnSync('git', ['diff', '--quiet', commit, '--', ...PRODUCT], { cwd: ROOT }).status === 0,
  );
  const runs = logged
    .filter(({ commit }) => commits.includes(commit))
    .map((run) => ({ ...run, isFinal: final.includes(run.commit) }));
  if (runs.length === 0) {
    say(`${LOG} has no run of ${version} without uncommitted changes; ${PAGE} is unchanged`);
    process.exit(1);
  }
  const files = listTestFiles(ROOT);
  const tiers = Object.fromEntries(
    TIERS.map((tier) => [tier, phasesOf(tier, files).flatMap(({ paths }) => paths)]),
  );
  const [record, systems] = [recordOf(runs, tiers), systemsOf(runs)];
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
  say(
    `wrote ${PAGE}${isComplete ? '' : '; some tiers, systems or seeds have not passed on the present product code'}`,
  );
  process.exitCode = isComplete ? 0 : 1;
}

/** @type {(runs: Run[], tiers: Tiers, seeds?: Record<string, number>) => { text: string, isComplete: boolean }} */
export function recordOf(runs, tiers, seeds = SEEDS) {
  const parts = [tiersOf(runs, tiers), seedsOf(runs, seeds)];
  return {
    text: parts.map(({ text }) => text).join('\n\n'),
    isComplete: parts.every(({ isComplete }) => isComplete),
  };
}

/** @type {(runs: Run[], tier: string, path: string) => { state: string, passed: number, skipped: number, remark: string }} */
function resultOf(runs, tier, path) {
  const attempts = runs.flatMap((run) => {
    if (!('tier' in run) || run.tier !== tier) return [];
    const own = run.files.filter((file) => file.path === path);
    return own.map((file) => ({ ...run, ...file, hasFailed: run.isBroken || file.failures.length > 0 }));
  });
  const last = attempts.findLast(({ isFinal }) => isFinal) ?? attempts.at(-1);
  if (!last) return { state: 'not run', passed: 0, skipped: 0, remark: '' };
  const counts = { passed: last.passed, skipped: last.skips.length };
  if (last.hasFailed) return { ...counts, state: 'failed', remark: 'failed' };
  if (!last.skips.every(isAllowedSkip))
    return { ...counts, state: 'not run', remark: 'skipped tests that must run' };
  const isRepeated = attempts.some(
    ({ hasFailed, isFinal, commit }) => hasFailed && (isFinal || commit === last.commit),
  );
  const remark = isRepeated ? 'passed after it had failed on the same product code' : '';
  return { ...counts, state: last.isFinal ? 'passed' : 'passed on earlier code', remark };
}

/** @type {typeof recordOf} */
function tiersOf(runs, tiers) {
  const states = ['passed', 'passed on earlier code', 'failed', 'not run'];
  const results = Object.entries(tiers).flatMap(([tier, paths]) =>
    paths.map((path) => ({ tier, path, ...resultOf(runs, tier, path) })),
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
    ];
  });
  const seeds = new Set(runs.flatMap((run) => ('tier' in run && run.tier === 'soak' ? run.seed : [])));
  const parts = [
    '## Tiers',
    table(['tier', 'files', ...states, 'tests passed', 'tests skipped'], rows),
    seeds.size > 0 && `The soak tier ran with \`HOLDFAST_SEED\` set to ${[...seeds].join(', ')}.`,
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
 * @param {Record<string, number>} wanted the number of seeds of each campaign
 */
function seedsOf(runs, wanted) {
  /** A seed that ran again counts once, with its last result and the mean simulated time of that run. */
  const latest = new Map();
  for (const run of runs.toSorted((a, b) => Number(a.isFinal) - Number(b.isFinal))) {
    if (!('campaign' in run)) continue;
    const { campaign, first, count, failed, simulatedMs, isFinal } = run;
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
      rangesOf(own.map(({ seed }) => seed)),
      rangesOf(own.filter(({ hasFailed }) => hasFailed).map(({ seed }) => seed)) || 'none',
    ];
  });
  const header = [
    'campaign',
    'seeds',
    'of them on earlier code',
    'simulated hours',
    'ranges',
    'seeds with a finding',
  ];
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
 * @param {Record<string, { subjects: string[] }>} systems
 */
export function systemsOf(runs, systems = SYSTEMS) {
  const results = Object.entries(systems).flatMap(([name, { subjects }]) =>
    subjects.map((subject) => {
      const own = runs.flatMap((run) =>
        'system' in run && run.system === name && run.subject === subject ? run : [],
      );
      const last = own.findLast(({ isFinal }) => isFinal) ?? own.at(-1);
      if (!last) return { cells: [name, subject, '', 'not run', ''], isComplete: false };
      const { platform, versions, passed, hasPassed, commit, isFinal } = last;
      const isRepeated = own.some((each) => !each.hasPassed && each.commit === commit);
      const result = hasPassed ? `${passed} passed${isRepeated ? ' after a failure' : ''}` : 'failed';
      return {
        cells: [platform, subject, versions.join(', '), result, commit.slice(0, 9)],
        isComplete: hasPassed && isFinal,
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
