import { closeSync } from 'node:fs';
import { type CFunction, cFunction } from '@holdfast/linux';
import { RawSocket } from '../host/raw-socket.ts';
import type { ExitWatcher } from './pid-file-watcher.ts';

/** Linux constants. The system call number of pidfd_open(2) is the same on every architecture. */
const PIDFD_OPEN = 434;
const EPOLL_CLOEXEC = 0x80000;
const EPOLL_CTL_ADD = 1;
const EPOLLIN = 1;
const AF_NETLINK = 16;
const SOCK_RAW = 3;
/** RTMGRP_LINK, RTMGRP_IPV4_IFADDR and RTMGRP_IPV6_IFADDR. */
const NETWORK_GROUPS = 0x111;
/** struct epoll_event is packed only on x86-64. */
const [EVENT_BYTES, DATA_OFFSET] = process.arch === 'x64' ? [12, 4] : [16, 8];
const MAX_EVENTS = 64;
/** Milliseconds before retrying a failed epoll_wait, which happens after this process was paused. */
const RETRY_MS = 100;

/**
 * Creates an exit watcher based on pidfds, which needs no polling. Node has no such API, so it calls libc through koffi
 * and blocks one worker thread. Returns undefined on Linux before 5.3.
 */
export function createPidfdExitWatcher(): ExitWatcher | undefined {
  try {
    const watcher = new PidfdExitWatcher();
    return watcher.isSupported ? watcher : undefined;
  } catch {
    return undefined;
  }
}

class PidfdExitWatcher implements ExitWatcher {
  /** False if the kernel has no pidfds or no descriptor is available. */
  readonly isSupported: boolean;
  readonly #syscall: CFunction;
  readonly #control: CFunction;
  readonly #wait: CFunction;
  readonly #epoll: number;
  readonly #events = Buffer.alloc(MAX_EVENTS * EVENT_BYTES);
  readonly #waiting = new Map<number, () => void>();

  constructor() {
    this.#syscall = cFunction('long syscall(long, int, unsigned int)');
    this.#control = cFunction('int epoll_ctl(int, int, int, uint8_t *)');
    this.#wait = cFunction('int epoll_wait(int, _Out_ uint8_t *, int, int)');
    this.#epoll = cFunction('int epoll_create1(int)')(EPOLL_CLOEXEC);
    const eventfd = cFunction('int eventfd(unsigned int, int)');
    const own = this.#open(process.pid);
    if (own >= 0) closeSync(own);
    this.isSupported = own >= 0 && this.#epoll >= 0;
    if (!this.isSupported) return;
    // Node joins its worker threads on exit, so wake the one that is blocked in epoll_wait.
    process.once('exit', () => this.#add(eventfd(1, 0)));
    this.#listen();
  }

  watch(pid: number, onExit: () => void): () => void {
    const pidfd = this.#open(pid);
    if (pidfd < 0) {
      const soon = setImmediate(onExit);
      return () => clearImmediate(soon);
    }
    this.#waiting.set(pidfd, onExit);
    this.#add(pidfd);
    return () => {
      if (this.#waiting.delete(pidfd)) closeSync(pidfd);
    };
  }

  /** A netlink socket becomes readable at a change, as a pidfd does at an exit, so the same thread waits for it. */
  onNextNetworkChange(callback: () => void): boolean {
    // struct sockaddr_nl
    const address = Buffer.alloc(12);
    address.writeUInt16LE(AF_NETLINK, 0);
    address.writeUInt32LE(NETWORK_GROUPS, 8);
    let socket: RawSocket | undefined;
    try {
      socket = new RawSocket(AF_NETLINK, SOCK_RAW, 0);
      socket.bind(address);
    } catch {
      socket?.close();
      return false;
    }
    this.#waiting.set(socket.descriptor, callback);
    this.#add(socket.descriptor);
    return true;
  }

  #open(pid: number): number {
    return Number(this.#syscall(PIDFD_OPEN, pid, 0));
  }

  #add(descriptor: number): void {
    const event = Buffer.alloc(EVENT_BYTES);
    event.writeUInt32LE(EPOLLIN, 0);
    event.writeInt32LE(descriptor, DATA_OFFSET);
    this.#control(this.#epoll, EPOLL_CTL_ADD, descriptor, event);
  }

  #listen(): void {
    this.#wait.async(this.#epoll, this.#events, MAX_EVENTS, -1, (_error, count) => {
      for (let at = 0; at < count; at++) {
        const pidfd = this.#events.readInt32LE(at * EVENT_BYTES + DATA_OFFSET);
        const onExit = this.#waiting.get(pidfd);
        if (!this.#waiting.delete(pidfd)) continue;
        closeSync(pidfd);
        onExit?.();
      }
      if (count >= 0) this.#listen();
      else setTimeout(() => this.#listen(), RETRY_MS);
    });
  }
}
