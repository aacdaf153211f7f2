import { type EditResult, previewChange } from '@holdfast/admin';
import { type ConfigurationDraft, findInBlocks, setNodeSwitch } from '@holdfast/formats';
import type { ChangeFlags } from '../../command/edit-command.ts';
import { NODE_ARGS, NODES_FLAGS, NodeEditCommand } from '../../command/node-edit-command.ts';

/** `holdfast node online [NODE]...`. */
export class NodeOnline extends NodeEditCommand {
  static override summary = 'Take a node out of standby, so that it can run resources again.';
  static override args = NODE_ARGS;
  static override strict = false;
  static override usage = 'node online [NODE]...';
  static override flags = NODES_FLAGS;

  override async run(): Promise<EditResult> {
    const { argv, flags } = await this.parse(NodeOnline);
    const nodes = await this.nodesNamed(flags, argv);
    for (const node of nodes)
      if (await this.#clearTransientStandby(flags, node))
        this.printLines(`${node}: cleared the standby set with --until-reboot`);
    const edit = (draft: ConfigurationDraft): void => {
      for (const node of nodes) setNodeSwitch(draft, node, 'standby', false);
    };
    return this.change(flags, edit, `${nodes.join(' ')}: online`);
  }

  /** Clears a standby with lifetime `reboot`, which is a transient attribute. Returns true if one was set. */
  async #clearTransientStandby(flags: ChangeFlags, node: string): Promise<boolean> {
    if (flags['dry-run']) return false;
    const client = this.client(flags);
    const states = (await previewChange(client))?.now.status.nodes ?? [];
    const attributes = states.find(({ name }) => name === node)?.transientAttributes ?? [];
    if (findInBlocks(attributes, 'standby') === undefined) return false;
    await client.attribute({ node, name: 'standby', value: null, lifetime: 'reboot' });
    return true;
  }
}
