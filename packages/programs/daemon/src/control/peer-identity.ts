import type { Socket } from 'node:net';
import { type CFunction, cFunction } from '@holdfast/linux';
import type { DashboardVisitor } from '@holdfast/protocol';

/** The process and user at the other end of a Unix socket, as reported by the kernel. */
export interface PeerIdentity {
  readonly pid: number;
  readonly uid: number;
  /** The dashboard user whose token came with the request. Their permissions replace those of `uid`. */
  readonly visitor?: DashboardVisitor;
}

const SOL_SOCKET = 1;
const SO_PEERCRED = 17;
/** struct ucred: pid, uid, gid. */
const UCRED_BYTES = 12;

let getsockopt: CFunction | null | undefined;

/**
 * Reads a connection's SO_PEERCRED, which the connecting process cannot forge. Node has no API for it, so the C library
 * is called through koffi. Returns null if it is unavailable.
 */
export function identifyPeer(socket: Socket): PeerIdentity | null {
  getsockopt ??= loadGetsockopt();
  const descriptor = (socket as unknown as { _handle?: { fd?: number } | null })._handle?.fd;
  if (getsockopt === null || descriptor === undefined || descriptor < 0) return null;
  const credentials = Buffer.alloc(UCRED_BYTES);
  const length = [UCRED_BYTES];
  const failed = getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, credentials, length) !== 0;
  if (failed || length[0] !== UCRED_BYTES) return null;
  return { pid: credentials.readInt32LE(0), uid: credentials.readUInt32LE(4) };
}

/** Preloads the C library (about 50 ms) before the node starts. Returns whether that succeeded. */
export function prepareToIdentify(): boolean {
  getsockopt ??= loadGetsockopt();
  return getsockopt !== null;
}

function loadGetsockopt(): CFunction | null {
  try {
    return cFunction('int getsockopt(int, int, int, _Out_ uint8_t *, _Inout_ uint32_t *)');
  } catch {
    return null;
  }
}
