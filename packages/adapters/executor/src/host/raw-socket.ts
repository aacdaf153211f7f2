import { constants } from 'node:os';
import { getSystemErrorMessage } from 'node:util';
import { type CFunction, cFunction, declareStruct, errno } from '@holdfast/linux';

const DECLARATIONS = {
  socket: 'int socket(int, int, int)',
  bind: 'int bind(int, const uint8_t *, int)',
  setsockopt: 'int setsockopt(int, int, int, const uint8_t *, int)',
  attachFilter: 'int setsockopt(int, int, int, const sock_fprog *, int)',
  sendto: 'long sendto(int, const uint8_t *, size_t, int, const uint8_t *, int)',
  recv: 'long recv(int, _Out_ uint8_t *, size_t, int)',
  close: 'int close(int)',
  interfaceIndex: 'int if_nametoindex(const char *)',
} as const;
const NONBLOCK_CLOEXEC = 0x800 | 0x80000;
const MAX_PACKET_BYTES = 256;
const SOCKET_OPTION = { level: 1, bindToDevice: 25, attachFilter: 26 } as const;
/** The sizes of `struct sock_filter` and, on a 64-bit host, of `struct sock_fprog`. */
const INSTRUCTION_BYTES = 8;
const PROGRAM_BYTES = 16;
/** How long a packet waits for room in the queue of an interface, which hundreds of announcements can fill. */
const SEND_WAIT_MS = 100;

/** An instruction of classic BPF: its code, the jumps if true and if false, and its constant. */
export type FilterInstruction = readonly [code: number, ifTrue: number, ifFalse: number, constant: number];

type Name = keyof typeof DECLARATIONS;
type Value = number | string | Buffer | { readonly length: number; readonly instructions: Buffer };
type Library = Record<Name, CFunction>;

let library: Library | undefined;

/** Loads the C library's socket calls, which takes some milliseconds the first time. Node has no raw sockets. */
function loadSocketCalls(): Library {
  if (library) return library;
  declareStruct('sock_fprog', { length: 'uint16_t', instructions: 'const uint8_t *' });
  const calls = Object.entries(DECLARATIONS).map(([name, declaration]) => [name, cFunction(declaration)]);
  library = Object.fromEntries(calls) as Library;
  return library;
}

/** Returns the index of a network interface, or 0 if there is none of that name. */
export function interfaceIndex(name: string): number {
  return loadSocketCalls().interfaceIndex(name);
}

/** The failure of the socket call that was made last. */
export class SocketError extends Error {
  readonly call: string;
  readonly errno: number;

  constructor(call: string) {
    const number = errno();
    super(`${call}: ${getSystemErrorMessage(-number)}`);
    this.call = call;
    this.errno = number;
  }
}

/** A socket of a family that Node lacks. It never waits for data. Methods throw SocketError if the kernel refuses. */
export class RawSocket {
  readonly descriptor: number;

  constructor(family: number, type: number, protocol: number) {
    this.descriptor = call('socket', family, type | NONBLOCK_CLOEXEC, protocol);
  }

  bind(address: Buffer): void {
    call('bind', this.descriptor, address, address.length);
  }

  setOption(level: number, name: number, value: Buffer): void {
    call('setsockopt', this.descriptor, level, name, value, value.length);
  }

  /** Receives only the packets of one interface. */
  bindToDevice(name: string): void {
    this.setOption(SOCKET_OPTION.level, SOCKET_OPTION.bindToDevice, Buffer.from(name));
  }

  /** Receives only the packets that a program accepts. */
  attachFilter(program: readonly FilterInstruction[]): void {
    const instructions = Buffer.alloc(program.length * INSTRUCTION_BYTES);
    for (const [index, [code, ifTrue, ifFalse, constant]] of program.entries()) {
      instructions.set([code, 0, ifTrue, ifFalse], index * INSTRUCTION_BYTES);
      instructions.writeInt32LE(constant, index * INSTRUCTION_BYTES + 4);
    }
    const { level, attachFilter } = SOCKET_OPTION;
    call(
      'attachFilter',
      this.descriptor,
      level,
      attachFilter,
      { length: program.length, instructions },
      PROGRAM_BYTES,
    );
  }

  /** Returns false if the kernel does not take the packet at once. */
  trySend(packet: Buffer, to: Buffer): boolean {
    return loadSocketCalls().sendto(this.descriptor, packet, packet.length, 0, to, to.length) >= 0;
  }

  /** Blocks the process while the queue of the interface is full, so the daemon must not use it. */
  send(packet: Buffer, to: Buffer): void {
    const { EAGAIN, ENOBUFS } = constants.errno;
    for (let waitedMs = 0; !this.trySend(packet, to); waitedMs++) {
      if (![EAGAIN, ENOBUFS].includes(errno()) || waitedMs === SEND_WAIT_MS) throw new SocketError('sendto');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    }
  }

  /** Returns the packets that have arrived, but no more than `limit`. */
  receive(limit = Number.POSITIVE_INFINITY): Buffer[] {
    const { recv } = loadSocketCalls();
    const packets: Buffer[] = [];
    while (packets.length < limit) {
      const packet = Buffer.alloc(MAX_PACKET_BYTES);
      const length = Number(recv(this.descriptor, packet, packet.length, 0));
      if (length >= 0) packets.push(packet.subarray(0, length));
      else if (errno() === constants.errno.EAGAIN) break;
      else throw new SocketError('recv');
    }
    return packets;
  }

  /** Closes in the background, because the kernel takes tens of milliseconds to close a packet socket. */
  close(): void {
    loadSocketCalls().close.async(this.descriptor, () => undefined);
  }
}

function call(name: Name, ...values: readonly Value[]): number {
  const result = Number(loadSocketCalls()[name](...values));
  if (result < 0) throw new SocketError(name);
  return result;
}

const IPPROTO_TCP = 6;
const TCP_MAXSEG = 2;
/** With the headers of TCP and IPv6, this is below the smallest MTU that IPv6 allows. */
const SEGMENT_BYTES = 1200;

/** Keeps the connections of a listening socket from using large packets in either direction. @throws SocketError */
export function limitSegments(descriptor: number): void {
  const value = Buffer.from(Int32Array.of(SEGMENT_BYTES).buffer);
  call('setsockopt', descriptor, IPPROTO_TCP, TCP_MAXSEG, value, value.length);
}
