import type { FenceResult } from '@holdfast/ports';
import type { Uses } from '../node-context.ts';

type Context = Uses<'options' | 'outbox' | 'fenceAgents'>;

const MAX_CHARS = 2000;

/** A fence agent run on this node that fences or unfences a target. */
export interface FenceAgentRun {
  readonly target: string;
  readonly device: string;
  readonly agent: string;
  readonly action: string;
}

/** Logs the result of a fence agent run to the cluster history. */
export function logFenceRun(context: Context, run: FenceAgentRun, result: FenceResult): void {
  const { target, device, agent, action } = run;
  const isPowerOn = action === 'on' && context.fenceAgents.traitsOf(agent).switchesOn;
  const ok = result.rcCode === 0 && !result.timedOut;
  const agentOutput = result.output.trim() || (result.reason ?? '');
  context.outbox.log(
    ok ? 'debug' : 'warn',
    'fence-run-ended',
    `${device}: ${action} of ${target} ${ok ? 'succeeded' : 'failed'}`,
    {
      target,
      device,
      action,
      ...(isPowerOn && { isPowerOn }),
      node: context.options.name,
      ok,
      tookMs: result.execTimeMs,
      output: agentOutput.slice(-MAX_CHARS),
    },
  );
}
