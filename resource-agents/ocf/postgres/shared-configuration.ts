import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import { AgentError, unlessAbsent } from '@holdfast/agent-sdk';
import { isSecretName, redactValue, resourceIdOf } from '@holdfast/model';
import { parseSharedSetting, sharedEntriesIn, sharedSettingsIn } from '@holdfast/replication';
import { admittedAddresses, rememberedPeers } from '../../shared/database/peers.ts';
import { homeOf } from '../../shared/database/server-programs.ts';
import { withFileLock } from '../../shared/processes/file-lock.ts';
import { writeRunFile } from '../../shared/processes/run-files.ts';
import { postmasterPid, signalAll } from '../../shared/processes/server-processes.ts';
import { AUTO_CONF } from './auto-conf.ts';
import { hbaFile, mainFile, settingsIn } from './configuration-files.ts';
import { ManagedSection } from './managed-section.ts';
import { adminRole, type Context, isManaged, ownRoles } from './parameters.ts';
import { query } from './server-status.ts';
import { ownSettings } from './server-tls.ts';
import { settingsProblem } from './setting-checks.ts';

/*
 * With `replication_password`, the cluster's configuration is the source of one section in each of postgresql.conf,
 * pg_hba.conf and .pgpass. A value that fails its check is never left in a file, because the next start would fail.
 */

const LISTEN = "listen_addresses = '*'";
/** Settings that are about passwords, and hold none. */
const PASSWORD_OPTION = /^(password_encryption|md5_password_warnings|passwordcheck\.|.*_supports_reload$)/;
const AGENT_RULE =
  /^(local all ".*" peer|host ((replication|postgres) ".*|all ".*_admin)" \S+ scram-sha-256|host all ".*" all reject)$/;
const RULE_ERROR = `select line_number || ' ' || coalesce(error, 'invalid rule') from pg_hba_file_rules
  where error is not null or type is null order by line_number limit 1`;

/**
 * Brings the files up to date, and reloads a running server. What is refused appears in `sharedWarnings`.
 * @param answers whether the server answers queries. Only it can check new rules for clients.
 * @returns whether a file may have changed
 */
export async function applyShared(context: Context, answers: boolean): Promise<boolean> {
  if (!isManaged(context)) return false;
  const problems: string[] = [];
  let isOutdated = false;
  try {
    isOutdated = (await outdatedFile(context)) !== undefined;
    if (isOutdated)
      await withSharedLock(context, async () => problems.push(...(await writeFiles(context, answers))));
  } catch (error) {
    problems.push(`the shared configuration is not applied: ${(error as Error).message}`);
  }
  if (problems.length > 0) writeRunFile(refusalFile(context), problems.join('\n'));
  else rmSync(refusalFile(context), { force: true });
  return isOutdated;
}

/** Returns why the parameters cannot be applied on this node, without applying them. @throws AgentError */
export async function sharedProblem(context: Context): Promise<string | undefined> {
  const { hba } = await sectionsOf(context);
  let problem = overrideWarnings(context)[0];
  await withSharedLock(context, async () => {
    problem ??= await checkSettings(context);
    if (!hba.has(rulesOf(context))) problem ??= await tryRules(context, hba, false);
  });
  return problem;
}

/** Returns a file whose section differs from the parameters. @throws AgentError */
export async function outdatedFile(context: Context): Promise<string | undefined> {
  const { settings, hba, passwords } = await sectionsOf(context);
  if (!passwords.has(passwordLines(context))) return passwords.path;
  if (!settings.has(settingLines(context))) return settings.path;
  return hba.has(rulesOf(context)) && !existsSync(backupOf(hba)) ? undefined : hba.path;
}

/** Returns what keeps the shared configuration from taking effect on this node. */
export function sharedWarnings(context: Context): string[] {
  const { settings, hba, replication_password: password } = context.parameters;
  if (!isManaged(context))
    return settings || hba || password
      ? [
          'the shared configuration has no effect without replication_password and a replication_user of its own',
        ]
      : [];
  return [...refusedShared(context), ...overrideWarnings(context)];
}

/** Returns what `applyShared` has last refused. Each entry names the part and, after a colon, the cause. */
export function refusedShared(context: Context): string[] {
  if (!isManaged(context)) return [];
  return unlessAbsent(() => readFileSync(refusalFile(context), 'utf8'))?.split('\n') ?? [];
}

function overrideWarnings(context: Context): string[] {
  const local = new Map(settingsIn(join(context.parameters.pgdata, AUTO_CONF)));
  // The agent itself removes its limit for slots and its certificate once it sees others.
  const yielding = ['max_slot_wal_keep_size', ...ownSettings(context)];
  return [...settingsOf(context)]
    .filter(([name, value]) => !yielding.includes(name) && (local.get(name) ?? value) !== value)
    .map(
      ([name]) => `${AUTO_CONF} overrides the shared setting ${name}: run ALTER SYSTEM RESET ${name} there`,
    );
}

async function writeFiles(context: Context, answers: boolean): Promise<string[]> {
  const { settings, hba, passwords } = await sectionsOf(context);
  const problems: string[] = [];
  const before = [settings.lines, hba.lines].join();
  const isMoved = !settings.has(settings.lines) || !hba.has(hba.lines);
  if (!passwords.has(passwordLines(context))) passwords.write(passwordLines(context));
  if (!settings.has(settingLines(context))) {
    const problem = await checkSettings(context);
    if (problem === undefined) settings.write(settingLines(context));
    else problems.push(`the shared settings are not applied: ${problem}`);
    if (settings.lines.length === 0) settings.write([LISTEN]);
  }
  // A power failure has interrupted a trial.
  if (existsSync(backupOf(hba))) restoreRules(hba);
  const firstShared = hba.lines.findIndex((each) => !AGENT_RULE.test(each));
  const accepted = [...agentRules(context), ...(firstShared < 0 ? [] : hba.lines.slice(firstShared))];
  if (!hba.has(accepted)) hba.write(accepted);
  const problem = answers && !hba.has(rulesOf(context)) ? await tryRules(context, hba, true) : undefined;
  if (problem !== undefined) problems.push(`the shared access rules are not applied: ${problem}`);
  if (isMoved || before !== [settings.lines, hba.lines].join()) reload(context);
  return problems;
}

/** Returns why the parameter `settings` cannot be applied. This needs no running server. */
export async function checkSettings(context: Context): Promise<string | undefined> {
  const { settings: section } = await sectionsOf(context);
  const malformed = sharedEntriesIn(context.parameters.settings).find((each) => !parseSharedSetting(each));
  if (malformed !== undefined) return `"${malformed}" is not of the form NAME=VALUE`;
  return settingsProblem(context, settingsOf(context), { section, lines: settingLines(context) });
}

/** Has the server parse the rules, which it can do only in the real file. Returns its first complaint. */
async function tryRules(context: Context, hba: ManagedSection, keeps: boolean): Promise<string | undefined> {
  const rules = rulesOf(context);
  const continued = rules.find((each) => /#|\\$/.test(each.replace(/"[^"]*"/g, '')));
  if (continued !== undefined) return `"${continued}" must have neither a comment nor a backslash at its end`;
  hba.write(hba.lines, backupOf(hba));
  hba.write(rules);
  const error = await query(context, RULE_ERROR).catch(({ message }: Error) => `0 ${message}`);
  if (error === '' && keeps) rmSync(backupOf(hba));
  else {
    restoreRules(hba);
    // Another reload may have met the rules on trial.
    reload(context);
  }
  if (error === '') return undefined;
  const line = hba.textWith(rules).split('\n')[Number.parseInt(error, 10) - 1];
  return `${error.replace(/^\d+ /, '')}${line ? ` in "${line}"` : ''}`;
}

function settingsOf({ parameters }: Context): Map<string, string> {
  return sharedSettingsIn(parameters.settings);
}

function settingLines(context: Context): string[] {
  const lines = [...settingsOf(context)].map(
    ([name, value]) => `${name} = '${value.replace(/['\\]/g, '$&$&')}'`,
  );
  return [LISTEN, ...lines];
}

/** These come first, so that no other rule can lock out the agent or a replica. */
function agentRules(context: Context): string[] {
  const { pgdata, user, replication_user: replicator } = context.parameters;
  const nodes = admittedAddresses(rememberedPeers(pgdata))?.map(
    (each) => `${each}/${isIPv6(each) ? 128 : 32}`,
  );
  return [
    `local all "${user}" peer`,
    ...(nodes ? ['samehost', ...nodes] : ['all']).flatMap((address) =>
      ['replication', 'postgres'].map(
        (database) => `host ${database} "${replicator}" ${address} scram-sha-256`,
      ),
    ),
    // The role can read every file of the server, so a rule for all clients must not admit it.
    ...(nodes ? [rejectionOf(replicator)] : []),
    ...['samehost', ...(nodes ?? [])].map((each) => `host all "${adminRole(context)}" ${each} scram-sha-256`),
    rejectionOf(adminRole(context)),
  ];
}

function rejectionOf(role: string): string {
  return `host all "${role}" all reject`;
}

function rulesOf(context: Context): string[] {
  return [...agentRules(context), ...sharedEntriesIn(context.parameters.hba)];
}

function passwordLines({ parameters }: Context): string[] {
  const fields = [parameters.replication_user, parameters.replication_password ?? ''];
  if (fields.some((each) => /[\r\n]/.test(each)))
    throw new AgentError(
      'replication_user or replication_password has a line break, which .pgpass cannot hold',
    );
  return [`*:*:*:${fields.map((each) => each.replace(/[:\\]/g, '\\$&')).join(':')}`];
}

async function sectionsOf(
  context: Context,
): Promise<Record<'settings' | 'hba' | 'passwords', ManagedSection>> {
  const owner = statSync(context.parameters.pgdata);
  const common = { resource: resourceIdOf(context.instance), owner };
  // Debian's wrapper of psql reads postgresql.conf as the calling user, so the file is closed only if it must be.
  const hasSecret = settingsOf(context)
    .entries()
    .some(([name, value]) => !PASSWORD_OPTION.test(name) && redactValue(name, value, isSecretName) !== value);
  return {
    settings: new ManagedSection(mainFile(context), { ...common, place: 'last', hasSecret }),
    hba: new ManagedSection(hbaFile(context), { ...common, place: 'first' }),
    passwords: await passwordSection(context, owner),
  };
}

/** Hands the files back to the host. The shared settings and rules stay in effect. @throws AgentError */
export async function dissolveShared(context: Context): Promise<void> {
  const { settings, hba, passwords } = await sectionsOf(context);
  const { replication_user: replicator } = context.parameters;
  const roles = [replicator, adminRole(context)].map((each) => ` "${each}" `);
  // A role with a chosen name keeps its login, with which it could read every file of the server.
  const kept = ownRoles(context).includes(replicator) ? undefined : rejectionOf(replicator);
  await withSharedLock(context, async () => {
    passwords.dissolve(() => false);
    settings.dissolve(() => true);
    hba.dissolve(
      (line) => line === kept || !AGENT_RULE.test(line) || !roles.some((each) => line.includes(each)),
    );
  });
}

/** Lets a node that has no data yet log in to the primary. @throws AgentError */
export async function writePassword(context: Context, owner: { uid: number; gid: number }): Promise<void> {
  const lines = passwordLines(context);
  const section = await passwordSection(context, owner);
  if (!section.has(lines)) section.write(lines);
}

async function passwordSection(
  context: Context,
  owner: { uid: number; gid: number },
): Promise<ManagedSection> {
  const home = await homeOf(context, owner.uid);
  if (!home) throw new AgentError(`the user ${owner.uid} has no home directory for .pgpass`);
  return new ManagedSection(join(home, '.pgpass'), {
    resource: resourceIdOf(context.instance),
    place: 'first',
    owner,
  });
}

export async function withSharedLock(context: Context, task: () => Promise<unknown>): Promise<void> {
  mkdirSync(context.runFolder, { recursive: true });
  // One lock serves all resources, because they may share .pgpass.
  const lock = join(context.runFolder, 'postgres-shared.lock');
  if (!(await withFileLock(lock, async () => void (await task()))))
    throw new AgentError('another action is changing the configuration files');
}

function restoreRules(hba: ManagedSection): void {
  hba.write(hba.linesIn(backupOf(hba)));
  rmSync(backupOf(hba));
}

function reload({ parameters }: Context): void {
  const pid = postmasterPid(parameters.pgdata);
  if (pid !== undefined) signalAll([pid], 'SIGHUP');
}

function backupOf({ path }: ManagedSection): string {
  return `${path}.holdfast-previous`;
}

function refusalFile({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${resourceIdOf(instance)}.refused`);
}
