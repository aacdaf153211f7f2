import {
  type CopyReport,
  copyReportFromText,
  copyReportToText,
  REINIT_ANSWER,
  type ReplicationRecord,
  reinitRequestName,
  replicationRecordFromText,
  replicationRecordName,
  replicationRecordToText,
} from '@holdfast/model';
import type { AgentContext } from '../agent-context.ts';
import { askCluster, CLUSTER_EXIT, notAsked } from '../ask-cluster.ts';
import { AgentError } from '../exit-code.ts';

const { notFound: NOT_FOUND, exists: EXISTS, noSuchAttribute: NO_SUCH_ATTRIBUTE } = CLUSTER_EXIT;

/**
 * Reports of the copies of a replicated database to each other, and the record that their cluster holds for certain.
 * Both go through the commands that Pacemaker has as well, so that an agent works the same there.
 *
 * A report is an attribute of its machine until the next boot, which no rule sees and which costs no plan. The record
 * is an option of the cluster: in the replicated log, and written only in the place of the one that was read.
 */
export class ReplicationBoard {
  readonly #context: AgentContext;
  readonly #resource: string;
  readonly #name: string;

  /** For the resource whose action runs, without the number of its instance. */
  constructor(context: AgentContext) {
    this.#context = context;
    this.#resource = context.instance.replace(/:\d+$/, '');
    this.#name = replicationRecordName(this.#resource);
  }

  /** The record; undefined where nothing was ever promoted. @throws AgentError when the cluster cannot be asked */
  async readRecord(): Promise<ReplicationRecord | undefined> {
    const place = ['--type', 'crm_config', '--set-name', this.#name, '--name', this.#name];
    const { code, stdout } = await askCluster(
      this.#context,
      ['crm_attribute', ...place, '--query', '--quiet'],
      [NOT_FOUND],
    );
    if (code === NOT_FOUND) return undefined;
    const record = replicationRecordFromText(stdout.trim());
    if (record) return record;
    throw new AgentError(`the record ${this.#name} in the configuration cannot be read: "${stdout.trim()}"`);
  }

  /**
   * Writes a record in the place of `before`. False: the cluster has another one by now, so that everything that was
   * concluded from `before` is void. @throws AgentError when the cluster cannot be asked, or has no majority
   */
  async writeRecord(before: ReplicationRecord | undefined, record: ReplicationRecord): Promise<boolean> {
    const text = replicationRecordToText(record);
    const pair = `<nvpair id="${this.#name}-value" name="${this.#name}" value="${text}"/>`;
    if (before === undefined) {
      const set = `<cluster_property_set id="${this.#name}">${pair}</cluster_property_set>`;
      const made = ['--create', '--scope', 'crm_config', '--xml-text', set];
      return (await askCluster(this.#context, ['cibadmin', ...made], [EXISTS])).code === 0;
    }
    const present = replicationRecordToText(before);
    const place = `//nvpair[@id="${this.#name}-value"][@value="${present}"]`;
    const written = await this.#context.run('cibadmin', ['--modify', '--xpath', place, '--xml-text', pair]);
    if (written.code === 0) return true;
    // Either somebody was faster, or it was not written for another reason: the record tells.
    const known = await this.readRecord();
    if (written.code === NOT_FOUND || (known && replicationRecordToText(known) !== present)) return false;
    throw notAsked('cibadmin', written);
  }

  /** Tells the other copies how this one is. */
  async report(report: Omit<CopyReport, 'node'>): Promise<void> {
    const text = copyReportToText({ ...report, node: '' });
    await askCluster(this.#context, ['attrd_updater', '--name', this.#name, '--update', text, '--private']);
  }

  /** Takes back what this copy has told: it ends. */
  async withdraw(): Promise<void> {
    await askCluster(
      this.#context,
      ['attrd_updater', '--name', this.#name, '--delete', '--private'],
      [NOT_FOUND],
    );
  }

  /**
   * Answers this node's request from `holdfast db reinit`, and returns true if its data are to be set aside now. That
   * requires that the primary for which the request was made still runs on another node: it has every commit.
   */
  async takeReinitRequest(): Promise<boolean> {
    const name = reinitRequestName(this.#resource);
    const node = this.#context.nodeName;
    const term = (await this.#attributes(name)).find((each) => each.node === node)?.value;
    if (term === undefined || !/^\d+$/.test(term)) return false;
    const [record, reports] = await Promise.all([this.readRecord(), this.reports()]);
    const isAccepted =
      String(record?.term) === term &&
      reports.some((each) => each.node !== node && each.node === record?.primary && each.role === 'primary');
    const answer = isAccepted ? REINIT_ANSWER.accepted : REINIT_ANSWER.declined;
    await askCluster(this.#context, ['attrd_updater', '--name', name, '--update', answer, '--private']);
    return isAccepted;
  }

  /** Members that are there, as the one sees them that is asked. */
  async members(): Promise<string[]> {
    const { stdout } = await askCluster(this.#context, ['crm_node', '--partition']);
    return stdout.trim().split(/\s+/);
  }

  /** The last report of each copy whose machine is a member. */
  async reports(): Promise<CopyReport[]> {
    const [attributes, members] = await Promise.all([this.#attributes(this.#name), this.members()]);
    return attributes.flatMap(
      ({ node, value }) => (members.includes(node) && copyReportFromText(node, value)) || [],
    );
  }

  /** The values of a transient attribute on all nodes. */
  async #attributes(name: string): Promise<{ node: string; value: string }[]> {
    // Pacemaker tells an agent that has this variable of its own machine only, whatever it asks for.
    const env = { OCF_RESKEY_CRM_meta_on_node: undefined };
    const { stdout } = await askCluster(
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
   * Lets this copy be promoted, before those with a lower score; undefined: it may not be. `delayMs`: time after which the
   * cluster plans for it, so that it goes on with what is under way.
   */
  async setPromotionScore(score: number | undefined, delayMs = 0): Promise<void> {
    const change = score === undefined ? ['--delete'] : ['--update', String(score)];
    // Said each time, since a delay stays with an attribute.
    const delay = ['--delay', `${Math.ceil(delayMs / 1000)}s`];
    await askCluster(
      this.#context,
      ['attrd_updater', '--name', `master-${this.#resource}`, ...change, ...delay],
      [NOT_FOUND],
    );
  }
}
