import { resolve } from 'node:path';
import type { StatusReport } from '@holdfast/client';
import {
  type ConfigurationDraft,
  readConfiguration,
  readStatements,
  setResourceValue,
} from '@holdfast/formats';
import { type ClusterInformation, DELETION_PROTECTION, HoldfastError, resourceValues } from '@holdfast/model';
import type { HostSurvey } from '@holdfast/replication';
import { type CommitOptions, editConfiguration } from '../configuration/edit-configuration.ts';
import { refuseAddressConflict, restrictToNodes } from '../example/place-in-cluster.ts';
import { missingPart, stoppedAddress, troubleIn } from './complete-database.ts';
import { type CreationPlan, planCreation } from './creation-plan.ts';
import type { DatabaseProcedure } from './database-procedure.ts';
import { type DatabaseState, readCluster } from './database-state.ts';
import { addReadAddress, readAddressId } from './read-address.ts';
import { nodesIn, parametersOf, postgresResources, readDatabases } from './read-databases.ts';
import { unfinishedRemovals } from './remove-database.ts';
import { generatePassword, problemsIn, runOnNodes, type StepParameters } from './setup-steps.ts';

const USUAL_PORT = 5432;

export interface CreationOptions {
  readonly address: string;
  /** The address for readers. It can be added to an existing database. */
  readonly readAddress: string | undefined;
  /** @default every node that can run resources */
  readonly nodes: readonly string[] | undefined;
  /** The addresses from which clients may log in, as pg_hba.conf writes them. @default the nodes' subnets */
  readonly clients: readonly string[] | undefined;
  readonly directory: string | undefined;
  /** @default 5432, or the next port that no database of the cluster has */
  readonly port: number | undefined;
  /** The replication mode. The cluster requires it with fewer than three nodes. */
  readonly synchronous: string | undefined;
  /** The node whose server is kept. */
  readonly adopted: string | undefined;
  readonly commit: CommitOptions;
}

/**
 * Creates a replicated PostgreSQL database, or continues an interrupted creation. Each step leaves a state from which
 * the same call continues. Returns the state once every node replicates, or undefined after a dry run.
 * @throws HoldfastError DATABASE_NOT_READY, DATABASE_STEP_FAILED, TIMEOUT
 */
export async function createDatabase(
  procedure: DatabaseProcedure,
  options: CreationOptions,
): Promise<DatabaseState | undefined> {
  const { client, id, log } = procedure;
  const { information, status } = await readCluster(client);
  const members = status.nodes.filter(({ witness }) => !witness).map(({ name }) => name);
  const parameter = (name: string, resource = id) =>
    resourceValues(information.configuration, 'params')(resource, name);
  const configured = nodesIn(parameter('hosts'));
  const nodes = options.nodes ?? configured ?? members;
  const unknown = nodes.find((each) => !members.includes(each));
  if (unknown !== undefined) throw procedure.refusal(`${unknown} is not a node that can run resources`);
  if (parameter('replication_password') === undefined) {
    const [removed] = unfinishedRemovals(information.configuration);
    if (removed !== undefined)
      throw procedure.refusal(`the removal of ${removed} is not finished: run holdfast db remove ${removed}`);
    if (status.resources.some((each) => each.id === id))
      throw procedure.refusal(`the resource ${id} exists, and was not made by this command`);
    const place = placeBeside(procedure, information, { ...options, nodes });
    await configure(procedure, { ...options, nodes, place }, status, members);
  } else {
    const readAddress = parameter('ip', readAddressId(id));
    const differences = {
      '--address': parameter('ip', `${id}-address`) !== options.address,
      '--read-address':
        options.readAddress !== undefined && (readAddress ?? options.readAddress) !== options.readAddress,
      '--directory': options.directory !== undefined && options.directory !== parameter('pgdata'),
      '--synchronous':
        options.synchronous !== undefined && options.synchronous !== (parameter('synchronous') ?? 'strict'),
      '--nodes': configured !== undefined && configured.toSorted().join() !== nodes.toSorted().join(),
      '--clients': options.clients?.some((each) => !parameter('hba')?.includes(ruleFor(each))),
    };
    const [option] = Object.entries(differences).find(([, differs]) => differs) ?? [];
    if (option !== undefined) throw procedure.refusal(`${id} exists, with another value of ${option}`);
    log(`${id} is configured already`);
    const address = readAddress === undefined ? options.readAddress : undefined;
    if (address !== undefined) {
      log(`adding the address ${address} for readers`);
      await editConfiguration(client, (draft) => addReadAddress(draft, { id, address }), options.commit);
    }
  }
  if (options.commit.dryRun) return undefined;
  const { primary } = await procedure.step('the first promotion', {
    missing: (now) => (now.primary ? undefined : (troubleIn(now, nodes) ?? 'no server is the primary yet')),
  });
  log(`${primary} is the primary; waiting for the replicas`);
  return procedure.step('building the replicas', {
    missing: (now) =>
      now.obstacle ??
      missingPart(now, nodes) ??
      (options.readAddress && stoppedAddress(now, readAddressId(id))),
  });
}

/** Returns the arguments of a survey that keep a further database out of the way of those on its nodes. */
function placeBeside(
  procedure: DatabaseProcedure,
  information: ClusterInformation,
  { nodes, directory, port, adopted }: CreationOptions & { readonly nodes: readonly string[] },
): StepParameters {
  const others = postgresResources(information.configuration).filter(
    (id) => nodesIn(parametersOf(information, id)('hosts'))?.some((each) => nodes.includes(each)) ?? true,
  );
  const owner =
    directory &&
    others.find((id) => resolve(parametersOf(information, id)('pgdata') ?? '/') === resolve(directory));
  if (owner)
    throw procedure.refusal(`${directory} is the data directory of ${owner}: choose another --directory`);
  if (others.length > 0 && adopted !== undefined && !directory)
    throw procedure.refusal(
      `the nodes run ${others.join(', ')}: name the data directory to adopt with --directory`,
    );
  const taken = readDatabases(information, Date.now())
    .filter(({ id }) => others.includes(id))
    .flatMap(({ copies }) => copies.map(({ address = '' }) => Number(address.split(':').at(-1))));
  // A database that is stopped reports no port, and most likely has one of the first.
  const free = Math.max(USUAL_PORT + others.length, ...taken.map((each) => each + 1));
  // The package's own directory has one of these names, and may be that of another database.
  return {
    port: String(port ?? free),
    ...(directory
      ? { pgdata: directory }
      : others.length > 0 && {
          name: /^(main|data)$/.test(procedure.id) ? `${procedure.id}-db` : procedure.id,
        }),
  };
}

async function configure(
  procedure: DatabaseProcedure,
  options: CreationOptions & { readonly nodes: readonly string[]; readonly place: StepParameters },
  status: StatusReport,
  members: readonly string[],
): Promise<void> {
  const { client, id, log } = procedure;
  const { nodes, place, commit } = options;
  if (nodes.length < 2) throw procedure.refusal('a replicated database needs at least two nodes');
  const idle = status.nodes.find(
    (each) => nodes.includes(each.name) && (each.state !== 'online' || each.standby || each.maintenance),
  );
  if (idle) throw procedure.refusal(`${idle.name} is not online, or is in standby or maintenance`);
  log(`checking ${nodes.join(', ')}`);
  const surveys = await runOnNodes<HostSurvey>(procedure, nodes, 'survey', place);
  const hosts = new Map(
    surveys.flatMap((each) => (each.problem === undefined ? [[each.node, each.value] as const] : [])),
  );
  const plan = problemsIn(surveys) ?? planCreation(hosts, options.adopted);
  if (typeof plan === 'string') throw procedure.refusal(plan);
  if (options.port !== undefined && String(options.port) !== plan.port)
    throw procedure.refusal(`the configuration of ${plan.directory} sets the port ${plan.port}`);
  const edit = editFor(id, plan, options, status, members);
  const { warnings } = await editConfiguration(client, edit, { dryRun: true });
  for (const each of [...plan.warnings, ...warnings]) commit.warn?.(each);
  if (options.adopted !== undefined) await checkImported(procedure, plan);
  for (const each of plan.steps) log(each);
  if (commit.dryRun) return;
  const parameters = {
    pgdata: plan.directory,
    port: plan.port,
    source: plan.source,
    adopts: String(options.adopted !== undefined),
  };
  // An adopted server stops last, so that a failure on another node leaves it running.
  for (const group of [nodes.filter((each) => each !== plan.source), [plan.source]]) {
    const prepared = await runOnNodes<{ movedTo?: string }>(procedure, group, 'prepare', parameters);
    const problem = problemsIn(prepared);
    if (problem !== undefined) throw new HoldfastError('DATABASE_NOT_CREATED', { id, problem });
    for (const each of prepared)
      if (each.problem === undefined && each.value.movedTo)
        log(`${each.node}: the unused database is in ${each.value.movedTo}`);
  }
  await editConfiguration(client, edit, { isChecked: false });
  log(`configured ${id}; waiting for the primary`);
}

/** The adopted server must not be stopped for settings that the agent would then refuse. */
async function checkImported(
  procedure: DatabaseProcedure,
  { source, directory, settings }: CreationPlan,
): Promise<void> {
  const problem = problemsIn(
    await runOnNodes(procedure, [source], 'check-settings', { pgdata: directory, settings }),
  );
  if (problem !== undefined) throw procedure.refusal(problem);
}

function editFor(
  id: string,
  plan: CreationPlan,
  {
    address,
    readAddress,
    nodes,
    adopted,
    synchronous,
    clients = adopted === undefined ? ['samenet'] : [],
  }: CreationOptions & { readonly nodes: readonly string[] },
  status: StatusReport,
  members: readonly string[],
): (draft: ConfigurationDraft) => void {
  const statements = `
primitive ${id} ocf:holdfast:postgres \\
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=30s on-fail=demote \\
  op start timeout=60s op stop timeout=120s op promote timeout=60s op demote timeout=120s
clone ${id}s ${id} meta promotable=true notify=true ${nodes.length < members.length ? `clone-max=${nodes.length}` : ''}
primitive ${id}-address ocf:holdfast:vip op monitor interval=10s timeout=20s
colocation ${id}-address-with-primary inf: ${id}-address ${id}s:Promoted
order ${id}-primary-first inf: ${id}s:promote ${id}-address:start`;
  const text = `${statements}${restrictToNodes(id, readConfiguration(statements), nodes, members)}`;
  // The names of the nodes need not resolve.
  const hosts = status.nodes
    .filter(({ name, addresses }) => nodes.includes(name) && addresses?.[0])
    .map(({ name, addresses }) => `${name}=${addresses?.[0]?.replace(/^\[|\]?:\d+$/g, '')}`);
  const parameters = {
    pgdata: plan.directory,
    synchronous,
    hosts: hosts.join(' '),
    replication_user: `holdfast_${id}`,
    replication_password: generatePassword(),
    settings: plan.settings,
    hba: [...plan.rules, ...clients.map(ruleFor)].join('; '),
  };
  return (draft) =>
    refuseAddressConflict(draft, () => {
      draft.update(readStatements(text, { source: id }), 'create');
      if (
        !draft
          .configuration()
          .options.some(({ pairs }) => pairs.some(({ name }) => name === DELETION_PROTECTION))
      )
        draft.update(readStatements(`property ${DELETION_PROTECTION}=true`, { source: id }));
      setResourceValue(draft, `${id}-address`, 'params', 'ip', address);
      for (const [name, value] of Object.entries(parameters))
        if (value) setResourceValue(draft, id, 'params', name, value);
      if (readAddress !== undefined) addReadAddress(draft, { id, address: readAddress });
    });
}

function ruleFor(network: string): string {
  return `host all all ${network} scram-sha-256`;
}
