import { withoutSecretValues } from '@holdfast/model';
import type { FenceResult } from '@holdfast/ports';
import type { NodeContext } from '../node-context.ts';

const MAX_CHARS = 2000;

/** A fence agent run on this node that fences or unfences a target. */
export interface FenceAgentRun {
  readonly target: string;
  readonly device: string;
  readonly action: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Logs the result of a fence agent run to the cluster history, with passwords removed from its output. */
export function logFenceRun(context: NodeContext, run: FenceAgentRun, result: FenceResult): void {
  const { target, device, action, parameters } = run;
  const ok = result.rcCode === 0 && !result.timedOut;
  const agentOutput = result.output.trim() || (result.reason ?? '');
  context.outbox.log(
    'debug',
    'fence-run-ended',
    `${device}: ${action} of ${target} ${ok ? 'succeeded' : 'failed'}`,
    {
      target,
      device,
      action,
      node: context.options.name,
      ok,
      tookMs: result.execTimeMs,
      output: withoutSecretValues(agentOutput, parameters).slice(-MAX_CHARS),
    },
  );
}
