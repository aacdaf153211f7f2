import { ipVersion } from '@holdfast/model';

/** One real (backend) server of a load-balanced pool. */
export interface PoolServer {
  /** Display name; defaults to the address. */
  readonly name: string;
  readonly address: string;
  /** If absent, the port that the client connected to is used. */
  readonly port?: number;
  /** Relative share of new connections. With 0 the server gets no new ones, but keeps those it has. */
  readonly weight: number;
}

const MAX_WEIGHT = 1000;

/**
 * Parses `10.0.0.1`, `10.0.0.1:8000`, `web1=10.0.0.1:8000*3` or `[fd00::1]:8000`. Returns an error message if the input
 * is invalid. The weight is an integer up to 1000 and defaults to 1.
 */
export function readServer(text: string): PoolServer | string {
  const [, name, endpoint = '', weight = '1'] = /^(?:([^=\s]+)=)?(.+?)(?:\*(\d+))?$/.exec(text.trim()) ?? [];
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^[\]]*?))(?::(\d+))?$/.exec(endpoint) ?? [];
  // The colons in a bare IPv6 address must not be taken for a port separator.
  const address = ipVersion(endpoint) === 6 ? endpoint : (bracketed ?? plain ?? '');
  if (!ipVersion(address)) return `"${text}" has no valid IP address (example: web1=10.0.0.1:8000*3)`;
  const number = ipVersion(endpoint) === 6 ? undefined : port;
  if (number !== undefined && (Number(number) < 1 || Number(number) > 65_535))
    return `"${text}" has an invalid port`;
  if (Number(weight) > MAX_WEIGHT) return `the weight of "${text}" exceeds ${MAX_WEIGHT}`;
  return {
    name: name ?? endpoint,
    address,
    ...(number === undefined ? {} : { port: Number(number) }),
    weight: Number(weight),
  };
}

/** Formats a server in the syntax that `readServer` parses. */
export function serverText(server: PoolServer): string {
  return `${server.name}=${formatEndpoint(server)}*${server.weight}`;
}

/** Formats an endpoint as `ADDRESS:PORT`, or as the address alone if there is no port. */
export function formatEndpoint({
  address,
  port,
}: {
  readonly address: string;
  readonly port?: number | string;
}): string {
  return `${ipVersion(address) === 6 ? `[${address}]` : address}${port === undefined ? '' : `:${port}`}`;
}

export function serverKey({ address, port }: PoolServer): string {
  return `${address} ${port ?? ''}`.trim();
}

/** Returns the port to use for health checks: the server's own, or else the first port of the service. */
export function healthCheckPort({ port }: PoolServer, ports: readonly number[]): number {
  return port ?? ports[0]!;
}
