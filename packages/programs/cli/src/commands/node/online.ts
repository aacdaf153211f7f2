import { type EditResult, readState } from '@holdfast/admin';
import { type ConfigurationDraft, findInBlocks, setNodeSwitch } from '@holdfast/formats';
import { isDrained } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import type { ChangeFlags } from '../../command/edit-command.ts';
import { NODE_ARGS, NODES_FLAGS, NodeEditCommand } from '../../command/node-edit-command.ts';

export class NodeOnline extends NodeEditCommand {
  static override summary = 'Take a node out of standby, so that it can run resources again.';
  static override examples = ['<%= config.bin %> node online n2'];
  static override args = NODE_ARGS;
  static override strict = false;
  static override usage = 'node online [NODE]...';
  static override flags = NODES_FLAGS;

  override async run(): Promise<EditResult> {
    const { argv, flags } = await this.parse(NodeOnline);
    const nodes = await this.nodesNamed(flags, argv);
    if (!this.fileOf(flags)) await this.#refuseDrained(flags, nodes);
    for (const node of nodes)
      if (await this.#clearTransientStandby(flags, node))
        this.printLines(`${node}: cleared the standby set with --until-reboot`);
    const edit = (draft: ConfigurationDraft): void => {
      for (const node of nodes) setNodeSwitch(draft, node, 'standby', false);
    };
    return this.change(flags, edit, { done: `${nodes.join(' ')}: online`, goal: { online: nodes } });
  }

  /** The standby of a drain is not a setting that this command could remove. @throws HoldfastError DRAIN_ACTIVE */
  async #refuseDrained(flags: ChangeFlags, nodes: readonly string[]): Promise<void> {
    const status = await this.client(flags).status();
    const drained = status.nodes.find(
      ({ name, standby }) => standby && nodes.includes(name) && isDrained(name, status),
    );
    if (!drained) return;
    const problem =
      'wait for its end; before its command starts or after a failure, run holdfast node drain --clear';
    throw new HoldfastError('DRAIN_ACTIVE', { node: drained.name, problem });
  }

  /** Clears a standby with lifetime `reboot`, which is a transient attribute. Returns true if one was set. */
  async #clearTransientStandby(flags: ChangeFlags, node: string): Promise<boolean> {
    if (flags['dry-run']) return false;
    const client = this.client(flags);
    const states = (await readState(client))?.status.nodes ?? [];
    const attributes = states.find(({ name }) => name === node)?.transientAttributes ?? [];
    if (findInBlocks(attributes, 'standby') === undefined) return false;
    await client.attribute({ node, name: 'standby', value: null, lifetime: 'reboot' });
    return true;
  }
}
