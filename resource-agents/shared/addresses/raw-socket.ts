import { close } from 'node:fs';
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { getSystemErrorMessage } from 'node:util';
import { AgentError, PermissionError } from '@holdfast/agent-sdk';

const DECLARATIONS = {
  socket: 'int socket(int, int, int)',
  bind: 'int bind(int, const uint8_t *, int)',
  setsockopt: 'int setsockopt(int, int, int, const uint8_t *, int)',
  sendto: 'long sendto(int, const uint8_t *, size_t, int, const uint8_t *, int)',
  recv: 'long recv(int, _Out_ uint8_t *, size_t, int)',
} as const;
const NONBLOCK_CLOEXEC = 0x800 | 0x80000;
const MAX_PACKET_BYTES = 256;

type Name = keyof typeof DECLARATIONS;
type Call = (...values: readonly (number | Buffer)[]) => number;
type Library = Record<Name, Call> & { errno(): number };

let library: Library | undefined;

/** Loads the C library's socket calls, which takes some milliseconds the first time. Node has no raw sockets. */
export function loadSocketCalls(): Library {
  if (library) return library;
  const koffi = createRequire(import.meta.url)('koffi') as {
    load(path: null): { func(declaration: string): Call };
    errno(): number;
  };
  const libc = koffi.load(null);
  const calls = Object.entries(DECLARATIONS).map(([name, declaration]) => [name, libc.func(declaration)]);
  library = { ...Object.fromEntries(calls), errno: () => koffi.errno() } as Library;
  return library;
}

/** A socket that never blocks. Requires CAP_NET_RAW. Every method throws AgentError if the kernel refuses. */
export class RawSocket {
  readonly #descriptor: number;

  constructor(family: number, type: number, protocol: number) {
    this.#descriptor = call('socket', family, type | NONBLOCK_CLOEXEC, protocol);
  }

  bind(address: Buffer): void {
    call('bind', this.#descriptor, address, address.length);
  }

  setOption(level: number, name: number, value: Buffer): void {
    call('setsockopt', this.#descriptor, level, name, value, value.length);
  }

  send(packet: Buffer, to: Buffer): void {
    call('sendto', this.#descriptor, packet, packet.length, 0, to, to.length);
  }

  /** Returns the packets that have arrived. */
  receive(): Buffer[] {
    const { recv, errno } = loadSocketCalls();
    for (const packets: Buffer[] = []; ; ) {
      const packet = Buffer.alloc(MAX_PACKET_BYTES);
      const length = Number(recv(this.#descriptor, packet, packet.length, 0));
      if (length >= 0) packets.push(packet.subarray(0, length));
      else if (errno() === constants.errno.EAGAIN) return packets;
      else throw failure('recv');
    }
  }

  /** Closes in the background, because the kernel takes tens of milliseconds to close a packet socket. */
  close(): void {
    close(this.#descriptor, () => undefined);
  }
}

function call(name: Name, ...values: readonly (number | Buffer)[]): number {
  const result = Number(loadSocketCalls()[name](...values));
  if (result < 0) throw failure(name);
  return result;
}

function failure(name: Name): AgentError {
  const errno = loadSocketCalls().errno();
  return name === 'socket' && errno === constants.errno.EPERM
    ? new PermissionError('ARP and neighbour discovery require the capability CAP_NET_RAW')
    : new AgentError(`cannot use ARP or neighbour discovery: ${name}: ${getSystemErrorMessage(-errno)}`);
}
