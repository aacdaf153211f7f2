import type { ControlClient } from '@holdfast/client';
import { fenceDevices, hostAttributes, levelsFor } from '@holdfast/fencing';
import { type Configuration, ResolvedResources, revisionedConfigurationFromJson } from '@holdfast/model';
import type { NodeDetails } from '../view/node-details.ts';
import { lastFencings } from '../view/view-fencing.ts';

/** Reads the version, uptime and fencing of a node. It also works without quorum. */
export async function nodeDetails(client: ControlClient, name: string): Promise<NodeDetails> {
  const [json, { nodes, fencing }, hosts] = await Promise.all([
    client.localConfiguration(),
    client.status(),
    client.machines([]).catch(() => undefined),
  ]);
  const host = hosts?.machines.find(({ node }) => node === name);
  const members = nodes.map((each) => each.name);
  return {
    host: host
      ? { version: host.version, watchdog: host.watchdog, ...(host.uptime && { uptime: host.uptime }) }
      : null,
    levels: deviceLevels(revisionedConfigurationFromJson(json).configuration, members, name),
    fencings: lastFencings([...fencing.history, ...fencing.pending].filter(({ target }) => target === name)),
  };
}

function deviceLevels(configuration: Configuration, members: readonly string[], target: string): string[][] {
  return levelsFor({
    target,
    attributes: hostAttributes(configuration, target, ResolvedResources.of(configuration).context.baseRule),
    devices: fenceDevices(configuration, { members }),
    levels: configuration.fencingTopology,
  }).map((level) => level.map(({ id }) => id));
}
