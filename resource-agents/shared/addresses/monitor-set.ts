import { uptime } from 'node:os';
import { AgentError } from '@holdfast/agent-sdk';
import { PARTLY_DELETED_EXIT_CODE, type VirtualIp } from '@holdfast/model';
import { recordHeld } from '../processes/run-files.ts';
import { type AddressSet, isRestore } from './address-set.ts';
import { announce } from './announcer.ts';
import {
  addressFinder,
  FLAP_MS,
  type FoundAddress,
  linkOf,
  listInterfaces,
  pollInterfaces,
} from './host-interfaces.ts';
import { linkLossError, recordLoss } from './link-loss.ts';
import {
  addedTest,
  forgetRecord,
  readRecord,
  type SetRecord,
  updateMarker,
  withRecordedNics,
  writeRecord,
} from './set-record.ts';
import { ensureRouting, routingDifference } from './set-routing.ts';
import { type Entry, entryId, findUnusable, publishSkipped, withoutSkipped } from './skipped-entries.ts';
import { hasRetried } from './start-set.ts';
import { needsStop } from './stop-set.ts';

/** The daemon fails a set that needs more than five restores in ten minutes, so retries must not use them up. */
const RETRY_SECONDS = 300;

type State = 'running' | 'stopped';
type Held = FoundAddress & { readonly ip: VirtualIp };

/**
 * Returns the state of a set. One of which only a part is present has failed, except for a start, which completes it.
 * Every start and stop ends with a monitor, so trackers learn of both here.
 * @throws AgentError
 */
export async function monitorSet(whole: AddressSet): Promise<State> {
  const { context } = whole;
  const record = readRecord(whole);
  if (context.operation === 'stop')
    return (await needsStop(whole, record)) ? 'running' : reportStopped(whole);
  const set = withoutSkipped(whole, record?.skipped);
  const addresses = withRecordedNics(set, record);
  const find = addressFinder(await listInterfaces(set));
  const held = addresses.flatMap((ip): Held[] => {
    const found = find(ip);
    return found === undefined ? [] : [{ ...found, ip }];
  });
  const listed = new Set(held.map((each) => each.listed));
  const leftover = record?.addresses
    .flatMap(({ ip: { address }, nic }) => find({ address, nic }) ?? [])
    .find((each) => !listed.has(each.listed));
  const missing = addresses.find((ip) => find(ip) === undefined);
  const hasParts = held.length > 0 || leftover !== undefined || Boolean(record?.routing.length);
  if (missing !== undefined) return reportMissing(set, missing, { hasParts, record });
  if (addresses.length === 0 && !record?.isStarted) return reportStopped(set);
  if (context.operation === 'start') {
    if (isRestore(set) && addresses.length < whole.addresses.length && !hasRetried(set)) return 'stopped';
    if (leftover || routingDifference(set.routing, record?.routing ?? []).length > 0) return 'stopped';
  } else if (leftover)
    throw new AgentError(`${leftover.address} is no longer configured, but was not removed`);
  await requireUsable(set, held);
  const current = record ?? adopt(set, held);
  if (context.intervalMs > 0) {
    const isSkipped = (entry: Entry) => entryId(entry) in (current.skipped ?? {});
    const { skipped } = await ensureRouting(whole, current, whole.routing.filter(isSkipped));
    const { arp_count: count, arp_count_refresh: again } = context.parameters;
    await announce(set, held, Math.min(count, again));
    await publishSkipped(set, skipped);
    await requestRetry(set, whole.addresses.filter(isSkipped), current);
  }
  updateMarker(set, () => recordHeld(context.runFolder, set.heldName, true));
  return 'running';
}

/** Has the daemon restore the set once a skipped address is usable. A monitor must not add an address itself. */
async function requestRetry(
  set: AddressSet,
  skipped: readonly VirtualIp[],
  { retriedAtSeconds = -Infinity }: SetRecord,
): Promise<void> {
  if (skipped.length === 0 || uptime() < retriedAtSeconds + RETRY_SECONDS) return;
  const { unusable } = await findUnusable(set, skipped, { isClaim: false });
  const usable = skipped.map(entryId).find((id) => !(id in unusable));
  if (usable !== undefined) throw new AgentError(`${usable} can now be added`, PARTLY_DELETED_EXIT_CODE);
}

function reportMissing(
  set: AddressSet,
  { address, nic }: VirtualIp,
  { hasParts, record }: { readonly hasParts: boolean; readonly record: SetRecord | undefined },
): State {
  const { intervalMs, operation } = set.context;
  if (intervalMs > 0) recordLoss(set);
  if (hasParts && operation !== 'start') {
    const problem = `${address} is missing${nic === undefined ? '' : ` from ${nic}`}, but other parts of the set are present`;
    throw intervalMs > 0 ? new AgentError(problem, PARTLY_DELETED_EXIT_CODE) : new AgentError(problem);
  }
  // Deleted addresses are about to be restored or stopped. Until then a tracker must not run its backup script.
  const isRestorable = (intervalMs > 0 || isRestore(set)) && record?.isStarted;
  return hasParts || isRestorable ? 'stopped' : reportStopped(set);
}

function reportStopped(set: AddressSet): State {
  forgetRecord(set);
  updateMarker(set, () => recordHeld(set.context.runFolder, set.heldName, false));
  return 'stopped';
}

async function requireUsable(set: AddressSet, held: readonly Held[]): Promise<void> {
  const duplicate = held.find(({ listed }) => listed.dadfailed);
  if (duplicate) throw new AgentError(`${duplicate.address} is already in use by another host`);
  const isMonitor = set.context.operation === 'monitor';
  const nics = [...new Set(held.map(({ on }) => on.ifname))];
  const problem = await pollInterfaces(set, isMonitor ? FLAP_MS : 0, (all) =>
    nics.map((nic) => linkOf(nic, all)).find((each) => each instanceof AgentError),
  );
  if (problem === undefined) return;
  throw isMonitor ? linkLossError(set, problem) : problem;
}

/** Records the addresses that the resource has found on the host, so that a reload knows which ones to remove. */
function adopt(set: AddressSet, held: readonly Held[]): SetRecord {
  const wasAdded = addedTest(set);
  const addresses = held.map(({ ip, on: { ifname: nic }, listed }) => {
    return { ip, nic, prefix: listed.prefixlen, isInSubnet: false, isAdded: wasAdded(ip.address, nic) };
  });
  const record = { addresses, routing: [], isStarted: false };
  writeRecord(set, record);
  return record;
}
