import { refusal } from '@holdfast/cluster-state';
import {
  applyChange,
  type ClusterInformation,
  type Configuration,
  changeFromJson,
  HoldfastError,
  type RevisionedConfiguration,
} from '@holdfast/model';
import type { PlannerView } from '@holdfast/planning';
import type { ApiRequest, ApiResponse, PreviewAnswer } from '@holdfast/protocol';
import type { LeaderView } from './leader-view.ts';
import type { StatusView } from './status-view.ts';
import { unreportedNodes } from './unreported-nodes.ts';

/** Handles a dry run: returns the revision that the change would create. */
export function dryRunChange(present: RevisionedConfiguration, change: unknown): ApiResponse {
  return withChangeApplied(present, change, (next) => ({ revision: next.counter, dryRun: true }));
}

/** Returns the current policy engine input and, if a change is given, the input after that change. */
export function previewChange(
  context: StatusView,
  { planner, reports }: LeaderView,
  change: unknown,
): ApiResponse {
  const now = planner.view();
  const unreported = unreportedNodes(context, reports);
  const answer = (after: ClusterInformation | null): PreviewAnswer => ({
    ...previewResponse(now, after),
    ...(unreported.length > 0 && { unreported }),
  });
  if (change === undefined || change === null) return { ok: true, value: answer(null) };
  return withChangeApplied(context.replica.state.configuration, change, (next) => answer(planner.view(next)));
}

/** Applies a change without committing it, and responds with the result or the validation error. */
function withChangeApplied(
  present: RevisionedConfiguration,
  change: unknown,
  toResult: (next: RevisionedConfiguration) => unknown,
): ApiResponse {
  try {
    const next = applyChange(present, changeFromJson(change));
    return next instanceof HoldfastError
      ? { ok: false, error: next.toJSON() }
      : { ok: true, value: toResult(next) };
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return { ok: false, error: error.toJSON() };
  }
}

/** Returns a transition that the leader has retained, or the explanation of the latest one. */
export function explainTransition(
  planner: PlannerView,
  request: Extract<ApiRequest, { kind: 'explain' | 'transition' }>,
): ApiResponse {
  const wanted = request.kind === 'transition' ? request.id : undefined;
  const kept = wanted === undefined ? planner.kept[0] : planner.kept.find(({ id }) => id === wanted);
  if (!kept)
    return refusal('NO_SUCH_OBJECT', { kind: 'transition', id: wanted ?? 'from the current leader' });
  if (request.kind === 'transition') return { ok: true, value: kept };
  const { summary, reasons, explanation } = kept.answer;
  const { resource } = request;
  const all = (explanation as { resources?: readonly { resource: string }[] } | null)?.resources;
  // Clone instances are explained individually, as ID:0, ID:1 and so on.
  const one =
    resource === undefined || !all
      ? explanation
      : all.filter((each) => each.resource === resource || each.resource.startsWith(`${resource}:`));
  return { ok: true, value: { transition: kept.id, summary, reasons, explanation: one } };
}

/** Encodes both policy engine inputs, the second as a delta because a configuration may be large. */
function previewResponse(now: ClusterInformation, after: ClusterInformation | null): PreviewAnswer {
  if (after === null) return { now, after };
  const names = Object.keys(after.configuration) as (keyof Configuration)[];
  const changed = names.filter((name) => after.configuration[name] !== now.configuration[name]);
  const configuration = Object.fromEntries(changed.map((name) => [name, after.configuration[name]]));
  // Of the status, only the set of nodes and their restrictions depend on the configuration.
  const isRestricted = [now, after].some((each) =>
    each.status.nodes.some(({ restrictions }) => restrictions),
  );
  const status = changed.includes('nodes') || isRestricted ? { status: after.status } : {};
  return { now, after: { configuration, ...status } };
}
