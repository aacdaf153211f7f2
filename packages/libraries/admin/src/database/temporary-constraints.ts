import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, type NodeTest, timedRule } from '@holdfast/formats';
import {
  type ClusterInformation,
  type Configuration,
  changeToJson,
  diffConfigurations,
} from '@holdfast/model';
import { awaitReports } from '../configuration/change-preview.ts';
import { editConfiguration, fetchConfiguration } from '../configuration/edit-configuration.ts';
import { clusterTimeMs, retryUntil, ruleDate } from '../configuration/timed-edit.ts';

/** The procedure has checked its steps, and clients wait for them. */
const UNCHECKED = { isChecked: false };

/** Restrictions on the placement of a database's instances during one step of a command. */
export interface Placement {
  /** The only nodes that may run an instance. */
  readonly nodes?: readonly string[];
  /** The only node that may be promoted. */
  readonly onlyPrimary?: string;
  /** Whether no node may be promoted. */
  readonly noPrimary?: true;
  /** The node to promote, as long as the agent there reports a positive promotion score. */
  readonly preferredPrimary?: string;
}

/** Constraints that stay for a while after a command has exited. */
export interface LingeringConstraints {
  readonly placement: Placement;
  readonly lifetimeMs: number;
}

/** A score that outweighs every promotion score but yields to mandatory constraints. */
const PREFERENCE = '500000';
/** How long a change is retried while the cluster has no leader. Milliseconds. */
const RETRY_MS = 30_000;

function constraintIds(clone: string): readonly [string, string, string] {
  return [`cli-ban-${clone}-db-nodes`, `cli-ban-${clone}-db-primary`, `cli-prefer-${clone}-db-primary`];
}

/** Returns the dates at which the constraints of a `db` command on a clone expire. They may be in the past. */
export function constraintExpiries({ constraints }: Configuration, clone: string): string[] {
  const ids = constraintIds(clone);
  return constraints
    .flatMap((each) => (each.kind === 'location' && ids.includes(each.id) ? each.rules : []))
    .flatMap(({ expressions }) => expressions.flatMap((each) => (each.kind === 'date' && each.end) || []));
}

/**
 * The location constraints through which the `db` commands act. They expire, so that the cluster recovers by itself if
 * the command is killed, and their ids are those that `holdfast resource clear` removes.
 */
export class TemporaryConstraints {
  readonly #client: ControlClient;
  readonly #clone: string;
  readonly #primitive: string;
  #lastEdit: Promise<unknown> | undefined;
  #isClosed = false;

  constructor(client: ControlClient, { clone, primitive }: { clone: string; primitive: string }) {
    this.#client = client;
    this.#clone = clone;
    this.#primitive = primitive;
  }

  /** Returns the expiry time of another `db` command's constraints, or undefined if none are in effect. */
  async heldByOtherUntil(configuration: Configuration): Promise<string | undefined> {
    const ends = constraintExpiries(configuration, this.#clone);
    const nowMs = ends.length === 0 ? 0 : await clusterTimeMs(this.#client);
    return ends.find((end) => Date.parse(end) > nowMs);
  }

  /** Replaces the constraints of the previous step. */
  async set(placement: Placement, lifetimeMs: number): Promise<void> {
    await retryUntil(Date.now() + RETRY_MS, async () => {
      const until = await this.#dateIn(lifetimeMs);
      if (this.#isClosed) return;
      this.#lastEdit = editConfiguration(
        this.#client,
        (draft) => this.#write(draft, placement, until),
        UNCHECKED,
      );
      await this.#lastEdit;
    });
  }

  /** Removes the constraints, if this command may have written any. */
  async release(): Promise<void> {
    if (!this.#isClosed) await this.#finish(undefined);
  }

  /** Releases the constraints permanently, so that a step that is still running cannot set them again. */
  close(remainder?: LingeringConstraints): Promise<void> {
    this.#isClosed = true;
    return this.#finish(remainder);
  }

  async #finish(remainder: LingeringConstraints | undefined): Promise<void> {
    if (this.#lastEdit === undefined) return;
    await this.#lastEdit.catch(() => undefined);
    await retryUntil(Date.now() + RETRY_MS, async () => {
      const until = remainder ? await this.#dateIn(remainder.lifetimeMs) : '';
      await editConfiguration(
        this.#client,
        (draft) => this.#write(draft, remainder?.placement ?? {}, until),
        UNCHECKED,
      );
    });
    this.#lastEdit = undefined;
  }

  async #dateIn(lifetimeMs: number): Promise<string> {
    return ruleDate((await clusterTimeMs(this.#client)) + lifetimeMs);
  }

  /** Returns the policy engine's input as it would be with a placement. Changes nothing. */
  async preview(placement: Placement): Promise<ClusterInformation | undefined> {
    const { configuration } = await fetchConfiguration(this.#client);
    const draft = new ConfigurationDraft(configuration);
    this.#write(draft, placement, '9999-01-01T00:00:00Z');
    const change = diffConfigurations(configuration, draft.configuration());
    const json = change.operations.length === 0 ? undefined : changeToJson(change);
    return (await awaitReports(this.#client, json))?.after;
  }

  #write(
    draft: ConfigurationDraft,
    { nodes, onlyPrimary, noPrimary, preferredPrimary }: Placement,
    until: string,
  ): void {
    const ids = constraintIds(this.#clone);
    const present = ids.filter((id) => draft.find(id) !== undefined);
    if (present.length > 0) draft.delete(present);
    const put = (id: string, role: 'Promoted' | undefined, score: string, tests: readonly NodeTest[]) => {
      const numbered = Object.fromEntries(tests.map((test, index) => [`expr-${index}`, test]));
      const rules = [timedRule(id, { score, role, until }, numbered)];
      draft.replace({
        kind: 'constraint',
        constraint: { kind: 'location', id, resource: this.#clone, sets: [], rules },
      });
    };
    const [nodesId, onlyId, preferredId] = ids;
    const isNot = (node: string): NodeTest => ({
      attribute: '#uname',
      operation: 'ne',
      value: node,
      type: 'string',
    });
    if (nodes) put(nodesId, undefined, '-INFINITY', nodes.map(isNot));
    if (onlyPrimary !== undefined) put(onlyId, 'Promoted', '-INFINITY', [isNot(onlyPrimary)]);
    if (noPrimary) put(onlyId, 'Promoted', '-INFINITY', []);
    if (preferredPrimary !== undefined)
      put(preferredId, 'Promoted', PREFERENCE, [
        { attribute: '#uname', operation: 'eq', value: preferredPrimary, type: 'string' },
        { attribute: `master-${this.#primitive}`, operation: 'gt', value: '0', type: 'integer' },
      ]);
  }
}
