import {
  acceptance,
  checkCanEmpty,
  type EditResult,
  fetchConfiguration,
  lastInstanceWarnings,
  pullImagesFor,
  waitForGuests,
} from '@holdfast/admin';
import { ConfigurationDraft, findInBlocks, setNodeAttribute, setNodeSwitch } from '@holdfast/formats';
import { type ClusterInformation, isTrue } from '@holdfast/model';
import { Flags } from '@oclif/core';
import type { ChangeFlags } from '../../command/edit-command.ts';
import { NODE_ARGS, NODES_FLAGS, NodeEditCommand } from '../../command/node-edit-command.ts';

/** How long to wait for live migrations without `--wait`. Milliseconds. */
const MIGRATION_MS = 1_800_000;

export class NodeStandby extends NodeEditCommand {
  static override summary = 'Put a node in standby and move its resources away.';
  static override description =
    'Without --wait, the command waits only for live migrations, for 30 minutes, and shows their progress. It ' +
    'exits with 1 if one of them stays on the node because its migration failed. It also exits with 1 if ' +
    'a resource on the node is blocked, for example because its agent cannot run. The node remains in standby.';
  static override examples = ['<%= config.bin %> node standby n2 --wait'];
  static override args = NODE_ARGS;
  static override strict = false;
  static override usage = 'node standby [NODE]...';

  static override flags = {
    ...NODES_FLAGS,
    'until-reboot': Flags.boolean({
      description: 'Keep the node in standby only until it restarts',
      default: false,
    }),
  };

  protected override readonly bareWaitMs = MIGRATION_MS;

  override async run(): Promise<EditResult | undefined> {
    const { argv, flags } = await this.parse(NodeStandby);
    const nodes = await this.nodesNamed(flags, argv);
    const timeoutMs = this.waitOf({ ...flags, wait: flags.wait ?? MIGRATION_MS });
    const request = async (): Promise<EditResult | undefined> => {
      const before = timeoutMs > 0 ? await this.client(flags).status() : undefined;
      const result = await this.#putInStandby(flags, nodes);
      const print = (line: string): void => this.printLines(line);
      if (before) {
        await waitForGuests(this.client(flags), { nodes, before, timeoutMs, print });
        checkCanEmpty(before, nodes);
      }
      return result;
    };
    return this.carryOut(flags, request, { emptied: nodes });
  }

  async #putInStandby(
    flags: ChangeFlags & { readonly 'until-reboot': boolean },
    nodes: readonly string[],
  ): Promise<EditResult | undefined> {
    const standBy = (draft: ConfigurationDraft): void => {
      for (const node of nodes) setNodeSwitch(draft, node, 'standby', true);
    };
    // A dry run lists every stop anyway.
    if (!flags['dry-run'] && !this.fileOf(flags))
      for (const warning of await lastInstanceWarnings(this.client(flags), nodes))
        this.logToStderr(`warning: ${warning}`);
    if (flags['until-reboot'] && !flags['dry-run']) {
      const simulate = (now: ClusterInformation): ClusterInformation => {
        const draft = new ConfigurationDraft(now.configuration);
        standBy(draft);
        return { ...now, configuration: draft.configuration() };
      };
      await this.checkCosts(flags, await this.client(flags).status(), simulate);
      await this.previewOrConfirm(flags, simulate);
      const log = (line: string): void => this.logToStderr(line);
      const warnings =
        flags.force || this.fileOf(flags) ? [] : await pullImagesFor(this.client(flags), standBy, log);
      for (const warning of warnings) log(`warning: ${warning}`);
      for (const node of nodes) {
        await this.client(flags).attribute({
          node,
          name: 'standby',
          value: 'on',
          lifetime: 'reboot',
          ...acceptance(flags.accept),
        });
        this.printLines(`${node}: standby until it restarts`);
      }
      const { configuration } = await fetchConfiguration(this.client(flags));
      const permanent = configuration.nodes.filter(
        ({ name, attributes }) => nodes.includes(name) && isTrue(findInBlocks(attributes, 'standby')),
      );
      if (permanent.length === 0) return undefined;
      // Remove any permanent standby, which would otherwise persist after the node restarts.
      const edit = (draft: ConfigurationDraft): void => {
        for (const { name } of permanent) setNodeAttribute(draft, name, 'standby', null);
      };
      return this.commit(flags, edit, {
        done: `${permanent.map(({ name }) => name).join(' ')}: cleared the permanent standby`,
      });
    }
    // Change all nodes in one transaction, so that no resource moves to a node that is about to be drained.
    return this.commit(flags, standBy, { done: `${nodes.join(' ')}: standby` });
  }
}
