import { isIP } from 'node:net';
import { hasPort } from '@holdfast/model';
import { LINK_PORT } from './prepare-machine.ts';

/** Appends the default link port to an address that has none, as the local configuration does. */
export function linkAddress(address: string): string {
  if (isIP(address) === 6) return `[${address}]:${LINK_PORT}`;
  return hasPort(address) ? address : `${address}:${LINK_PORT}`;
}
