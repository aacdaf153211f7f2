import { join } from 'node:path';
import { CACHE_ONLY, isRedisAgent, isShellTrue, isTrue, OCF, resourceIdOf } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { Invocation, ProcedureContext, ProcedureReport } from '../agents/invocation.ts';
import { type RedisFiles, readRedisFiles } from './redis-files.ts';
import { RECORD_SET, RedisRecords } from './redis-records.ts';
import { queryRedisServer, type RedisServer } from './redis-server.ts';
import { readRedisSettings } from './redis-settings.ts';

/*
 * `ocf:heartbeat:redis` promotes any instance, and the others then replace their data with that one's. The checks here
 * precede its operations. Each node reports in its probe whether it has data. The only one with data is recorded as
 * the last primary, for which the agent then waits. A node is admitted once it is known that a primary may replace its
 * data. A resource that had a primary before these checks keeps running without the settings that they require.
 */

const OPERATIONS = ['monitor', 'start', 'promote', 'demote'];
const OR_CACHE = `or set the meta attribute ${CACHE_ONLY}=true if the data may be lost`;

/** This node's Redis instance. */
interface Instance {
  readonly files: RedisFiles;
  readonly server: RedisServer | undefined;
  readonly hasData: boolean;
  readonly isAppendOnly: boolean;
}

/** Adds the checks to an operation of a promotable `ocf:heartbeat:redis`. Returns any other invocation unchanged. */
export function withRedisGuard(run: AgentRun, invocation: Invocation): Invocation {
  if (!isRedisAgent(run) || run.intervalMs > 0 || !OPERATIONS.includes(run.operation)) return invocation;
  const isReplicated = Number(metaOf(invocation, 'promoted-max')) > 0;
  if (!isReplicated || isTrue(metaOf(invocation, CACHE_ONLY))) return invocation;
  return { ...invocation, procedure: (context) => new RedisGuard(run, invocation, context).run() };
}

function metaOf({ env }: Invocation, name: string): string | undefined {
  return env[`OCF_RESKEY_CRM_meta_${name.replaceAll('-', '_')}`];
}

class RedisGuard {
  readonly #run: AgentRun;
  readonly #invocation: Invocation;
  readonly #context: ProcedureContext;
  readonly #records: RedisRecords;
  readonly #node: string;

  constructor(run: AgentRun, invocation: Invocation, context: ProcedureContext) {
    this.#run = run;
    this.#invocation = invocation;
    this.#context = context;
    this.#records = new RedisRecords(context, resourceIdOf(run.resource));
    this.#node = metaOf(invocation, 'on_node') ?? '';
  }

  async run(): Promise<ProcedureReport> {
    const { operation } = this.#run;
    if (operation === 'monitor') return this.#probe();
    const refusal = await this.#refusal().catch(
      (error: Error) => `its data cannot be checked: ${error.message}`,
    );
    if (refusal !== undefined) return { code: OCF.error, exitReason: refusal, stdout: '', stderr: '' };
    const result = await this.#context.execute([operation], { isRepeatable: false });
    // Without this report, the earlier one stands, which at worst holds up a promotion.
    if (result.code === OCF.ok && operation !== 'demote') await this.#reportServer().catch(() => undefined);
    return result;
  }

  /** Corrects the report of an admitted node. Its append-only file is not empty even if every key has been deleted. */
  async #reportServer(): Promise<void> {
    if ((await this.#records.primary()) === undefined || !(await this.#records.isAdmitted(this.#node)))
      return;
    if (this.#run.operation === 'promote') return this.#records.report('serving');
    if ((await this.#inspect()).server?.mayHaveKeys === false) await this.#records.report('empty');
  }

  async #refusal(): Promise<string | undefined> {
    const { operation } = this.#run;
    const primary = await this.#records.primary();
    if (primary !== undefined && !(await this.#records.isChecked())) {
      const instance = operation === 'start' ? await this.#inspect().catch(() => undefined) : undefined;
      return instance && this.#lostFiles(instance, primary);
    }
    const isAdmitted = primary !== undefined && (await this.#records.isAdmitted(this.#node));
    if (isAdmitted && operation !== 'start')
      return operation === 'promote' && primary === this.#node ? this.#emptyPrimary() : undefined;
    const instance = await this.#inspect();
    await this.#records.report(instance.hasData ? 'data' : 'empty');
    const problem = operation === 'start' ? this.#startProblem(instance, primary, isAdmitted) : undefined;
    if (problem !== undefined || isAdmitted) return problem;
    if (primary === undefined) return this.#choosePrimary(instance);
    if (instance.hasData && primary !== this.#node)
      return `${instance.files.directory} has data that would be replaced by that of ${primary}: move its files away`;
    await this.#records.admit(this.#node);
    return undefined;
  }

  #startProblem(instance: Instance, primary: string | undefined, isAdmitted: boolean): string | undefined {
    const { files, server, isAppendOnly } = instance;
    if (server && !isAdmitted)
      return 'a Redis server that the cluster did not start is running: stop it, and disable its systemd unit';
    const missing = [
      ...(isAppendOnly ? [] : ['"appendonly yes" in the Redis configuration']),
      ...(isShellTrue(this.#run.attributes.wait_last_known_master) ? [] : ['wait_last_known_master=true']),
      ...(metaOf(this.#invocation, 'migration-threshold') === '1' ? [] : ['migration-threshold=1']),
    ];
    if (missing.length > 0)
      return `old data could replace newer data: set ${missing.join(' and ')}, ${OR_CACHE}`;
    if (!isAdmitted && files.snapshot === 'data' && files.appendOnly !== 'data')
      return (
        `Redis would ignore the data of the snapshot in ${files.directory}: start it by hand with --appendonly no, ` +
        'run CONFIG SET appendonly yes, and shut it down when it has written the append-only file'
      );
    return this.#lostFiles(instance, primary);
  }

  /** A server with `appendonly yes` creates the file at its start, so the last primary must have one. */
  #lostFiles({ files, isAppendOnly }: Instance, primary: string | undefined): string | undefined {
    if (primary !== this.#node || !isAppendOnly || files.appendOnly !== 'absent') return undefined;
    return `the last primary has no append-only file in ${files.directory}, and would empty its replicas: restore the file, or ${this.#chooseNode('NODE')}`;
  }

  /** Data can be put on another node while the resource is stopped, as after a trial with empty instances. */
  async #emptyPrimary(): Promise<string | undefined> {
    if ((await this.#inspect()).hasData) return undefined;
    const reports = await this.#records.reports();
    // The others have followed this server since they reported.
    if (reports.get(this.#node) === 'serving') return undefined;
    const others = [...reports].filter(([node]) => node !== this.#node);
    const [holder] = others.find(([, holding]) => holding !== 'empty') ?? [];
    return (
      holder &&
      `the last primary is empty, but ${holder} has data: move that away, or ${this.#chooseNode(holder)}`
    );
  }

  #chooseNode(node: string): string {
    return `choose another primary with "holdfast configure property ${RECORD_SET}: ${this.#records.primaryOption}=${node}"`;
  }

  /** Compares the nodes before the first promotion, and records the one with data as the primary. */
  async #choosePrimary({ hasData }: Instance): Promise<string | undefined> {
    const { operation } = this.#run;
    const reports = new Map(await this.#records.reports()).set(this.#node, hasData ? 'data' : 'empty');
    const holders = [...reports].flatMap(([node, holding]) => (holding === 'empty' ? [] : node)).sort();
    const [holder] = holders;
    if (holders.length > 1)
      return `${holders.join(' and ')} each have data: move the Redis files away on all nodes but one`;
    // Without a recorded primary, a demoted server follows no other.
    if (operation === 'demote') return undefined;
    const instances = Number(metaOf(this.#invocation, 'clone-max'));
    if (reports.size < instances)
      return `only ${reports.size} of ${instances} nodes have reported their data: start the others, or lower clone-max`;
    if (operation === 'promote' && holder !== undefined && !hasData)
      return `this instance is empty, and ${holder} has data: the instance there must start first`;
    // A stopped holder records itself at its start, when it has just seen its data again.
    if (holder !== undefined && (hasData || reports.get(holder) === 'serving')) {
      await this.#records.admit(holder);
      await this.#records.setPrimary(holder);
    }
    if (!hasData) await this.#records.admit(this.#node);
    return undefined;
  }

  /** A probe must tell the truth even if the checks fail. Without this node's report, no first primary is chosen. */
  async #probe(): Promise<ProcedureReport> {
    const records = this.#records;
    let result: ProcedureReport | undefined;
    try {
      const primary = await records.primary();
      if (primary !== undefined && (!(await records.isChecked()) || (await records.isAdmitted(this.#node))))
        return await this.#context.execute(['monitor'], { isRepeatable: true });
      const instance = await this.#inspect().catch((error: NodeJS.ErrnoException) => {
        // A node without a configuration has no instance. If it gets one with data, that is not admitted.
        if (error.code !== 'ENOENT') throw error;
        return undefined;
      });
      result = await this.#monitor();
      const isPrimary = result.code === OCF.promoted;
      await records.report(instance?.hasData ? (isPrimary ? 'serving' : 'data') : 'empty');
      const leads = isPrimary && primary === undefined && instance?.server?.hasReplicas;
      if (leads || instance?.server?.follows) await records.admit(this.#node);
      if (leads) await records.setPrimary(this.#node);
      else if (isPrimary && !instance?.hasData)
        return { ...result, code: OCF.error, exitReason: 'an empty server is already running as a primary' };
      return result;
    } catch {
      return result ?? this.#monitor();
    }
  }

  /** Runs the agent's monitor as a recurring one, because its probe records any running primary as the last one. */
  #monitor(): Promise<ProcedureReport> {
    const { file, args, env } = this.#invocation;
    const recurring = { ...env, OCF_RESKEY_CRM_meta_interval: '1' };
    return this.#context.check({ file, args, env: recurring, timeoutMs: this.#context.remainingMs() });
  }

  async #inspect(): Promise<Instance> {
    const { config, rundir = '/var/run/redis', socket_name = 'redis.sock' } = this.#run.attributes;
    const settings = await readRedisSettings(config);
    // In this order, a server that shuts down meanwhile has either answered or saved its keys.
    const server = await queryRedisServer(settings, join(rundir, socket_name));
    const files = await readRedisFiles(settings, rundir);
    const hasData = server?.mayHaveKeys === true || files.snapshot === 'data' || files.appendOnly === 'data';
    return { files, server, hasData, isAppendOnly: settings.get('appendonly')?.toLowerCase() === 'yes' };
  }
}
