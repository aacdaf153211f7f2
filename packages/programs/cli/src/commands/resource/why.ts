import { explainPlacement, explainState, previewChange, reportsOf } from '@holdfast/admin';
import { type ControlClient, type StatusReport, withBundlesSplit } from '@holdfast/client';
import { noSuchObject } from '@holdfast/formats';
import { formatExplanation, type ResourceExplanation } from '@holdfast/policy-engine';
import { Args, Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

interface Explained {
  readonly transition: string;
  /** The explanation of all resources or of the requested one. Its shape depends on the leader's version. */
  readonly explanation:
    | readonly ResourceExplanation[]
    | { readonly resources?: readonly ResourceExplanation[] }
    | null;
}

export class ResourceWhy extends HoldfastCommand {
  static override summary =
    'Explain the placement of a resource, or why it is not running and how to start it.';
  static override examples = ['<%= config.bin %> resource why web'];
  static override args = { id: Args.string({ description: 'Resource ID', required: true }) };
  static override flags = {
    scores: Flags.boolean({ description: 'Show all scores of the last transition', default: false }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(ResourceWhy);
    const client = this.client(flags);
    const status = await client.status();
    if (reportsOf(status, args.id).length === 0)
      throw noSuchObject(
        'resource',
        args.id,
        status.resources.map(({ id }) => id),
      );
    const preview = flags.scores || this.jsonEnabled() ? undefined : await previewChange(client);
    if (preview === undefined) return this.#explainLastTransition(client, status, args.id);
    this.printLines(...explainPlacement({ id: args.id, status, now: preview.now }));
    return undefined;
  }

  async #explainLastTransition(
    client: ControlClient,
    status: StatusReport,
    requestedId: string,
  ): Promise<Explained[]> {
    const responses: Explained[] = [];
    for (const { id } of withBundlesSplit(reportsOf(status, requestedId))) {
      const response = (await client.explain({ resource: id })) as Explained;
      responses.push(response);
      for (const each of explanationsOf(response)) this.printLines(formatExplanation(each).trimEnd());
    }
    this.printLines(`now: ${explainState(status, requestedId)}`);
    return responses;
  }
}

function explanationsOf({ explanation }: Explained): readonly ResourceExplanation[] {
  if (explanation === null) return [];
  return 'resources' in explanation
    ? (explanation.resources ?? [])
    : (explanation as readonly ResourceExplanation[]);
}
