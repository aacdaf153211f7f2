import { noSuchObject } from '@holdfast/formats';
import { HoldfastError, resolveNodeName } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { EditCommand } from './edit-command.ts';
import type { ConnectionFlags } from './holdfast-command.ts';

/** The arguments of a `NodeEditCommand`. oclif does not inherit arguments, so each subclass declares them. */
export const NODE_ARGS = { node: Args.string({ description: 'Node name (default: the local node)' }) };

/** Flags of commands that act on several nodes at once. */
export const NODES_FLAGS = { all: Flags.boolean({ description: 'Apply to all nodes', default: false }) };

/** A command that changes a node's settings. The node defaults to the one that the daemon runs on. */
export abstract class NodeEditCommand extends EditCommand {
  /** Returns the named node, or the daemon's own node. @throws HoldfastError NO_SUCH_OBJECT if it is unknown */
  protected async nodeNamed(flags: ConnectionFlags, name: string | undefined): Promise<string> {
    const status = await this.client(flags).status();
    if (name === undefined) return status.answeredBy;
    const names = status.nodes.map((each) => each.name);
    const found = resolveNodeName(names, name);
    if (found === undefined) throw noSuchObject('node', name, names);
    return found;
  }

  /** Returns the named nodes, all nodes, or the daemon's own node. @throws HoldfastError NO_SUCH_OBJECT, USAGE */
  protected async nodesNamed(
    flags: ConnectionFlags & { readonly all: boolean },
    names: readonly unknown[],
  ): Promise<string[]> {
    if (!flags.all && names.length === 0) return [await this.nodeNamed(flags, undefined)];
    if (!flags.all) return Promise.all(names.map((each) => this.nodeNamed(flags, String(each))));
    if (names.length > 0)
      throw new HoldfastError('USAGE', { problem: '--all and node names cannot be used together' });
    return (await this.client(flags).status()).nodes.map(({ name }) => name);
  }
}
