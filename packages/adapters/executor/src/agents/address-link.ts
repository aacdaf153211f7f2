/*
 * Pacemaker's address agents find their address on an interface whatever the state of its link. Their recurring
 * monitors therefore get the test that Holdfast's own address agents make.
 */
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { addressParameters, isOwnAddressAgent, OCF } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { HostLinks, LINK_QUERY } from './host-links.ts';
import type { Invocation, ProcedureContext } from './invocation.ts';

/** A link that returns within this time costs no move. */
const GRACE_MS = 100;

/** Returns the address that an agent of Pacemaker adds to an interface of this host. */
export function foreignAddressOf(run: AgentRun): string | undefined {
  const { network_namespace: namespace } = run.attributes;
  return run.class !== 'ocf' || isOwnAddressAgent(run) || namespace
    ? undefined
    : addressParameters({ provider: run.provider ?? 'heartbeat', type: run.type }, run.attributes)?.ip;
}

/** Returns the procedure for a recurring monitor of such an address, or undefined for any other run. */
export function linkedMonitor(run: AgentRun): Invocation['procedure'] {
  const address = run.operation === 'monitor' && run.intervalMs > 0 ? foreignAddressOf(run) : undefined;
  if (address === undefined) return undefined;
  return async (context) => {
    const report = await context.execute(['monitor'], { isRepeatable: true });
    // A monitor for the role Stopped must find an address that is there.
    const isExpected = run.attributes.CRM_meta_role !== 'Stopped';
    if (report.code !== OCF.ok || !isExpected || !(await linkProblem(context, address))) return report;
    await sleep(GRACE_MS);
    const exitReason = await linkProblem(context, address);
    // This code rules out the node, so the address moves without an attempt in place. The daemon lifts that ban.
    return exitReason ? { ...report, code: OCF.invalidParameter, exitReason } : report;
  };
}

/** Returns undefined unless the address is certainly on a dead link. */
async function linkProblem(context: ProcedureContext, address: string): Promise<string | undefined> {
  // Node lists only the interfaces that have a carrier, which spares the usual case a process.
  if (Object.values(networkInterfaces()).some((all) => all?.some((each) => each.address === address)))
    return undefined;
  return HostLinks.from(await context.check({ ...LINK_QUERY, env: {} }))?.problemOf(address)?.reason;
}
