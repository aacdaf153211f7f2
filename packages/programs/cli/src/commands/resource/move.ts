import {
  clusterTimeMs,
  type Destination,
  editConfiguration,
  expiryOf,
  explainState,
  fetchConfiguration,
  heldGuestOf,
  isRunning,
  knownNodeName,
  LIFETIME_FLAGS,
  MigrationWatch,
  nodesOf,
  previewChange,
  refuseImpossibleMove,
  reportsOf,
  waitUntilStable,
} from '@holdfast/admin';
import type { ControlClient, StatusReport } from '@holdfast/client';
import {
  banNode,
  ConfigurationDraft,
  clearMoves,
  movesOf,
  preferNode,
  type Statement,
} from '@holdfast/formats';
import { changeToJson, diffConfigurations, HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import type { ChangeFlags } from '../../command/edit-command.ts';
import { ResourceCommand } from '../../command/resource-command.ts';

export class ResourceMove extends ResourceCommand {
  static override summary = 'Move a resource to another node and wait until it is running there.';
  static override description =
    'The move is refused immediately if the resource cannot run on the target node. The command adds a location ' +
    'constraint and removes it once the resource has moved, unless the policy engine would then move the resource ' +
    'again. Use "resource clear" to remove a remaining constraint. If the resource does not move, the constraint is ' +
    'rolled back. Exits with 1 if a live migration fails and the resource stays on its node or is restarted.';
  static override examples = [
    '<%= config.bin %> resource move web n2',
    '<%= config.bin %> resource move web n2 --for 2h',
  ];
  static override args = {
    id: Args.string({ description: 'Resource ID', required: true }),
    node: Args.string({ description: 'Target node (default: any node other than the current one)' }),
  };
  static override flags = {
    keep: Flags.boolean({
      description: 'Always keep the location constraint after the move',
      default: false,
    }),
    ...LIFETIME_FLAGS,
  };

  override async run(): Promise<{ moved: string; nodes: readonly string[]; constraintKept: boolean }> {
    const { args, flags } = await this.parse(ResourceMove);
    const { id } = args;
    const client = this.client(flags);
    const status = await client.status();
    const node = args.node === undefined ? undefined : knownNodeName(status, args.node);
    const from = nodesOf(status, id);
    const [source] = from;
    if (node === undefined && source === undefined)
      throw new HoldfastError('USAGE', { problem: `${id} is not running: specify a node` });
    const target = {
      id,
      node,
      ...(source ? { source } : {}),
    };
    let before: readonly Statement[] = [];
    const expiry = expiryOf(flags.for, await clusterTimeMs(client));
    const place = (draft: ConfigurationDraft): void => {
      before = movesOf(draft, id);
      clearMoves(draft, id);
      if (node !== undefined) preferNode(draft, id, { node, ...expiry });
      else banNode(draft, id, { node: source ?? '', ...expiry });
    };
    if (!flags.force && !this.fileOf(flags))
      await this.predict(flags, () => refuseImpossibleMove(client, place, target));
    const edit = await this.commit(flags, place, { done: `${id}: move requested` });
    // An earlier command may have left the same constraint although the resource has not moved.
    const isThere = node !== undefined && from.length === 1 && source === node && isRunning(status, id);
    if (flags['dry-run'] || (!edit.applied && isThere))
      return { moved: id, nodes: from, constraintKept: false };
    // The cluster repeats a failed live migration only after a cleanup.
    const held = heldGuestOf(status, id, node);
    if (held) await client.cleanup({ resource: held.id });
    if (this.waitOf(flags) === 0) return { moved: id, nodes: from, constraintKept: edit.applied };
    const nodes = await this.#waitForMove(flags, target, {
      before,
      migration: new MigrationWatch(id, status),
    });
    this.printLines(`${id} is running on ${nodes.join(' ')}`);
    if (expiry.until !== undefined) {
      this.printLines(`the constraint expires at ${expiry.until}`);
      return { moved: id, nodes, constraintKept: true };
    }
    const need = flags.keep ? undefined : await removeNeedlessConstraint(client, id, this.waitOf(flags));
    if (need !== undefined) this.printLines(need);
    if (flags.keep || need !== undefined) {
      this.printLines(`the constraint remains; remove it with: holdfast resource clear ${id}`);
      return { moved: id, nodes, constraintKept: true };
    }
    return { moved: id, nodes, constraintKept: false };
  }

  /** Waits for the move. On failure, rolls back the constraint so that it cannot cause a move weeks later. */
  async #waitForMove(
    flags: ChangeFlags,
    { id, node, source }: Destination,
    { before, migration }: { before: readonly Statement[]; migration: MigrationWatch },
  ): Promise<readonly string[]> {
    const client = this.client(flags);
    const isAtTarget = (nodes: readonly string[]): boolean =>
      node === undefined
        ? nodes.some((each) => each !== source) && !nodes.includes(source ?? '')
        : nodes.includes(node);
    // A status that predates the cleanup still shows the previous attempt.
    const isAbandoned = (status: StatusReport): boolean =>
      migration.problem !== undefined && migration.whyHeld(status, node) !== undefined;
    // After a failed live migration, wait for the resource to recover on any node.
    const condition = (status: StatusReport): boolean => {
      migration.observe(status);
      const hasEnded = migration.problem !== undefined || isAbandoned(status);
      return isRunning(status, id) && (hasEnded || isAtTarget(nodesOf(status, id)));
    };
    let status: StatusReport | undefined;
    try {
      // Wait for the whole group: it moves together, and moves back if one member fails to start.
      const [resource = id] = reportsOf(await client.status(), id)[0]?.parents ?? [];
      const wait = { resource, operation: `moving ${id}`, timeoutMs: this.waitOf(flags), target: node };
      status = await waitUntilStable(client, { ...wait, condition, isAbandoned });
      await this.warnOfKills(client);
    } catch (error) {
      if (migration.problem === undefined) {
        await this.#rollBack(client, id, { before, isAtTarget });
        throw error;
      }
    }
    const nodes = status ? nodesOf(status, id) : [];
    const wasRestarted = status && migration.wasRestarted(status);
    const problem = (status && migration.whyHeld(status, node)) ?? migration.problem;
    if (problem === undefined || (isAtTarget(nodes) && nodes.length === 1 && wasRestarted === false)) {
      if (problem !== undefined) this.logToStderr(`warning: ${problem}; ${id} has migrated nevertheless`);
      if (wasRestarted) this.printLines(`${id} was restarted instead of migrated`);
      return nodes;
    }
    await this.#rollBack(client, id, { before, isAtTarget });
    const state =
      wasRestarted === undefined
        ? explainState(await client.status(), id)
        : `${id} ${wasRestarted ? 'was restarted' : 'keeps running'} on ${nodes.join(' ')}`;
    throw new HoldfastError('MIGRATION_FAILED', { id, problem, state });
  }

  async #rollBack(
    client: ControlClient,
    id: string,
    {
      before,
      isAtTarget,
    }: { before: readonly Statement[]; isAtTarget: (nodes: readonly string[]) => boolean },
  ): Promise<void> {
    const stays = `the constraint remains; remove it with: holdfast resource clear ${id}`;
    try {
      // If the resource has reached the target node, removing the constraint would only move it back.
      const status = await client.status();
      if (isAtTarget(nodesOf(status, id))) {
        this.logToStderr(isRunning(status, id) ? stays : `${id} is still moving; ${stays}`);
        return;
      }
      await editConfiguration(client, (draft) => {
        clearMoves(draft, id);
        for (const each of before) draft.replace(each);
      });
      this.logToStderr(`rolled back the constraint for the move of ${id}`);
    } catch {
      this.logToStderr(stays);
    }
  }
}

/** Removes the constraint of a finished move, or returns why it stays. A failure here does not undo the move. */
async function removeNeedlessConstraint(
  client: ControlClient,
  id: string,
  waitMs: number,
): Promise<string | undefined> {
  try {
    const need = await whyConstraintStays(client, id, waitMs);
    if (need === undefined) await editConfiguration(client, (draft) => void clearMoves(draft, id));
    return need;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return `could not remove the constraint: ${error.message}`;
  }
}

/** Returns why the constraint of a finished move is still needed, or undefined if it can be removed. */
async function whyConstraintStays(
  client: ControlClient,
  id: string,
  waitMs: number,
): Promise<string | undefined> {
  const { configuration } = await fetchConfiguration(client);
  const draft = new ConfigurationDraft(configuration);
  clearMoves(draft, id);
  const preview = await previewChange(
    client,
    changeToJson(diffConfigurations(configuration, draft.configuration())),
    waitMs,
  );
  if (preview === undefined) return `cannot determine whether ${id} would stay without the constraint`;
  const { eventualAction } = await import('@holdfast/what-if');
  const action = eventualAction(preview.after, id);
  return action && `without the constraint the cluster would ${action}`;
}
