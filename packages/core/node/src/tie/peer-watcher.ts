import { type DeviceLevel, type FenceDevice, targetName, variantsOf } from '@holdfast/fencing';
import type { Uses } from '../node-context.ts';

type Context = Uses<'options' | 'outbox' | 'fenceSetup'>;

/** Tells the daemon which host it may have to probe in a tie, so that it can test the probe while all is well. */
export class PeerWatcher {
  readonly #context: Context;
  readonly #levelsOf: (target: string) => readonly DeviceLevel[];
  #known: { readonly pair: unknown; readonly devices: readonly FenceDevice[] } | undefined;
  /** Whether the daemon can be asked to probe the peer. */
  isWatching = false;

  constructor(context: Context, levelsOf: (target: string) => readonly DeviceLevel[]) {
    this.#context = context;
    this.#levelsOf = levelsOf;
  }

  /** @param pair names the other of two voters, and is another object whenever that node has rejoined */
  update(pair: { readonly peer: string } | undefined): void {
    const { fenceSetup, options, outbox } = this.#context;
    if (this.#known?.pair === pair && this.#known?.devices === fenceSetup.devices) return;
    this.#known = { pair, devices: fenceSetup.devices };
    const devices = pair ? [options.name, pair.peer].flatMap((node) => this.#addressesFor(node)) : [];
    // Without the address of every device, the peer's silence does not show that it cannot reach one.
    const watch = pair && devices.length > 0 && !devices.includes('') ? { peer: pair.peer, devices } : null;
    if (watch || this.isWatching) outbox.emit({ kind: 'watchPeer', watch });
    this.isWatching = watch !== null;
  }

  #addressesFor(node: string): string[] {
    const devices = this.#levelsOf(node).flat().flatMap(variantsOf);
    return devices.filter(({ traits }) => traits.effect === 'power').map((device) => addressOf(device, node));
  }
}

/** Returns the address at which an agent reaches its device, or an empty string if the parameters do not name one. */
function addressOf(device: FenceDevice, node: string): string {
  const { parameters, targetArgument = '' } = device;
  const isTarget = parameters.port_as_ip !== undefined || ['ip', 'ipaddr'].includes(targetArgument);
  return parameters.ip ?? parameters.ipaddr ?? (isTarget ? targetName(device, node) : '');
}
