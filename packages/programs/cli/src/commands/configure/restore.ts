import {
  configurationDifference,
  type EditResult,
  fetchMembership,
  fetchVersion,
  planChange,
  secretParameters,
  withSecretsOf,
} from '@holdfast/admin';
import { type ConfigurationDraft, withProtectionOf } from '@holdfast/formats';
import {
  type Configuration,
  changeToJson,
  diffConfigurations,
  keptRecordNotes,
  withRecordsOf,
} from '@holdfast/model';
import { Args } from '@oclif/core';
import { keptSecretsNote, OLD_SECRETS_FLAG, RestoringCommand } from '../../command/restoring-command.ts';

export class ConfigureRestore extends RestoringCommand {
  static override summary = 'Restore an earlier version of the configuration, as one transaction.';
  static override description =
    'The command first shows the differences, and which resources would stop, start or move. With --dry-run, it ' +
    'changes nothing. A restore creates a new version, so you can undo it too. It does not affect runtime records, ' +
    'or nodes that were added or removed since that version. Resources and alerts that still exist keep their present ' +
    'secrets. It warns first if it would end a maintenance or a standby.';
  static override examples = [
    '<%= config.bin %> configure restore 17 --dry-run',
    '<%= config.bin %> configure restore 17',
  ];
  static override args = {
    version: Args.string({ description: 'Version number from "configure versions"', required: true }),
  };
  static override flags = {
    'old-secrets': OLD_SECRETS_FLAG,
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ConfigureRestore);
    const client = this.client(flags);
    const base = await this.baseConfiguration(flags);
    const { configuration: now } = base;
    const version = await fetchVersion(client, args.version, async () => base);
    const namesAll = now.nodes.every(({ name }) => version.nodes.some((node) => node.name === name));
    const wasMember = namesAll ? () => true : await fetchMembership(client, args.version);
    const isSecret = await secretParameters(client, now, version);
    const { configuration, kept } = flags['old-secrets']
      ? { configuration: version, kept: [] }
      : withSecretsOf(now, version, isSecret);
    const restored = withNodesOf(now, configuration, wasMember);
    const wanted = withProtectionOf(now, withRecordsOf(now, restored));
    this.printLines(...configurationDifference(now, wanted, isSecret));
    this.printLines(...keptRecordNotes(restored, wanted).map((note) => `note: ${note}`));
    if (kept.length > 0) this.printLines(keptSecretsNote(kept));
    const change = diffConfigurations(now, wanted);
    if (!flags['dry-run'] && change.operations.length > 0)
      this.printPreview(await planChange(client, changeToJson(change)));
    const done = `restored configuration version ${args.version}`;
    const edit = (draft: ConfigurationDraft): void => {
      draft.resetTo(wanted);
      draft.keepExact();
    };
    return this.change(flags, edit, { done, base, goal: { resources: 'all' } });
  }
}

/**
 * Restores node attributes but keeps the current set of nodes. A node appears in the configuration only once it has an
 * attribute. So if the old version omits a node that was already a member, that node's attributes are cleared.
 */
function withNodesOf(
  now: Configuration,
  wanted: Configuration,
  wasMember: (node: string) => boolean,
): Configuration {
  const before = new Map(wanted.nodes.map((node) => [node.name, node]));
  const nodes = now.nodes.map(
    (node) =>
      before.get(node.name) ?? (wasMember(node.name) ? { ...node, attributes: [], utilization: [] } : node),
  );
  return { ...wanted, nodes };
}
