import type { ActionGraph } from '@holdfast/model';

/**
 * Returns true if a graph demotes and promotes an instance without restarting it. That cancels its monitors, which the
 * policy engine still takes to be active, so only another transition starts them again.
 */
export function promotesAgain({ synapses }: ActionGraph): boolean {
  const subjectsOf = (operation: string) =>
    new Set(
      synapses
        .filter(({ action }) => action.kind === 'resource' && action.operation === operation)
        .map(({ action }) => `${action.resource?.id} ${action.onNode}`),
    );
  const promoted = subjectsOf('promote');
  if (promoted.size === 0) return false;
  const started = subjectsOf('start');
  return [...subjectsOf('demote')].some((each) => promoted.has(each) && !started.has(each));
}
