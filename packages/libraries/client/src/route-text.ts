/** Splits a route such as `GET /v1/status` into its method and path. */
export function split(route: string): { method: string; path: string } {
  const at = route.indexOf(' ');
  return { method: route.slice(0, at), path: route.slice(at + 1) };
}

/** Appends the defined fields of an object to a route as its query. */
export function withQuery(route: string, query: object): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) parameters.set(name, value);
  return parameters.size > 0 ? `${route}?${parameters}` : route;
}
