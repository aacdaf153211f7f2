import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, setNodeSwitch } from '@holdfast/formats';
import { isFenceAgent } from '@holdfast/model';
import { planBetween, previewChange } from './change-preview.ts';

/**
 * Returns a warning for each clone that the standby of some nodes would leave without an instance. An operator expects
 * a standby to stop instances, and so would not notice that one of them is the last.
 */
export async function lastInstanceWarnings(
  client: ControlClient,
  nodes: readonly string[],
): Promise<string[]> {
  const { resources } = await client.status();
  const confined = resources.filter(
    (each) =>
      each.parents.length > 0 &&
      !isFenceAgent(each.agent) &&
      each.nodes.length > 0 &&
      each.nodes.every((node) => nodes.includes(node)),
  );
  const { now } = (confined.length > 0 ? await previewChange(client) : undefined) ?? {};
  if (now === undefined) return [];
  const isClone = (top = '') =>
    now.configuration.resources.some(({ id, kind }) => id === top && kind === 'clone');
  const cloned = confined.filter(({ parents }) => isClone(parents[0]));
  if (cloned.length === 0) return [];
  const draft = new ConfigurationDraft(now.configuration);
  for (const node of nodes) setNodeSwitch(draft, node, 'standby', true);
  const { steps } = await planBetween({ now, after: { ...now, configuration: draft.configuration() } });
  return cloned.flatMap(({ id }) => {
    const own = steps.filter(({ subject }) => subject === id);
    const stop = own.find(({ kind }) => kind === 'stop');
    if (!stop || own.some(({ kind }) => ['move', 'migrate', 'start'].includes(kind))) return [];
    return `the last instance of ${id} will stop${stop.reason === undefined ? '' : ` (${stop.reason})`}`;
  });
}
