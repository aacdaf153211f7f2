import { isTrue, OCF } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import {
  DRBD_FENCING_ADVICE,
  DRBD_FENCING_LEVEL,
  drbdSettingsCommand,
  isDrbdFenced,
  UNFENCED_PROMOTION,
} from '@holdfast/replication';
import type { Invocation } from './invocation.ts';

/**
 * Returns the procedure for a promotion of `ocf:linbit:drbd`, or undefined for any other run. The agent promotes
 * whatever DRBD's settings are, and with DRBD's defaults that can be a disk which has missed writes.
 */
export function drbdPromotion({ provider, type, operation, attributes }: AgentRun): Invocation['procedure'] {
  if (provider !== 'linbit' || type !== 'drbd' || operation !== 'promote') return undefined;
  const {
    drbd_resource: name = '',
    drbdconf,
    CRM_meta_feature_level,
    CRM_meta_unfenced_promotion,
  } = attributes;
  if (!(Number(CRM_meta_feature_level) >= DRBD_FENCING_LEVEL) || isTrue(CRM_meta_unfenced_promotion))
    return undefined;
  return async (context) => {
    const command = drbdSettingsCommand(name, drbdconf);
    const report = await context.check({ ...command, env: {}, timeoutMs: context.remainingMs() });
    if (report.code === undefined) return report;
    const isFenced = isDrbdFenced(report.stdout);
    if (isFenced) return context.execute([operation], { isRepeatable: false });
    const complaint = report.stderr.split('\n').find((line) => line !== '' && !line.startsWith('modinfo:'));
    const exitReason =
      isFenced === undefined
        ? `cannot read the settings of DRBD resource ${name}: ${complaint ?? 'drbdadm prints none'}`
        : `DRBD resource ${name} has no fencing, so old data could be promoted: ${DRBD_FENCING_ADVICE}, ` +
          `or accept that with meta ${UNFENCED_PROMOTION}=true`;
    // This code rules out the node, whereas a generic error would be retried without end.
    return {
      code: isFenced === undefined ? OCF.error : OCF.invalidParameter,
      stdout: '',
      stderr: report.stderr,
      exitReason,
    };
  };
}
