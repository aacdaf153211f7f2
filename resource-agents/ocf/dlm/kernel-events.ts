import { constants, openSync, readSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { RawSocket } from '@holdfast/executor/host';
import { cFunction } from '@holdfast/linux';
import type { PosixLockOutcome, PosixLockRequest } from '@holdfast/protocol';
import { decodeRequest, encodeReply, RECORD_BYTES } from './plock-record.ts';

// Constants of linux/netlink.h, sys/socket.h, sys/file.h and poll.h.
const AF_NETLINK = 16;
const SOCK_DGRAM = 2;
const NETLINK_KOBJECT_UEVENT = 15;
const KERNEL_EVENTS_GROUP = 1;
const SOL_SOCKET = 1;
const SO_RCVBUFFORCE = 33;
const LOCK_EX_NB = 2 | 4;
const POLLIN = 1;

/** The socket receives the uevents of all devices, and a mount would wait forever if its event were dropped. */
const RECEIVE_BUFFER_BYTES = 64 * 1024 * 1024;
/** `poll` blocks a thread of the pool, for which the exit of the process waits. */
const POLL_TIMEOUT_MS = 2000;

type Argument = number | Uint8Array | Int32Array;

/** A request of the kernel to join (`online`) or leave (`offline`) a lockspace. */
export interface LockspaceEvent {
  readonly action: 'online' | 'offline';
  readonly lockspace: string;
}

/** Tries to lock an open file until the process exits. */
export function tryToLock(descriptor: number): boolean {
  return cFunction('int flock(int, int)')(descriptor, LOCK_EX_NB) === 0;
}

/** The requests that the kernel's DLM sends to its controller: uevents and POSIX lock requests. */
export class KernelEvents {
  readonly #uevents = openUeventSocket();
  readonly #locks = openSync('/dev/dlm_plock', constants.O_RDWR | constants.O_NONBLOCK);
  readonly #buffer = Buffer.alloc(8192);
  readonly #poll = promisify(cFunction('int poll(void *, unsigned long, int)').async) as (
    ...values: readonly Argument[]
  ) => Promise<number>;

  constructor() {
    // While this device is open the kernel accepts new lockspaces. When the process exits, the kernel stops them all.
    openSync('/dev/dlm-monitor', 'r');
  }

  /** Resolves when a request may be pending. */
  async wait(): Promise<void> {
    await this.#poll(new Int32Array([this.#uevents, POLLIN, this.#locks, POLLIN]), 2, POLL_TIMEOUT_MS);
  }

  *lockspaceEvents(): Generator<LockspaceEvent> {
    for (let length = this.#read(this.#uevents); length > 0; length = this.#read(this.#uevents)) {
      const fields = this.#buffer.toString('utf8', 0, length).split('\0');
      const value = (name: string) =>
        fields.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
      const [action, lockspace] = [value('ACTION'), value('LOCKSPACE')];
      if (value('SUBSYSTEM') !== 'dlm' || lockspace === undefined) continue;
      if (action === 'online' || action === 'offline') yield { action, lockspace };
    }
  }

  /** Reads each request only after the previous one has been handled. */
  *lockRequests(): Generator<PosixLockRequest> {
    while (this.#read(this.#locks) > 0) yield decodeRequest(this.#buffer.subarray(0, RECORD_BYTES));
  }

  reply(request: PosixLockRequest, outcome: PosixLockOutcome): void {
    writeSync(this.#locks, encodeReply(request, outcome));
  }

  /** Returns the number of bytes read, or 0 if nothing is pending. */
  #read(descriptor: number): number {
    try {
      return readSync(descriptor, this.#buffer);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 0;
      throw error;
    }
  }
}

function openUeventSocket(): number {
  try {
    const socket = new RawSocket(AF_NETLINK, SOCK_DGRAM, NETLINK_KOBJECT_UEVENT);
    socket.setOption(SOL_SOCKET, SO_RCVBUFFORCE, Buffer.from(Int32Array.of(RECEIVE_BUFFER_BYTES).buffer));
    // A struct sockaddr_nl: the family, a port that the kernel chooses, and the multicast groups.
    socket.bind(Buffer.from(Int32Array.of(AF_NETLINK, 0, KERNEL_EVENTS_GROUP).buffer));
    return socket.descriptor;
  } catch (error) {
    throw new Error(`cannot listen for uevents: ${(error as Error).message}`);
  }
}
