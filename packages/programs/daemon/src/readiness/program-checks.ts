import { stat } from 'node:fs/promises';
import {
  asUserOf,
  configurationTestOf,
  createdDirectories,
  environmentFilesOf,
  type UnitProperties,
} from '@holdfast/executor';
import { unsafeForRoot } from '@holdfast/executor/host';
import { isStorage, OCF, OP_STATUS } from '@holdfast/model';
import { type ProcessRunner, processProblem } from '@holdfast/ports';
import { errorLineIn, quoteForShell } from '@holdfast/text';
import type { AgentActions } from '../lifecycle/daemon-view.ts';
import {
  type AbsentStorage,
  type CheckResult,
  ON_MOVING_STORAGE,
  unchecked,
  unready,
} from './check-result.ts';
import { appearsLater, isAbsence, isBelow, readStart } from './host-files.ts';
import type { Subject } from './subjects.ts';

/** The programs that a check may run. */
export interface CheckRunners {
  readonly runner: Pick<ProcessRunner, 'run'>;
  /** Whether the configuration names an address, which a standby would then get with the resource. */
  readonly isClusterAddress: (address: string) => boolean;
  readonly runAgent: AgentActions['runAgent'];
  /** Returns the metadata of an installed agent. */
  readonly metadataOf: (agent: string) => Promise<string | null | undefined>;
}

/** Agents whose validation calls a provider's API, or needs an address that only the active node has. */
const NOT_VALIDATED =
  /^(?:(?:aws|azure|gcp|aliyun|openstack|ibm|powervs).*|provider-address|IPsrcaddr|Route|SendArp|portblock)$/i;
/** The exit codes of `validate-all` that say that a start would fail. Any other may be a fault of the check. */
const CERTAIN: readonly number[] = [
  OCF.invalidParameter,
  OCF.insufficientPrivileges,
  OCF.notInstalled,
  OCF.notConfigured,
];
/** nginx tries its ports last, so only the address and the error number remain to be judged. */
const BIND_FAILURE = /bind\(\) to \[?(\S+?)\]?:\d+ failed \((\d+)/;
const EADDRNOTAVAIL = '99';
/** A shorter value of a variable is more likely a word of the message than a secret. */
const SECRET_CHARS = 6;
/** The exit codes of a shell that cannot run a program. */
const NOT_RUN: readonly number[] = [126, 127];

/** Runs the command of a resource's `validate-all` operation. */
export async function checkByCommand(
  { id, test }: Subject,
  storage: AbsentStorage,
  { runner }: Pick<CheckRunners, 'runner'>,
): Promise<CheckResult> {
  const unsafe = await unsafeForRoot(test.command ?? '');
  if (unsafe) return unchecked(unsafe);
  const environment = { HOLDFAST_RESOURCE: id, HOLDFAST_TEST_COMMAND: test.command ?? '' };
  const { code, problem, line, output } = await run(
    runner,
    ['/bin/sh', '-c', 'eval "$HOLDFAST_TEST_COMMAND"'],
    environment,
    test.timeoutMs,
  );
  if (code === 0) return undefined;
  if (storage.directories.some((each) => `${test.command} ${output}`.includes(each)))
    return unchecked(ON_MOVING_STORAGE);
  return code !== undefined
    ? unready(`its test fails: ${line ?? problem}`)
    : unchecked(`its test has no result: ${problem}`);
}

/** Runs the configuration tests of the known servers among a resource's units. */
export async function checkConfiguration(
  { test: { timeoutMs } }: Subject,
  units: readonly UnitProperties[],
  storage: AbsentStorage,
  { runner, isClusterAddress }: CheckRunners,
): Promise<CheckResult> {
  for (const unit of units) {
    const texts: string[] = [];
    for (const { path } of environmentFilesOf(unit)) {
      if (isBelow(path, storage.directories)) return unchecked(ON_MOVING_STORAGE);
      texts.push((await readStart(path)) ?? '');
    }
    const test = configurationTestOf(unit, texts);
    if (test === undefined) continue;
    if (unit.DynamicUser === 'yes') return unchecked(`the user of ${unit.name} exists only while it runs`);
    const variables = Object.entries(test.environment);
    const exports = variables.map(([name, value]) => `export ${name}=${quoteForShell(value)}`).join('\n');
    // The unit's variables must not reach a process that is still root.
    const command = ['/bin/sh', '-c', 'eval "$HOLDFAST_UNIT_VARIABLES"; exec "$@"', 'sh', ...test.command];
    const { code, problem, output, ...rest } = await run(
      runner,
      asUserOf(unit, command),
      { HOLDFAST_UNIT_VARIABLES: exports },
      timeoutMs,
    );
    const [, address, errno] = BIND_FAILURE.exec(output) ?? [];
    // The test lacks the unit's capabilities, and a standby lacks the virtual IP.
    if (code === 0 || (address && (errno !== EADDRNOTAVAIL || isClusterAddress(address)))) continue;
    const secrets = variables.flatMap(([, value]) =>
      value.length < SECRET_CHARS || value.startsWith('/') ? [] : value,
    );
    const line = secrets.reduce<string | undefined>(
      (text, secret) => text?.replaceAll(secret, '***'),
      rest.line,
    );
    if (code === undefined || NOT_RUN.includes(code))
      return unchecked(`${test.command[0]} has no result: ${line ?? problem}`);
    const later = { ...storage, directories: [...storage.directories, ...createdDirectories(unit)] };
    return judged(`its configuration test fails: ${line ?? problem}`, output, later);
  }
  return undefined;
}

/** Runs the `validate-all` action of an OCF agent, unless that could touch shared storage or mislead. */
export async function checkByAgent(
  { id, agent, primitive, parameters, test: { timeoutMs } }: Subject,
  storage: AbsentStorage,
  { runAgent, metadataOf }: CheckRunners,
): Promise<CheckResult> {
  const { provider = '', type = '' } = primitive;
  if (isStorage(primitive)) return unchecked('a check could touch shared storage');
  if (NOT_VALIDATED.test(type)) return unchecked('its agent can validate it only where it runs');
  if (parameters === undefined) return unchecked('its parameters depend on rules');
  if (Object.values(parameters).some((value) => isBelow(value, storage.directories)))
    return unchecked(ON_MOVING_STORAGE);
  // An agent without the action prints its usage, with an exit code that would look like a finding.
  if (!/name=["']validate-all["']/.test((await metadataOf(agent)) ?? ''))
    return unchecked('its agent has no validate-all action');
  const attributes = { ...parameters, OCF_CHECK_LEVEL: '10', CRM_meta_timeout: String(timeoutMs) };
  const operation = {
    resource: id,
    operation: 'validate-all',
    intervalMs: 0,
    timeoutMs,
    attributes,
  } as const;
  const {
    rcCode,
    opStatus,
    exitReason,
    errorOutput = '',
  } = await runAgent({ class: 'ocf', provider, type, ...operation });
  if (rcCode === OCF.ok) return undefined;
  const reason =
    exitReason ?? errorLineIn(errorOutput.split('\n'), { orLast: true }) ?? `exit code ${rcCode}`;
  const isAnswer = opStatus === OP_STATUS.done || opStatus === OP_STATUS.notInstalled;
  if (!isAnswer || !CERTAIN.includes(rcCode))
    return unchecked(`validate-all has no certain result: ${reason}`);
  return judged(`validate-all fails: ${reason}`, `${reason}\n${errorOutput}`, storage);
}

/**
 * Decides whether a failure is a finding. While storage is absent, it is one only if the output names a missing file
 * that is not on that storage.
 */
async function judged(reason: string, output: string, storage: AbsentStorage): Promise<CheckResult> {
  let lacksOwnFile = false;
  for (const path of new Set((output.match(/(?<![\w/:.])\/[\w./@+-]*\w/g) ?? []).slice(0, 20))) {
    if (isBelow(path, storage.directories)) return unchecked(ON_MOVING_STORAGE);
    if (!(await stat(path).then(() => false, isAbsence))) continue;
    if (await appearsLater(path, storage.directories)) return unchecked(ON_MOVING_STORAGE);
    lacksOwnFile = true;
  }
  return !storage.isAny || (lacksOwnFile && !storage.isAnywhere)
    ? unready(reason)
    : unchecked(ON_MOVING_STORAGE);
}

async function run(
  runner: CheckRunners['runner'],
  command: readonly string[],
  environment: Readonly<Record<string, string>>,
  timeoutMs: number,
): Promise<{
  code: number | undefined;
  problem: string | undefined;
  line: string | undefined;
  output: string;
}> {
  const args = ['-c', 'exec "$@" 2>&1', 'sh', ...command];
  const result = await runner.run({ file: '/bin/sh', args, environment, timeoutMs });
  const { code, stdout: output } = result;
  const line = errorLineIn(output.split('\n'), { orLast: true });
  return { code, problem: processProblem(result), line, output };
}
