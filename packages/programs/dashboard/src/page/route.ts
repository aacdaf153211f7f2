/** What the page shows. It is kept in the fragment of the URL, which survives a reload and reaches no server. */
export type Route =
  | { readonly about: 'overview' | 'configuration' }
  | { readonly about: 'member' | 'resource' | 'incident'; readonly name: string };

export function fragmentOf(route: Route): string {
  if (!('name' in route)) return route.about === 'overview' ? '#/' : '#/configuration';
  return `#/${route.about === 'member' ? 'node' : route.about}/${encodeURIComponent(route.name)}`;
}

/** Returns the route in a fragment. One that is not understood leads to the overview. */
export function routeOf(fragment: string): Route {
  if (fragment === '#/configuration') return { about: 'configuration' };
  const [, kind, name = ''] = /^#\/(node|resource|incident)\/(.+)$/.exec(fragment) ?? [];
  if (kind === undefined) return { about: 'overview' };
  try {
    return {
      about: kind === 'node' ? 'member' : (kind as 'resource' | 'incident'),
      name: decodeURIComponent(name),
    };
  } catch {
    return { about: 'overview' };
  }
}

/** Splits `#key=SECRET&/node/n1` into the secret and the fragment of the route, which is optional. */
export function splitKey(fragment: string): { readonly secret: string; readonly rest: string } | undefined {
  const [, secret, rest] = /^#key=([^&\s]+)(?:&(.*))?$/.exec(fragment) ?? [];
  return secret === undefined ? undefined : { secret, rest: rest ? `#${rest}` : '' };
}
