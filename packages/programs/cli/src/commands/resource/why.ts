import { explainPlacement, explainState, explainWithoutLeader, readState, reportsOf } from '@holdfast/admin';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { noSuchObject } from '@holdfast/formats';
import { formatExplanation, type ResourceExplanation } from '@holdfast/policy-engine';
import { withBundlesSplit } from '@holdfast/protocol';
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

interface Explanation {
  readonly lines: readonly string[];
  readonly json: unknown;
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
    const { id } = args;
    const { lines, json } = await this.reader(flags).read<Explanation>(
      async (signal) => {
        const isDetailed = flags.scores || this.jsonEnabled();
        const now = isDetailed ? undefined : await readState(client, { signal });
        if (now === undefined) return explainLastTransition(client, status, id, signal);
        // The first status may be from before an election that the preview has waited for.
        const current = await client.status();
        return { lines: explainPlacement({ id, status: current, now }), json: undefined };
      },
      async () => {
        const lines = explainWithoutLeader(await client.status(), id);
        return { lines, json: lines };
      },
    );
    this.printLines(...lines);
    return json;
  }
}

async function explainLastTransition(
  client: ControlClient,
  status: StatusReport,
  requestedId: string,
  signal: AbortSignal,
): Promise<Explanation> {
  const lines: string[] = [];
  const responses: Explained[] = [];
  for (const { id } of withBundlesSplit(reportsOf(status, requestedId))) {
    const response = (await client.explain({ resource: id }, { signal })) as Explained;
    responses.push(response);
    for (const each of explanationsOf(response)) lines.push(formatExplanation(each).trimEnd());
  }
  return { lines: [...lines, `now: ${explainState(status, requestedId)}`], json: responses };
}

function explanationsOf({ explanation }: Explained): readonly ResourceExplanation[] {
  if (explanation === null) return [];
  return 'resources' in explanation
    ? (explanation.resources ?? [])
    : (explanation as readonly ResourceExplanation[]);
}
