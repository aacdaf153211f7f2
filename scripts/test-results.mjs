// Summarizes the results of vitest, and decides which skipped tests continuous integration accepts.
import { relative } from 'node:path';

/** The tests that may be skipped in continuous integration: a file, part of the test's name, and the reason. */
export const ALLOWED_SKIPS = [
  {
    file: 'resource-agents/test/pool/pool-ipvs.test.ts',
    name: '',
    reason: 'some cases need a kernel with IPVS, and one needs a kernel without it',
  },
  {
    file: 'packages/adapters/executor/test/spawner/cpu-priority.test.ts',
    name: '',
    reason: 'the kernel has no autogroups, or does not permit real-time scheduling',
  },
  {
    file: 'packages/programs/daemon/test/dashboard/dashboard-listener.test.ts',
    name: 'OOM killer',
    reason: 'lowering the OOM score needs CAP_SYS_RESOURCE',
  },
  {
    file: 'test/conformance/scheduler/fuzz/fuzz.test.ts',
    name: '',
    reason: 'Pacemaker 3, which Debian 12 does not have, could not be downloaded',
  },
  {
    file: 'test/conformance/status/status.test.ts',
    name: 'the status of a generated cluster',
    reason: 'the clusters are generated with Pacemaker 3, which could not be downloaded',
  },
  {
    file: 'test/cluster/ansible/ansible-modules.test.ts',
    name: 'community.general changes nothing',
    reason: 'it needs community.general 12 in HOLDFAST_ANSIBLE, which Debian 12 does not have',
  },
  {
    file: 'test/cluster/databases/postgres-operations.test.ts',
    name: 'a logical slot survives',
    reason: 'it needs PostgreSQL 17 in HOLDFAST_POSTGRES, and Debian 12 has version 15',
  },
];
const NO_RECORDED_CASES = 'the recorded cases are absent';

/** @param {string} skip a line of `summarize` */
export function isAllowedSkip(skip) {
  return [NO_RECORDED_CASES, ...ALLOWED_SKIPS.map(({ reason }) => reason)].some((each) =>
    skip.endsWith(`(${each})`),
  );
}

/**
 * @typedef {{ fullName: string, status: string, tags: string[], failureMessages: string[] | null }} TestResult
 * @typedef {{ name: string, status: string, message: string, durationMs: number,
 *   assertionResults: TestResult[] }} FileResult
 */

/**
 * Returns the number of passed tests, and one line for each failure and each skip.
 * @param {readonly FileResult[]} files
 * @param {object} run
 * @param {string} run.root the root of the repository
 * @param {boolean} run.isStrict whether a skip that is not allowed is a failure
 * @param {boolean} run.hasRecordedCases
 */
export function summarize(files, { root, isStrict, hasRecordedCases }) {
  /** @type {{ passed: number, failures: string[], skips: string[] }} */
  const summary = { passed: 0, failures: [], skips: [] };
  for (const { name, status: fileStatus, message, assertionResults } of files) {
    const file = relative(root, name);
    const failuresBefore = summary.failures.length;
    for (const { fullName, status, tags, failureMessages } of assertionResults) {
      const test = `${file}: ${fullName}`;
      if (status === 'passed') summary.passed += 1;
      else if (status === 'failed') summary.failures.push(`${test}: ${firstLine(failureMessages?.at(-1))}`);
      else if (status === 'pending') summary.failures.push(`${test}: did not end`);
      else {
        const reason =
          tags.includes('recorded') && !hasRecordedCases
            ? NO_RECORDED_CASES
            : ALLOWED_SKIPS.find((each) => each.file === file && fullName.includes(each.name))?.reason;
        if (reason !== undefined) summary.skips.push(`${test} (${reason})`);
        // A failed setup skips the tests that follow it, and is reported once below.
        else if (isStrict && fileStatus !== 'failed')
          summary.failures.push(`${test}: skipped, but not in ALLOWED_SKIPS`);
        else summary.skips.push(test);
      }
    }
    if (fileStatus === 'failed' && (message || summary.failures.length === failuresBefore))
      summary.failures.push(`${file}: ${firstLine(message) || 'a setup or teardown hook failed'}`);
  }
  return summary;
}

function firstLine(text = '') {
  return text.replace(/\n.*/s, '').slice(0, 300);
}
