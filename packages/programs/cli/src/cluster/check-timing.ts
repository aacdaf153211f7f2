import { describeLongestFailover } from '@holdfast/admin';
import {
  type Configuration,
  ConfigurationFacts,
  FENCE_SBD,
  formatDuration,
  optionValue,
  parseDurationMs,
} from '@holdfast/model';
import { SILENCE_TOLERANCE_MS } from '@holdfast/protocol';
import { type CheckInput, type Finding, finding, good } from './finding.ts';
import type { FencingTestResult } from './try-fencing.ts';

/** One test says little about a busy device. Most fence agents wait 20 s for the power state, after their login. */
const ADVISED_TIMEOUT = { factor: 3, leastSeconds: 25 };

/** Reports unequal timing settings. A node with a longer timeout may still act after it is declared lost. */
export function checkTiming({ status, machines: { machines } }: CheckInput): Finding[] {
  if (status.timing?.isOverridden) return [];
  return (['detectionTimeoutMs', 'heartbeatIntervalMs'] as const).flatMap((name): Finding[] => {
    const reported = machines.flatMap(({ node, timing }) => (timing ? [{ node, ms: timing[name] }] : []));
    if (new Set(reported.map(({ ms }) => ms)).size < 2) return [];
    const text = `${name} differs between nodes: ${reported.map(({ node, ms }) => `${ms} on ${node}`).join(', ')}`;
    const action = 'choose one timing for all nodes: holdfast cluster timing --detection-timeout DURATION';
    return [finding('TIMING_DIFFERS', text, action)];
  });
}

export function checkTolerance(input: CheckInput): Finding[] {
  const { timing, fencing } = input.status;
  if (!timing || fencing.unsafe || (fencing.unneeded && !fencing.configured)) return [];
  const ofPlatform = checkPlatform(input);
  if (ofPlatform.length > 0) return ofPlatform;
  const { initial } = SILENCE_TOLERANCE_MS;
  const longestMs = Math.max(timing.toleranceMs, timing.detectionMs);
  const longest = formatDuration(longestMs);
  if (longestMs >= initial) return [good('timing', `a node is lost only after ${longest} of silence`)];
  const text = `a node is lost after ${longest} of silence, such as a snapshot of a virtual machine or a bond failover`;
  return [finding('TOLERANCE_SHORT', text, toleranceCommand(initial))];
}

/** Recommends the tolerance of the platform with the longest pauses, unless the cluster has it. */
export function checkPlatform({ status: { timing }, machines: { machines } }: CheckInput): Finding[] {
  const [worst] = machines
    .flatMap(({ node, platform }) => (platform ? { node, ...platform } : []))
    .sort((one, other) => other.toleranceMs - one.toleranceMs);
  const presentMs = timing ? Math.max(timing.toleranceMs, timing.detectionMs) : Number.POSITIVE_INFINITY;
  if (!worst || presentMs >= worst.toleranceMs) return [];
  const text = `${worst.node} runs on ${worst.name}, which may pause it for longer than the ${formatDuration(presentMs)} after which it is lost`;
  return [finding('TOLERANCE_SHORT', text, toleranceCommand(worst.toleranceMs))];
}

export function checkFailoverTime({ status }: CheckInput): Finding[] {
  const time = describeLongestFailover(status);
  return time === undefined ? [] : [good('timing', `the longest failover takes ${time}`)];
}

/** Compares the timeouts of a fence device with the time that it has just taken. */
export function checkFenceTimeouts(
  { device, fencedAfterMs }: FencingTestResult,
  configuration: Configuration,
): Finding[] {
  const facts = new ConfigurationFacts(configuration);
  const agent = facts.primitives.get(device ?? '')?.primitive.type;
  // The duration of SBD is fixed, and a tie already uses it.
  if (device === null || agent === undefined || agent === FENCE_SBD) return [];
  const { name, presentMs } = fenceTimeoutOf(facts, device);
  const seconds = Math.max(
    ADVISED_TIMEOUT.leastSeconds,
    Math.ceil((ADVISED_TIMEOUT.factor * fencedAfterMs) / 1000),
  );
  // Durations vary, so the next test must not object to a timeout that this one has recommended.
  const isTight = presentMs < 2 * fencedAfterMs;
  if (!isTight && presentMs <= 1500 * seconds) return [];
  const effect = isTight ? 'leaves little margin' : 'lengthens the longest failover';
  const text = `${device} took ${(fencedAfterMs / 1000).toFixed(1)} s, so its timeout of ${formatDuration(presentMs)} ${effect}`;
  return [
    finding('FENCE_TIMEOUT_UNSUITABLE', text, `holdfast resource param ${device} set ${name} ${seconds}s`),
  ];
}

/** Returns the time that a device has for a fencing, and the parameter that sets it. */
export function fenceTimeoutOf(
  facts: ConfigurationFacts,
  device: string,
): { name: string; presentMs: number } {
  const name = facts.value('fencing-action') === 'reboot' ? 'pcmk_reboot_timeout' : 'pcmk_off_timeout';
  const presentMs =
    parseDurationMs(facts.resolved.params(device).get(name) ?? '') ||
    facts.value('fencing-timeout') ||
    optionValue('fencing-timeout', undefined);
  return { name, presentMs };
}

function toleranceCommand(toleranceMs: number): string {
  return `holdfast cluster timing --tolerance ${formatDuration(toleranceMs)}`;
}
