import dns from 'node:dns';

type Callback = (...results: unknown[]) => void;

/**
 * Makes concurrent lookups of one host name share a single query, in every user of `dns.lookup`: sockets, `fetch` and
 * libp2p. A lookup cannot be cancelled, so each retry after a timeout would otherwise take another thread of the pool
 * that the store uses, and queue before the lookups of other names.
 */
export function shareNameLookups(resolver: Pick<typeof dns, 'lookup'> = dns): void {
  const pending = new Map<string, Callback[]>();
  resolver.lookup = new Proxy(resolver.lookup, {
    apply(lookup, self, args: unknown[]) {
      const [question, callback] = [args.slice(0, -1), args.at(-1) as Callback];
      const key = JSON.stringify(question);
      if (pending.get(key)?.push(callback)) return {};
      const waiting = [callback];
      const answer: Callback = (...results) => {
        pending.delete(key);
        for (const each of waiting) process.nextTick(each, ...results);
      };
      const request: unknown = Reflect.apply(lookup, self, [...question, answer]);
      pending.set(key, waiting);
      return request;
    },
  });
}
