// Compares the calls of a cluster with those that a step expects, and with those of the other product.
import { scaled } from '../../../harness/timing.ts';
import type { Call } from './recorded-calls.ts';
import type { Outcome } from './recorded-cluster.ts';
import type { Step } from './scenario.ts';

/** A call may begin this much before or after its time. A busy host only ever delays it. Milliseconds. */
const TOLERANCE_MS = { early: 300, late: scaled(8000) };

/** The variables whose values differ by design. The manual's table of differences names each of them. */
export const DIFFERING_VARIABLES = ['crm_feature_set', 'CRM_meta_on_node_uuid', 'nodename'];
/** The variables that Holdfast also sets where Pacemaker omits them. The table names these too. */
export const ADDITIONAL_VARIABLES = [
  'CRM_meta_name',
  'CRM_meta_interval',
  'CRM_meta_op_target_rc',
  'CRM_meta_previous_node',
];

/** Returns the problems with the calls, their order and their timing. */
export function checkCalls(step: Step, stages: readonly string[], { eventMs, calls }: Outcome): string[] {
  const actual = withoutRepetitions(calls.filter(({ isRoutine }) => !isRoutine));
  const rest = [...actual];
  let previous: Call[] = [];
  const problems: string[] = [];
  for (const labels of stages.map((stage) => stage.split(', '))) {
    const stage = rest.splice(0, labels.length);
    if (labelsOf(stage).sort().join() !== labels.toSorted().join())
      return [`expected ${stages.join('; ')}, but got ${labelsOf(actual).join('; ')}`];
    for (const { label, beganMs } of stage)
      for (const earlier of previous)
        if (beganMs < (earlier.endedMs ?? 0)) problems.push(`${label} began during ${earlier.label}`);
    previous = stage;
  }
  if (rest.length > 0) problems.push(`unexpected calls: ${labelsOf(rest).join('; ')}`);
  const timeOf = (name: string) =>
    name === 'event' ? eventMs : (calls.find(({ label }) => label === name)?.beganMs ?? Number.NaN);
  for (const [from, to, seconds] of step.waits ?? []) {
    const lateMs = timeOf(to) - timeOf(from) - seconds * 1000;
    if (!(lateMs >= -TOLERANCE_MS.early && lateMs <= TOLERANCE_MS.late))
      problems.push(`${to} was due ${seconds} s after ${from}, and is off by ${lateMs} ms`);
  }
  return problems;
}

/** A monitor may fail again before the cluster has reacted, and a device is asked again until the request expires. */
function withoutRepetitions(calls: readonly Call[]): Call[] {
  return calls.filter(({ label }, at) => !/^(monitor|status)/.test(label) || label !== calls[at - 1]?.label);
}

function labelsOf(calls: readonly Call[]): string[] {
  return calls.map(({ label }) => label);
}

/** Returns the probes and monitors that only one product ran. */
export function compareRoutines(holdfast: readonly Call[], pacemaker: readonly Call[]): string[] {
  const [ours, theirs] = [holdfast, pacemaker].map(
    (calls) => new Set(labelsOf(calls.filter(({ isRoutine }) => isRoutine))),
  ) as [Set<string>, Set<string>];
  return [
    ...[...ours].filter((label) => !theirs.has(label)).map((label) => `only Holdfast ran ${label}`),
    ...[...theirs].filter((label) => !ours.has(label)).map((label) => `only Pacemaker ran ${label}`),
  ];
}

/** Returns the variables that differ between the last calls with the same label. */
export function compareEnvironments(holdfast: readonly Call[], pacemaker: readonly Call[]): string[] {
  const last = (calls: readonly Call[]) =>
    new Map(calls.map(({ label, environment }) => [label, environment]));
  const peers = last(pacemaker);
  return [...last(holdfast)].flatMap(([label, ours]) => {
    const theirs = peers.get(label) ?? ours;
    // Each cluster receives and evaluates an `interval-origin` at its own moment. The step checks the result.
    const isTimed = (name: string) =>
      'OCF_RESKEY_CRM_meta_interval_origin' in ours && /_(interval_origin|start_delay)$/.test(name);
    return Object.keys({ ...ours, ...theirs })
      .filter((name) => !isTimed(name))
      .filter((name) => !isSame(name.replace('OCF_RESKEY_', ''), ours[name], theirs[name]))
      .map(
        (name) => `${label}: ${name} is ${JSON.stringify(ours[name])}, not ${JSON.stringify(theirs[name])}`,
      );
  });
}

function isSame(name: string, ours: string | undefined, theirs: string | undefined): boolean {
  if (DIFFERING_VARIABLES.includes(name) || (theirs === undefined && ADDITIONAL_VARIABLES.includes(name)))
    return true;
  // Pacemaker orders nodes, and thereby numbers the instances of an anonymous clone, differently from run to run.
  if (name === 'CRM_meta_clone') return (ours === undefined) === (theirs === undefined);
  const sorted = (list?: string) => list?.replace(/:\d+/g, '').split(' ').sort().join(' ');
  return name.startsWith('CRM_meta_notify_') ? sorted(ours) === sorted(theirs) : ours === theirs;
}
