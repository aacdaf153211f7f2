import { networkInterfaces } from 'node:os';
import {
  asUserOf,
  configurationTestOf,
  environmentFilesOf,
  environmentOf,
  hasKnownServer,
  type UnitProperties,
} from '@holdfast/executor';
import { unsafeForRoot } from '@holdfast/executor/host';
import { isStorage, OCF, OP_STATUS } from '@holdfast/model';
import { type ProcessRunner, processProblem } from '@holdfast/ports';
import { errorLineIn, quoteForShell } from '@holdfast/text';
import type { AgentActions } from '../lifecycle/daemon-view.ts';
import { type CheckResult, SUPPLIED_LATER, unchecked } from './check-result.ts';
import { isBelow, readStart } from './host-files.ts';
import { judgeFailure } from './judge-failure.ts';
import type { Subject } from './subjects.ts';
import type { Supplies } from './supplies.ts';

/** The programs that a check may run. */
export interface CheckRunners {
  readonly runner: Pick<ProcessRunner, 'run'>;
  readonly runAgent: AgentActions['runAgent'];
  /** Returns the metadata of an installed agent. */
  readonly metadataOf: (agent: string) => Promise<string | null | undefined>;
}

/** A program that tests a resource. */
interface Test {
  readonly command: readonly string[];
  /** The unit whose user, groups and directory it gets. Without one it runs as root, as an agent does. */
  readonly unit: UnitProperties | undefined;
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Whether it is the operator's own. That may connect to other servers, and any exit code is its answer. */
  readonly isOwn: boolean;
}

/** Agents whose validation calls a provider's API, or needs an address that only the active node has. */
const NOT_VALIDATED =
  /^(?:(?:aws|azure|gcp|aliyun|openstack|ibm|powervs).*|ocivip|provider-address|IPsrcaddr|Route|SendArp|portblock)$/i;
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
/** The exit code of the scripts below if they cannot prepare for the test. */
const NOT_PREPARED = 125;

/** Runs after the change of user, because the unit's variables must not reach a process that is still root. */
const AS_STARTED = `if [ "$(id -u)" != 0 ]; then
  USER=$(id -un); HOME=$(getent passwd "$USER" | cut -d: -f6); export USER HOME LOGNAME="$USER"
fi
case $1 in '~') cd "$HOME" ;; *) cd "\${1:-/}" ;; esac 2> /dev/null || cd /
shift; eval "$HOLDFAST_UNIT_VARIABLES"; exec "$@"`;
/** Runs a program in a network namespace of its own, which has certain addresses and reaches no other host. */
const WITH_ADDRESSES = `unshare --net true || exit ${NOT_PREPARED}
exec unshare --net sh -c 'ip link set lo up || exit ${NOT_PREPARED}
for address in $0; do ip address replace "$address" dev lo || exit ${NOT_PREPARED}; done; exec "$@"' "$0" "$@"`;

/** Runs the command of a resource's `validate-all` operation. */
export async function checkByCommand(
  { id, test: { command = '', timeoutMs } }: Subject,
  units: readonly UnitProperties[],
  supplies: Supplies,
  { runner }: Pick<CheckRunners, 'runner'>,
): Promise<CheckResult> {
  // A wrapper has no user of its own. A dynamic user exists only while its unit runs.
  const unit = units.findLast((each) => each.name.endsWith('.service') && each.DynamicUser !== 'yes');
  const unsafe = ['', 'root', '0'].includes(unit?.User ?? '') && (await unsafeForRoot(command));
  if (unsafe) return unchecked(unsafe);
  const variables = unit ? environmentOf(unit, await environmentTextsOf(unit)) : {};
  const test = {
    command: ['/bin/sh', '-c', 'eval "$HOLDFAST_TEST_COMMAND"'],
    environment: variables,
    unit,
    timeoutMs,
    isOwn: true,
  };
  return runTest(test, supplies, runner, { HOLDFAST_RESOURCE: id, HOLDFAST_TEST_COMMAND: command });
}

/** Runs the configuration tests of the known servers among a resource's units. */
export async function checkConfiguration(
  { test: { timeoutMs } }: Subject,
  units: readonly UnitProperties[],
  supplies: Supplies,
  { runner }: Pick<CheckRunners, 'runner'>,
): Promise<CheckResult> {
  for (const unit of units.filter(hasKnownServer)) {
    if (environmentFilesOf(unit).some(({ path }) => isBelow(path, supplies.paths)))
      return unchecked(SUPPLIED_LATER);
    const test = configurationTestOf(unit, await environmentTextsOf(unit));
    if (test === undefined) continue;
    if (unit.DynamicUser === 'yes') return unchecked(`the user of ${unit.name} exists only while it runs`);
    const result = await runTest({ ...test, unit, timeoutMs, isOwn: false }, supplies, runner);
    if (result) return result;
  }
  return undefined;
}

/** Runs the configuration test of the server that an agent starts. */
export function checkServerOfAgent(
  { test: { timeoutMs } }: Subject,
  command: readonly string[],
  supplies: Supplies,
  { runner }: Pick<CheckRunners, 'runner'>,
): Promise<CheckResult> {
  return runTest({ command, unit: undefined, environment: {}, timeoutMs, isOwn: false }, supplies, runner);
}

/** Runs the `validate-all` action of an OCF agent, unless that could touch shared storage or mislead. */
export async function checkByAgent(
  { id, agent, primitive, parameters, test: { timeoutMs } }: Subject,
  supplies: Supplies,
  { runAgent, metadataOf }: Omit<CheckRunners, 'runner'>,
): Promise<CheckResult> {
  const { provider = '', type = '' } = primitive;
  if (isStorage(primitive)) return unchecked('a check could touch shared storage');
  if (NOT_VALIDATED.test(type)) return unchecked('its agent can validate it only where it runs');
  if (parameters === undefined) return unchecked('its parameters depend on rules');
  if (Object.values(parameters).some((value) => isBelow(value, supplies.paths)))
    return unchecked(SUPPLIED_LATER);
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
  const mayNeedOthers = rcCode !== OCF.notInstalled && (supplies.hasServer || supplies.addresses.length > 0);
  const failure = { reason: `validate-all fails: ${reason}`, output: `${reason}\n${errorOutput}` };
  return judgeFailure({ ...failure, mayNeedOthers }, supplies);
}

async function environmentTextsOf(unit: UnitProperties): Promise<string[]> {
  const texts: string[] = [];
  for (const { path } of environmentFilesOf(unit)) texts.push((await readStart(path)) ?? '');
  return texts;
}

/** @param own further variables, which are not the unit's */
async function runTest(
  { command, unit, environment, timeoutMs, isOwn }: Test,
  supplies: Supplies,
  runner: CheckRunners['runner'],
  own: Readonly<Record<string, string>> = {},
): Promise<CheckResult> {
  const variables = Object.entries(environment);
  const exports = variables.map(([name, value]) => `export ${name}=${quoteForShell(value)}`).join('\n');
  // systemd marks a directory that may be missing.
  const directory = unit?.WorkingDirectory.replace(/^[!-]/, '') ?? '';
  const started = ['/bin/sh', '-c', AS_STARTED, 'sh', directory, ...command];
  const run = async (wrapper: readonly string[]) => {
    const result = await runner.run({
      file: '/bin/sh',
      args: ['-c', 'exec "$@" 2>&1', 'sh', ...wrapper, ...(unit ? asUserOf(unit, started) : started)],
      environment: { ...own, HOLDFAST_UNIT_VARIABLES: exports },
      timeoutMs,
    });
    return { code: result.code, output: result.stdout, problem: processProblem(result) };
  };
  const first = await run([]);
  const [, address, errno] = (!isOwn && BIND_FAILURE.exec(first.output)) || [];
  // The test lacks the unit's capabilities, and a standby lacks the virtual IP.
  if (first.code === 0 || (address && (errno !== EADDRNOTAVAIL || supplies.addresses.includes(address))))
    return undefined;
  const secrets = variables.flatMap(([, value]) =>
    value.length < SECRET_CHARS || value.startsWith('/') ? [] : value,
  );
  const { code, output, problem = '' } = first;
  const line = secrets.reduce(
    (text, secret) => text.replaceAll(secret, '***'),
    errorLineIn(output.split('\n'), { orLast: true }) ?? problem,
  );
  const what = isOwn ? 'its test' : 'its configuration test';
  if (code === undefined || (!isOwn && NOT_RUN.includes(code)))
    return unchecked(`${what} has no result: ${line}`);
  let mayNeedOthers = isOwn && supplies.hasServer;
  if (supplies.addresses.length > 0) {
    const second = await run([
      '/bin/sh',
      '-c',
      WITH_ADDRESSES,
      [...hostAddresses(), ...supplies.addresses].join(' '),
    ]);
    if (second.code === 0) return undefined;
    mayNeedOthers ||= second.code === undefined || second.code === NOT_PREPARED;
  }
  const named = `${own.HOLDFAST_TEST_COMMAND ?? ''}\n${output}`;
  return judgeFailure({ reason: `${what} fails: ${line}`, output: named, mayNeedOthers }, supplies);
}

function hostAddresses(): string[] {
  const all = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return all.flatMap(({ address, internal }) => (internal ? [] : address));
}
