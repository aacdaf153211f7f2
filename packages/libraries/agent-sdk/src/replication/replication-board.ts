import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replicationRecordName, resourceIdOf } from '@holdfast/model';
import {
  advancedRecord,
  CHECKPOINT_REQUEST,
  type CopyReport,
  checkpointRequestName,
  type DataPosition,
  REINIT_RESPONSE,
  type ReplicationRecord,
  recordWithLonePosition,
  reinitRequestName,
  replicaReportFromText,
  replicaReportToText,
  replicationRecordFromText,
  replicationRecordToText,
  sharesHistory,
} from '@holdfast/replication';
import type { AgentContext } from '../agent-context.ts';
import { CLUSTER_EXIT, clusterCommandError, runClusterCommand } from '../cluster-command.ts';
import { AgentError } from '../exit-code.ts';

const { notFound: NOT_FOUND, exists: EXISTS, noSuchAttribute: NO_SUCH_ATTRIBUTE } = CLUSTER_EXIT;
/** The pause between two advances of the recorded position is half the age of the promotion, within these limits. */
const ADVANCE_MS = { shortest: 10_000, longest: 300_000 };

/**
 * Shared state of a replicated database: each replica's status report and the cluster's authoritative replication
 * record. Both are accessed with Pacemaker's command-line tools, so the agent works the same under Pacemaker.
 *
 * A report is a private transient node attribute: rules cannot see it and it triggers no transition. The record is a
 * cluster property, stored in the replicated log and updated by compare-and-swap.
 */
export class ReplicationBoard {
  readonly #context: AgentContext;
  readonly #resource: string;
  readonly #name: string;

  /** Uses the name of the action's resource, without the clone instance number. */
  constructor(context: AgentContext) {
    this.#context = context;
    this.#resource = resourceIdOf(context.instance);
    this.#name = replicationRecordName(this.#resource);
  }

  /** Reads the record; undefined before the first promotion. @throws AgentError if the query fails */
  async readRecord(): Promise<ReplicationRecord | undefined> {
    const place = ['--type', 'crm_config', '--set-name', this.#name, '--name', this.#name];
    const { code, stdout } = await runClusterCommand(
      this.#context,
      ['crm_attribute', ...place, '--query', '--quiet'],
      [NOT_FOUND],
    );
    if (code === NOT_FOUND) return undefined;
    const record = replicationRecordFromText(stdout.trim());
    if (record) return record;
    throw new AgentError(
      `cannot parse the replication record ${this.#name} in the configuration: "${stdout.trim()}"`,
    );
  }

  /**
   * Replaces `before` with `record` by compare-and-swap. Returns false if the record has changed, which invalidates
   * every decision based on `before`. @throws AgentError if the cluster is unreachable or has no quorum
   */
  async writeRecord(before: ReplicationRecord | undefined, record: ReplicationRecord): Promise<boolean> {
    const text = replicationRecordToText(record);
    const pair = `<nvpair id="${this.#name}-value" name="${this.#name}" value="${text}"/>`;
    if (before === undefined) {
      const set = `<cluster_property_set id="${this.#name}">${pair}</cluster_property_set>`;
      const made = ['--create', '--scope', 'crm_config', '--xml-text', set];
      return (await runClusterCommand(this.#context, ['cibadmin', ...made], [EXISTS])).code === 0;
    }
    const present = replicationRecordToText(before);
    const place = `//nvpair[@id="${this.#name}-value"][@value="${present}"]`;
    const written = await this.#context.run('cibadmin', ['--modify', '--xpath', place, '--xml-text', pair]);
    if (written.code === 0) return true;
    // Read the record again to distinguish a concurrent update from any other failure.
    const known = await this.readRecord();
    if (written.code === NOT_FOUND || (known && replicationRecordToText(known) !== present)) return false;
    throw clusterCommandError('cibadmin', written);
  }

  /** Advances the position in the record if that is due. The primary calls this in each monitor. */
  async advanceRecord(record: ReplicationRecord, reports: readonly CopyReport[]): Promise<void> {
    const { alone, ...rest } = record;
    if (alone) await this.writeRecord(record, { ...rest, revision: record.revision + 1 });
    else await this.#advance(record, advancedRecord(record, reports), false);
  }

  /**
   * Takes the place of `advanceRecord` while a synchronous primary continues without a replica that could expose an old
   * copy of its data. The first position is recorded at once. @param position must survive a crash of the server
   */
  async recordLonePosition(position: DataPosition, reports: readonly CopyReport[]): Promise<void> {
    const record = await this.readRecord();
    if (!record || record.primary !== this.#context.nodeName) return;
    const lone = recordWithLonePosition(record, position);
    if (record.alone) await this.#advance(record, advancedRecord(record, reports) ?? lone, false);
    else await this.#advance(record, lone, true);
  }

  async #advance(
    record: ReplicationRecord,
    advanced: ReplicationRecord | undefined,
    isUrgent: boolean,
  ): Promise<void> {
    const marker = join(this.#context.runFolder, `${this.#name}.advanced`);
    const ageMs = Date.now() - (record.promotions.at(-1)?.atMs ?? 0);
    const pauseMs = Math.min(ADVANCE_MS.longest, Math.max(ADVANCE_MS.shortest, ageMs / 2));
    const lastMs = statSync(marker, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    const isDue = isUrgent || Math.abs(Date.now() - lastMs) >= pauseMs;
    if (isDue && advanced && (await this.writeRecord(record, advanced))) writeFileSync(marker, '');
  }

  /**
   * Takes over the record that a deleted resource has left for the database at this position, so that another name does
   * not end its protection. Call this while there is no record, before reporting the position. Returns the record.
   */
  async adoptRecord(position: DataPosition): Promise<ReplicationRecord | undefined> {
    const query = async (scope: string) =>
      (await runClusterCommand(this.#context, ['cibadmin', '--query', '--scope', scope], [NOT_FOUND])).stdout;
    const options = await query('crm_config');
    for (const [, resource = '', text = ''] of options.matchAll(
      / name="replication-of-([^"]+)" value="([^"]*)"/g,
    )) {
      const record = replicationRecordFromText(text);
      if (!record?.since || !sharesHistory(position, record.since)) continue;
      // A resource that still exists may run the original of which this database is a copy.
      if ((await query('resources')).includes(`<primitive id="${resource}"`)) continue;
      if (!(await this.writeRecord(undefined, record))) break;
      const set = `<cluster_property_set id="${replicationRecordName(resource)}"/>`;
      await runClusterCommand(this.#context, ['cibadmin', '--delete', '--xml-text', set], [NOT_FOUND]);
      await this.noteInHistory(`took over the replication record of ${resource}`);
      break;
    }
    return this.readRecord();
  }

  /** Returns the nodes that must report before the first promotion: all, until `clone-max` instances have reported. */
  async expectedNodes(reports: readonly CopyReport[]): Promise<string[]> {
    const reporting = reports.map(({ node }) => node);
    const instances = Number(this.#context.meta('clone_max') ?? 0);
    if (reporting.length >= instances) return reporting;
    const { stdout } = await runClusterCommand(this.#context, ['crm_node', '--list']);
    const listed = [...stdout.matchAll(/^\S+ (\S+)/gm)].map(([, node = '']) => node);
    // A witness is listed too, but has no status. Leave it out only if enough nodes remain to wait for.
    const status = await this.#context.run('cibadmin', ['--query', '--scope', 'status']);
    const hosts = listed.filter((node) => status.stdout.includes(` uname="${node}"`));
    return [...new Set([...reporting, ...(hosts.length >= instances ? hosts : listed)])];
  }

  /** Adds a step that has changed or moved this node's data to the cluster's history, by way of a node attribute. */
  async noteInHistory(text: string): Promise<void> {
    this.#context.log('warn', text);
    const value = `${new Date().toISOString().replace(/\.\d+/, '')} ${text}`;
    await runClusterCommand(this.#context, [
      'attrd_updater',
      '--name',
      `repair-of-${this.#resource}`,
      '--update',
      value,
    ]);
  }

  /** Publishes this replica's status to the other replicas. */
  async report(report: Omit<CopyReport, 'node'>): Promise<void> {
    const text = replicaReportToText({ ...report, node: '' });
    await runClusterCommand(this.#context, [
      'attrd_updater',
      '--name',
      this.#name,
      '--update',
      text,
      '--private',
    ]);
  }

  /** Deletes this replica's report when the replica stops. */
  async withdraw(): Promise<void> {
    await runClusterCommand(
      this.#context,
      ['attrd_updater', '--name', this.#name, '--delete', '--private'],
      [NOT_FOUND],
    );
  }

  /**
   * Accepts or declines a `holdfast db reinit` request for this node. Returns true if the local data is to be moved
   * aside. That is safe only while the primary of the requested term still runs on another node, since that primary has
   * every commit.
   * @param canRebuild whether the data could be replaced; asked only if there is a request
   */
  async takeReinitRequest(canRebuild: () => Promise<boolean> = async () => true): Promise<boolean> {
    const name = reinitRequestName(this.#resource);
    const node = this.#context.nodeName;
    const term = (await this.#attributes(name)).find((each) => each.node === node)?.value;
    if (term === undefined || !/^\d+$/.test(term)) return false;
    const [record, reports] = await Promise.all([this.readRecord(), this.reports()]);
    const isAccepted =
      String(record?.term) === term &&
      reports.some(
        (each) => each.node !== node && each.node === record?.primary && each.role === 'primary',
      ) &&
      (await canRebuild());
    const answer = isAccepted ? REINIT_RESPONSE.accepted : REINIT_RESPONSE.declined;
    await runClusterCommand(this.#context, [
      'attrd_updater',
      '--name',
      name,
      '--update',
      answer,
      '--private',
    ]);
    return isAccepted;
  }

  /**
   * Serves a switchover's request for a checkpoint. A primary calls this while it reports `wantsCheckpoint`.
   * @param begin starts a checkpoint without waiting for it, and returns a word that identifies it
   * @param isComplete whether the checkpoint with that word has ended
   */
  async serveCheckpointRequest(
    begin: () => Promise<string>,
    isComplete: (word: string) => boolean,
  ): Promise<void> {
    const name = checkpointRequestName(this.#resource);
    const value = (await this.#attributes(name)).find(({ node }) => node === this.#context.nodeName)?.value;
    if (!value || value === CHECKPOINT_REQUEST.done) return;
    const isNew = value === CHECKPOINT_REQUEST.requested;
    if (!isNew && !isComplete(value)) return;
    const answer = isNew ? await begin() : CHECKPOINT_REQUEST.done;
    await runClusterCommand(this.#context, [
      'attrd_updater',
      '--name',
      name,
      '--update',
      answer,
      '--private',
    ]);
  }

  /** Returns the nodes in the local node's partition. */
  async members(): Promise<string[]> {
    const { stdout } = await runClusterCommand(this.#context, ['crm_node', '--partition']);
    return stdout.trim().split(/\s+/);
  }

  /** Returns the latest report of each replica whose node is in this partition. */
  async reports(): Promise<CopyReport[]> {
    const [attributes, members] = await Promise.all([this.#attributes(this.#name), this.members()]);
    return attributes.flatMap(
      ({ node, value }) => (members.includes(node) && replicaReportFromText(node, value)) || [],
    );
  }

  async #attributes(name: string): Promise<{ node: string; value: string }[]> {
    // Unset this variable, or Pacemaker returns only the local node's value, even with `--all`.
    const env = { OCF_RESKEY_CRM_meta_on_node: undefined };
    const { stdout } = await runClusterCommand(
      this.#context,
      ['attrd_updater', '--name', name, '--query', '--all'],
      [NOT_FOUND, NO_SUCH_ATTRIBUTE],
      env,
    );
    return [...stdout.matchAll(/host="([^"]*)" value="([^"]*)"/g)].map(([, node = '', value = '']) => ({
      node,
      value,
    }));
  }

  /**
   * Sets this replica's promotion score; undefined forbids promotion. `delayMs` dampens the update so that it does not
   * abort the transition in progress.
   */
  async setPromotionScore(score: number | undefined, delayMs = 0): Promise<void> {
    const change = score === undefined ? ['--delete'] : ['--update', String(score)];
    // Always pass the delay, because an attribute keeps the last delay that was set.
    const delay = ['--delay', `${Math.ceil(delayMs / 1000)}s`];
    await runClusterCommand(
      this.#context,
      ['attrd_updater', '--name', `master-${this.#resource}`, ...change, ...delay],
      [NOT_FOUND],
    );
  }
}
