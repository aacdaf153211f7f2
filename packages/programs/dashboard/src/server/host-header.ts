/**
 * Returns a predicate that matches a `Host` header against the configured `HOST:PORT`. Browsers send names in lower
 * case, IP addresses in their shortest form, and no port if it is the default.
 */
export function hostHeaderMatcher(address: string): (host: string) => boolean {
  const { host: canonical, hostname } = new URL(`https://${address}`);
  const known = new Set([address.toLowerCase(), canonical, hostname]);
  return (host) => known.has(host.toLowerCase());
}
