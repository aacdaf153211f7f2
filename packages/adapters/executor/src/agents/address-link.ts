/*
 * Pacemaker's address agents find their address on an interface whatever the state of its link. Their recurring
 * monitors therefore get the test that Holdfast's own address agents make.
 */
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { addressParameters, isOwnAddressAgent, OCF } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { Invocation, ProcedureContext } from './invocation.ts';

/** A link that returns within this time costs no move. */
const GRACE_MS = 100;
const QUERY_TIMEOUT_MS = 2000;

/** An interface as `ip -json -details` prints it. */
interface Link {
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly linkinfo?: { readonly info_kind?: string };
  readonly addr_info?: readonly { readonly local?: string }[];
}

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
    // This code rules out the node, so the address moves without an attempt in place.
    return exitReason ? { ...report, code: OCF.invalidParameter, exitReason } : report;
  };
}

/** Returns undefined unless the address is certainly on a dead link. */
async function linkProblem(context: ProcedureContext, address: string): Promise<string | undefined> {
  // Node lists only the interfaces that have a carrier, which spares the usual case a process.
  if (Object.values(networkInterfaces()).some((all) => all?.some((each) => each.address === address)))
    return undefined;
  const links = await query(context, 'address', 'show', 'to', address);
  const link = links?.find(({ addr_info = [] }) => addr_info.some(({ local }) => local !== undefined));
  if (link === undefined) return undefined;
  const { ifname, flags, linkinfo } = link;
  if (!flags.includes('UP')) return `the interface ${ifname} is down`;
  // These get their carrier from a program or a guest, which may start after the address.
  if (!flags.includes('NO-CARRIER') || linkinfo?.info_kind === 'tun') return undefined;
  if (linkinfo?.info_kind === 'bridge' && !(await query(context, 'link', 'show', 'master', ifname))?.length)
    return undefined;
  return `the interface ${ifname} has no link`;
}

async function query(context: ProcedureContext, ...words: string[]): Promise<Link[] | undefined> {
  const program = { file: 'ip', args: ['-json', '-details', ...words], env: {}, timeoutMs: QUERY_TIMEOUT_MS };
  const { code, stdout } = await context.check(program);
  try {
    return code === 0 ? (JSON.parse(stdout) as Link[]) : undefined;
  } catch {
    return undefined;
  }
}
